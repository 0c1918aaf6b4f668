package io.github.skywalker.paxos.protocol;

/** The special value among the times of the monotonic clock, which are in nanoseconds. */
public final class Times {

  /** Stands for a time that never comes. Check for it before subtracting times. */
  public static final long NEVER = Long.MAX_VALUE;

  private Times() {}
}
