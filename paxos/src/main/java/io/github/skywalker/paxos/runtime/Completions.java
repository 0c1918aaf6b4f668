package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.CheckedTasks;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates and combines futures. Thread: any. */
public final class Completions {
  private Completions() {}

  /** A task that reads or writes files. */
  public interface FileTask {
    void run() throws IOException;
  }

  /** Like {@link CheckedTasks#call}, for a task without a result. */
  public static CompletableFuture<Void> run(Executor loop, FileTask task) {
    return CheckedTasks.call(
            loop,
            () -> {
              task.run();
              return task;
            })
        .thenAccept(_ -> {});
  }

  /** Returns a future that has failed with a {@link NodeException}. */
  public static <T extends @Nullable Object> CompletableFuture<T> failed(
      Status status, String why) {
    return CompletableFuture.failedFuture(new NodeException(status, why));
  }

  /** Completes a future with a failure, or with a value if the failure is null. */
  public static <T extends @Nullable Object> void complete(
      CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
    var _ = failure == null ? future.complete(value) : future.completeExceptionally(failure);
  }

  /** Like {@link CompletableFuture#allOf}. */
  public static CompletableFuture<Void> allOf(Stream<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  /** Like {@link #allOf}, with the results in the order of their futures. */
  public static <T> CompletableFuture<List<T>> results(Stream<CompletableFuture<T>> futures) {
    List<CompletableFuture<T>> all = futures.toList();
    return allOf(all.stream()).thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  /** Returns a future that a loop completes at a time of its clock. */
  public static CompletableFuture<Void> at(RunLoop loop, long nanos) {
    CompletableFuture<Void> due = new CompletableFuture<>();
    loop.at(nanos, () -> due.complete(null));
    return due;
  }
}
