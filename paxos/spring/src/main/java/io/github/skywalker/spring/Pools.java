package io.github.skywalker.spring;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.TaskExecutionOutcome;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** Tells whether the pools of an application that stops still run jobs. */
final class Pools {
  private Pools() {}

  /** Returns the condition that none of these executors is known to run a job. */
  static BooleanSupplier idleness(Collection<Executor> executors) {
    List<BooleanSupplier> all = executors.stream().map(Pools::idlenessOf).toList();
    return () -> all.stream().allMatch(BooleanSupplier::getAsBoolean);
  }

  /**
   * Returns the condition that none of these tasks runs, other than the calling one. Their
   * scheduler need not be a bean.
   */
  static BooleanSupplier idlenessOfTasks(List<ScheduledTask> tasks) {
    String runner = ScheduledMethodRunnable.class.getName();
    boolean isCalledByTask =
        StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(runner)));
    return () -> tasks.stream().filter(Pools::isRunning).count() <= (isCalledByTask ? 1 : 0);
  }

  /** Lets the threads of the pools end with their jobs, since they may have got a leadership. */
  static void endIdleThreads(Collection<Executor> executors) {
    for (Executor executor : executors) {
      if (executor instanceof ThreadPoolTaskExecutor pool) {
        pool.getThreadPoolExecutor().setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        pool.getThreadPoolExecutor().allowCoreThreadTimeOut(true);
      }
    }
  }

  private static boolean isRunning(ScheduledTask task) {
    return task.getTask().getLastExecutionOutcome().status() == TaskExecutionOutcome.Status.STARTED;
  }

  private static BooleanSupplier idlenessOf(Executor executor) {
    return switch (executor) {
      case ExecutorConfigurationSupport pool when !pool.isRunning() -> {
        // A stopped pool counts its paused threads as active. Its callback tells the end of its
        // jobs.
        AtomicBoolean isIdle = new AtomicBoolean();
        pool.stop(() -> isIdle.set(true));
        yield isIdle::get;
      }
      case ThreadPoolTaskExecutor pool ->
          () -> pool.getQueueSize() == 0 && pool.getActiveCount() == 0;
      case ThreadPoolTaskScheduler pool -> () -> pool.getActiveCount() == 0;
      case ScheduledThreadPoolExecutor pool -> () -> pool.getActiveCount() == 0;
      default -> () -> true;
    };
  }
}
