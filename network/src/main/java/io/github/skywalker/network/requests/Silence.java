package io.github.skywalker.network.requests;

import java.util.concurrent.TimeUnit;

/**
 * The times after which a silent connection is tested and closed. Rules B1, B2, B3, B4.
 *
 * <p>They are counted in ticks of a timer, and not read from a clock. So a process that wakes up
 * from a pause first reads the bytes that have arrived meanwhile.
 */
public final class Silence {
  public static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The ticks after which the other end is asked for an answer. */
  public static final int ASK_TICKS = 5;

  /** The ticks after which a silent connection is closed. */
  public static final int CLOSE_TICKS = 2 * ASK_TICKS;

  private Silence() {}
}
