package io.github.skywalker.network.feed;

import io.github.skywalker.util.Clock;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The default executor of subscribers. One thread serves all of them while they are fast. When
 * tasks have to wait, further threads join until the queue is empty. Thread: any.
 */
public final class SubscriberThreads implements Executor {
  private static final long PATIENCE_MILLIS = 5;

  private record Task(Runnable work, long addedAt) {}

  private final Clock clock;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();

  /** Idle threads end by themselves, so that the last calls can follow the end of the node. */
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          2,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("skywalker-subscribers").daemon().factory());

  private final Executor later =
      CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
  private int workers;

  /** When a worker was last added, or has taken a task. */
  private long progressAt;

  private boolean isWatching;

  public SubscriberThreads(Clock clock) {
    this.clock = clock;
  }

  @Override
  public synchronized void execute(Runnable work) {
    tasks.add(new Task(work, clock.nanos()));
    if (workers == 0 || isLongAgo(progressAt)) {
      addWorker();
    } else if (!isWatching) {
      isWatching = true;
      later.execute(this::watch);
    }
  }

  private boolean isLongAgo(long time) {
    return clock.nanos() - time >= TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
  }

  private void addWorker() {
    workers++;
    progressAt = clock.nanos();
    threads.execute(() -> {
      for (Task next = take(); next != null; next = take()) {
        next.work.run();
        var _ = Thread.interrupted(); // It must not disturb the next subscriber.
      }
    });
  }

  private synchronized @Nullable Task take() {
    if (tasks.isEmpty()) {
      workers--;
      // The remaining workers may all be blocked, so the next task gets a new one.
      progressAt = clock.nanos() - TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
      return null;
    }
    progressAt = clock.nanos();
    return tasks.remove();
  }

  private synchronized void watch() {
    isWatching = !tasks.isEmpty();
    if (isWatching) {
      if (isLongAgo(tasks.element().addedAt)) {
        addWorker();
      }
      later.execute(this::watch);
    }
  }
}
