package io.github.skywalker.paxos.virtual;

import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;

/** A loop whose tasks are events of a {@link Timeline}, each after a random delay. */
final class TimelineLoop implements RunLoop {
  private final Timeline timeline;
  private final String name;
  private final long maxDelayNanos;
  private final SplittableRandom delays;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** The time that the present or last task has taken beyond its event. */
  private long workNanos;

  private long startedAt;
  private boolean isScheduled;
  private boolean isRunning;
  private boolean isClosed;

  TimelineLoop(Timeline timeline, String name, long maxDelayNanos) {
    this.timeline = timeline;
    this.name = name;
    this.maxDelayNanos = maxDelayNanos;
    this.delays = timeline.random();
  }

  @Override
  public void execute(Runnable task) {
    if (timeline.isOwner() && !isClosed) {
      tasks.add(task);
      schedule();
    }
  }

  private void schedule() {
    if (!isScheduled && !tasks.isEmpty()) {
      isScheduled = true;
      timeline.at(timeline.nanos() + 1 + delays.nextLong(maxDelayNanos), this::takeTurn);
    }
  }

  private void takeTurn() {
    if (timeline.nanos() < startedAt + workNanos) {
      timeline.at(startedAt + workNanos, this::takeTurn);
      return;
    }
    isScheduled = false;
    if (!tasks.isEmpty()) {
      run(tasks.remove());
      schedule();
    }
  }

  private void run(Runnable task) {
    timeline.note(name.hashCode());
    isRunning = true;
    startedAt = timeline.nanos();
    var _ = timeline.takeWork();
    try {
      task.run();
    } catch (RuntimeException | Error fault) {
      timeline.fail(new AssertionError("A task of " + name + " has thrown " + fault, fault));
    } finally {
      isRunning = false;
      workNanos = timeline.takeWork();
    }
  }

  @Override
  public Timer at(long nanos, Runnable task) {
    AtomicReference<Runnable> pending = new AtomicReference<>(task);
    timeline.at(nanos, () -> execute(() -> runUnlessCancelled(pending.get())));
    return () -> pending.set(null);
  }

  private void runUnlessCancelled(Runnable task) {
    if (task != null && !isClosed) {
      task.run();
    }
  }

  @Override
  public boolean inLoop() {
    return isRunning;
  }

  /** Runs the waiting tasks at once, since the caller expects them to be done. */
  @Override
  public void close() {
    isClosed = true;
    while (!isRunning && !tasks.isEmpty()) {
      run(tasks.remove());
    }
  }
}
