package io.github.skywalker.util;

import java.time.Duration;

/**
 * The moving average of the times for which a loop has worked without a pause. It is long at first,
 * under high load, and after slow tasks.
 *
 * <p>Thread: the loop for {@link #add}, otherwise any.
 */
public final class BusyTime {
  /** The number of recent times that determine the average. */
  private static final int WEIGHT = 8;

  /** A time counts as this multiple of the limit at most, so that one pause is soon forgotten. */
  private static final int MAX_MULTIPLE = 16;

  private final long limitNanos;
  private volatile long averageNanos;

  /**
   * Creates an average that is long.
   *
   * @param limit the average below which the times are short; zero if they never are
   */
  public BusyTime(Duration limit) {
    this.limitNanos = limit.toNanos();
    this.averageNanos = MAX_MULTIPLE * limitNanos;
  }

  /** Adds the length of a period of work. */
  public void add(long nanos) {
    long before = averageNanos;
    averageNanos = before + (Math.min(nanos, MAX_MULTIPLE * limitNanos) - before) / WEIGHT;
  }

  /** Whether the average is below the limit. */
  public boolean isShort() {
    return averageNanos < limitNanos;
  }

  /** Whether a period of work is within the limit. */
  boolean allows(long nanos) {
    return nanos < limitNanos;
  }
}
