package io.github.skywalker.paxos;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.TimerQueue;
import java.util.concurrent.TimeUnit;

/** A loop in virtual time, whose tasks run on the thread that advances the time. */
public final class VirtualLoop implements RunLoop, Clock {

  private final TimerQueue timers = new TimerQueue();
  private long now;

  /** Runs the tasks that become due, each at its time. */
  public void advanceMillis(long millis) {
    long end = now + TimeUnit.MILLISECONDS.toNanos(millis);
    for (TimerQueue.Entry next = timers.first();
        next != null && next.nanos() <= end;
        next = timers.first()) {
      now = Math.max(now, next.nanos());
      Runnable due = timers.pollDue(now);
      if (due != null) {
        due.run();
      }
    }
    now = end;
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public Timer at(long nanos, Runnable task) {
    TimerQueue.Entry timer = new TimerQueue.Entry(nanos, task);
    timers.add(timer);
    return timer;
  }

  @Override
  public void execute(Runnable task) {
    at(now, task);
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public void close() {}
}
