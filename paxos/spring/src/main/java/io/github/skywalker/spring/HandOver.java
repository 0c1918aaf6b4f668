package io.github.skywalker.spring;

import io.github.skywalker.coordination.Coordination;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Hands over the leaderships and locks of all coordinations when the application stops, and lets
 * the candidates stand again when it starts.
 *
 * <p>Spring does not always wait for jobs at a stop: with {@code await-termination} it waits later,
 * and for virtual threads not at all. So this bean waits for them. It does so before any bean is
 * destroyed, so jobs and the tasks of leaders still have their beans. Thread: any.
 */
final class HandOver implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
  private static final Logger log = LoggerFactory.getLogger(HandOver.class);

  /** Higher phases stop earlier. A plain {@code Lifecycle} bean has the phase 0. */
  private static final int PHASE = -1;

  private final ConfigurableApplicationContext context;
  private final JobLocks jobLocks;
  private final JobThreads jobThreads;
  private final Duration grace;
  private volatile boolean isRunning;

  /** The time at which the context has begun to close; null before. */
  private volatile @Nullable Long closingSince;

  HandOver(ConfigurableApplicationContext context, JobLocks jobLocks, JobThreads jobThreads) {
    this.context = context;
    this.jobLocks = jobLocks;
    this.jobThreads = jobThreads;
    this.grace =
        Binder.get(context.getEnvironment())
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElseGet(() -> Duration.ofSeconds(30));
  }

  /** Returns the beans of a type by name, and creates no lazy one. */
  private <T> Map<String, T> existing(Class<T> type) {
    Map<String, T> found = new LinkedHashMap<>();
    for (String name : context.getBeanNamesForType(type, false, false)) {
      if (context.getBeanFactory().containsSingleton(name)) {
        Object bean = context.getBean(name);
        if (type.isInstance(bean)) { // Its method may have returned null.
          found.put(name, type.cast(bean));
        }
      }
    }
    return found;
  }

  @Override
  public void start() {
    isRunning = true;
    existing(Coordination.class).values().forEach(Coordination::resume);
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      closingSince = System.nanoTime();
      isRunning = true; // Spring then calls stop, also in a context that is already stopped.
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void stop() {
    isRunning = false;
    Map<String, Executor> executors = existing(Executor.class);
    BooleanSupplier arePoolsIdle = Pools.idleness(executors.values());
    List<ScheduledTask> tasks =
        existing(ScheduledTaskHolder.class).values().stream()
            .flatMap(holder -> holder.getScheduledTasks().stream())
            .distinct()
            .toList();
    BooleanSupplier areTasksIdle = Pools.idlenessOfTasks(tasks);
    Thread closer = Thread.currentThread();
    // Scheduled tasks come first, because they pass work to the executors.
    BooleanSupplier isIdle =
        () ->
            areTasksIdle.getAsBoolean()
                && arePoolsIdle.getAsBoolean()
                && jobThreads.areIdleBesides(closer);
    Long since = closingSince;
    if (since == null) {
      suspend(grace, isIdle);
      return;
    }
    // With await-termination, the scheduler would go on starting jobs.
    tasks.forEach(task -> task.cancel(false));
    Pools.endIdleThreads(executors.values());
    suspend(
        grace.minusNanos(System.nanoTime() - since),
        () -> isIdle.getAsBoolean() && jobLocks.closeIfUnused(closer));
    existing(Coordination.class)
        .forEach((name, coordination) -> {
          coordination.close();
          // An executor may wait longer for its jobs when it is destroyed. The node must
          // outlast that.
          executors
              .keySet()
              .forEach(executor -> context.getBeanFactory().registerDependentBean(name, executor));
        });
  }

  private void suspend(Duration time, BooleanSupplier isIdle) {
    Duration left = time.isNegative() ? Duration.ZERO : time;
    CompletableFuture<?>[] all =
        existing(Coordination.class).values().stream()
            .map(each -> each.suspend(left, isIdle))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(all).get(left.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException late) {
      log.warn(
          "The hand-over has not ended within spring.lifecycle.timeout-per-shutdown-phase. Raise"
              + " that time if jobs need longer.");
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Tests pause and reuse their contexts, and expect the same leaders afterwards. */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
