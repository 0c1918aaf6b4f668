package io.github.skywalker.network;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Calculates the pauses between attempts to connect (exponential backoff with jitter). The upper
 * limit of the pause doubles with each failed attempt, up to {@link #MAX_PERIODS}. The pause itself
 * is random, between 0 and this limit, so that nodes that were disconnected at the same time do not
 * reconnect at the same time.
 */
final class Backoff {

  /** The longest pause, in periods. */
  static final int MAX_PERIODS = 20;

  private static final int MEMBER_PERIODS = 4;

  private final long periodNanos;
  private int failures;

  Backoff(long periodNanos) {
    this.periodNanos = periodNanos;
  }

  /** Resets the upper limit to one period. */
  void reset() {
    failures = 0;
  }

  long nextNanos() {
    long periods = Math.min(1L << Math.min(failures, Integer.SIZE), MAX_PERIODS);
    failures++;
    return ThreadLocalRandom.current().nextLong(periods * periodNanos + 1);
  }

  /** The longest pause. Only a connection that lasted longer than this counts as stable. */
  long maxPauseNanos() {
    return MAX_PERIODS * periodNanos;
  }

  /**
   * The longest pause while nothing listens at the address of a member. A founder that returns with
   * an empty directory knows no peers, and waits only a little longer for them to call it. Rule S5.
   */
  long memberPauseNanos() {
    return MEMBER_PERIODS * periodNanos;
  }
}
