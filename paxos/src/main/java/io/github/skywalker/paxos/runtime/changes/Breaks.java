package io.github.skywalker.paxos.runtime.changes;

import io.github.skywalker.util.Clock;

/**
 * Limits a repeated task to a tenth of the time. It is for the tasks that examine most groups while
 * a node is missing, which is when the requests need the processors. Not thread-safe.
 */
public final class Breaks {
  private static final int BREAK_FACTOR = 9;

  /** A pause of the whole process may have lengthened the task. */
  private static final long MAX_BREAK_NANOS = 10_000_000_000L;

  private final Clock clock;
  private long endsAt;

  public Breaks(Clock clock) {
    this.clock = clock;
    this.endsAt = clock.nanos();
  }

  /** Returns whether the break after the last task is over. */
  public boolean isOver() {
    return clock.nanos() - endsAt >= 0;
  }

  /** Begins the break after a task that has just ended. */
  public void after(long taskBegan) {
    long now = clock.nanos();
    endsAt = now + Math.min(MAX_BREAK_NANOS, BREAK_FACTOR * (now - taskBegan));
  }
}
