package io.github.skywalker.util;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs tasks that can throw checked exceptions. */
public final class CheckedTasks {
  private CheckedTasks() {}

  /** Runs a task on an executor. The future fails with the exception itself, without a wrapper. */
  public static <T extends @Nullable Object> CompletableFuture<T> call(
      Executor loop, Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    loop.execute(() -> {
      try {
        result.complete(task.call());
      } catch (Exception | Error failed) {
        MemoryAlarm.check(failed);
        result.completeExceptionally(failed);
      }
    });
    return result;
  }
}
