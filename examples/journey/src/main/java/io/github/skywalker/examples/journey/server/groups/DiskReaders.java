package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.store.Database;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the reads that have to wait for the disk or for a busy database, so that the event loops
 * never do. Each group has one thread while it has such reads, so there is nothing to close.
 * Thread: any.
 */
public final class DiskReaders {
  private static final Logger log = LoggerFactory.getLogger(DiskReaders.class);
  private static final long IDLE_SECONDS = 10;

  private final List<Database> databases;
  private final List<ThreadPoolExecutor> threads = new ArrayList<>();

  public DiskReaders(List<Database> databases) {
    this.databases = List.copyOf(databases);
    for (int group = 0; group < databases.size(); group++) {
      threads.add(
          new ThreadPoolExecutor(
              0,
              1,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(),
              new DefaultThreadFactory("journey-reader-" + group, true)));
    }
  }

  /** Runs a query on the calling thread, if it does not have to wait; otherwise returns null. */
  <T> @Nullable T askNow(int group, Database.Query<T> query) throws IOException {
    // Queued reads show that the database is busy, and each attempt would wait for its lock.
    return threads.get(group).getQueue().isEmpty()
        ? databases.get(group).askWithoutWaiting(query)
        : null;
  }

  /** Runs a query on the thread of a group. The event loop completes the result in a later task. */
  <T> CompletableFuture<T> askLater(int group, Database.Query<T> query, Executor loop) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Function<T, CompletableFuture<?>> deliver =
        answer -> CompletableFuture.runAsync(() -> result.complete(answer), loop);
    Consumer<Throwable> fail = failure -> loop.execute(() -> result.completeExceptionally(failure));
    threads.get(group).execute(() -> ask(group, query, deliver, fail));
    return result;
  }

  private <T> void ask(
      int group,
      Database.Query<T> query,
      Function<T, CompletableFuture<?>> deliver,
      Consumer<Throwable> fail) {
    try {
      databases.get(group).ask(query, deliver);
    } catch (RejectedExecutionException closed) {
      log.debug("A read of group {} has ended after its client port", group, closed);
    } catch (IOException failure) {
      fail.accept(failure);
    } catch (RuntimeException failure) {
      log.error("A read of group {} has failed", group, failure);
      fail.accept(failure);
    }
  }
}
