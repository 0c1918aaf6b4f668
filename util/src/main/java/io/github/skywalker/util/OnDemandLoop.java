package io.github.skywalker.util;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A run loop that has a thread only while it has tasks or timers. So it need not be closed. */
public final class OnDemandLoop implements RunLoop {

  private static final Logger log = LoggerFactory.getLogger(OnDemandLoop.class);

  private final Clock clock;
  private final ScheduledThreadPoolExecutor executor;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The thread that is running a task now, or null. */
  private volatile @Nullable Thread running;

  /**
   * Creates a loop without a thread.
   *
   * @param name the name of the thread, which is a daemon
   * @param clock the clock for {@link #at}
   * @param idleTime the time without work after which the thread ends
   */
  public OnDemandLoop(String name, Clock clock, Duration idleTime) {
    this.clock = clock;
    this.executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread created = new Thread(task, name);
              created.setDaemon(true);
              return created;
            },
            new ThreadPoolExecutor.DiscardPolicy()) {
          @Override
          protected void terminated() {
            ended.complete(null);
          }
        };
    executor.setKeepAliveTime(idleTime.toNanos(), NANOSECONDS);
    executor.allowCoreThreadTimeOut(true);
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(() -> runSafely(task));
  }

  @Override
  public Timer at(long nanos, Runnable task) {
    Future<?> timer = executor.schedule(() -> runSafely(task), nanos - clock.nanos(), NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public boolean inLoop() {
    return running == Thread.currentThread();
  }

  @Override
  public void close() {
    executor.shutdown();
    if (!inLoop()) {
      ended.join();
    }
  }

  private void runSafely(Runnable task) {
    running = Thread.currentThread();
    try {
      task.run();
    } catch (Throwable fault) {
      FaultReport.report(log, fault);
    } finally {
      running = null;
    }
  }
}
