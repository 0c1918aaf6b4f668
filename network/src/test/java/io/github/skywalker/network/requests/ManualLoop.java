package io.github.skywalker.network.requests;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A loop and its clock, which run only when the test says so. */
final class ManualLoop implements RunLoop, Clock {
  private record Due(long nanos, Runnable task) {}

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<Due> timers = new ArrayList<>();
  private long now;

  void run() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Advances the clock, and runs each timer at its time. */
  void advance(Duration time) {
    long end = now + time.toNanos();
    run();
    timers.sort(Comparator.comparingLong(Due::nanos));
    while (!timers.isEmpty() && timers.get(0).nanos() <= end) {
      Due next = timers.remove(0);
      now = Math.max(now, next.nanos());
      next.task().run();
      run();
      timers.sort(Comparator.comparingLong(Due::nanos));
    }
    now = end;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Timer at(long nanos, Runnable task) {
    Due due = new Due(nanos, task);
    timers.add(due);
    return () -> timers.remove(due);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {}

  @Override
  public long nanos() {
    return now;
  }
}
