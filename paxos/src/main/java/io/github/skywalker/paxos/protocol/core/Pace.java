package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.paxos.protocol.Times;

/**
 * Decides when the next round may begin while earlier ones are open. A round is an instance, or a
 * request for reads; the calls that arrive before it begins share it. Rule Q11.
 *
 * <p>A few rounds begin at once. On a short link, further ones wait for the end of an earlier
 * round, which gives large batches. On a long link that wait would take most of a round trip, so
 * further rounds are spread evenly over the round trip.
 */
final class Pace {

  /** With fewer open rounds, the next one begins at once. */
  private static final int EAGER_ROUNDS = 4;

  /** The most rounds in one round trip. With as many, a call waits for 4 % of it at most. */
  private static final int MAX_ROUNDS = 24;

  private static final long MIN_PAUSE_NANOS = 250_000;

  private final Distance distance;
  private final int maxOpen;

  /** A quarter of the open rounds is left for the time that the disks take. */
  private final int perRoundTrip;

  private long begunAt;
  private long deadline = Times.NEVER;

  Pace(Distance distance, int maxOpen) {
    this.distance = distance;
    this.maxOpen = maxOpen;
    this.perRoundTrip = Math.max(1, Math.min(MAX_ROUNDS, maxOpen * 3 / 4));
  }

  /** Whether a round may begin now. If only time is missing, {@link #deadline} tells how much. */
  boolean allows(long open, Voters voters, long now) {
    if (open < EAGER_ROUNDS) {
      return true;
    }
    if (open >= maxOpen || !distance.isFar(voters, now)) {
      return false;
    }
    long at = begunAt + Math.max(MIN_PAUSE_NANOS, distance.toMajority(voters, now) / perRoundTrip);
    deadline = at - now > 0 ? at : Times.NEVER;
    return deadline == Times.NEVER;
  }

  /** A round has begun. */
  void begun(long now) {
    begunAt = now;
    deadline = Times.NEVER;
  }

  /** When a round that waits may begin; {@link Times#NEVER} if none waits for that. */
  long deadline() {
    return deadline;
  }

  /** Ends a pause that is over. The caller then asks {@link #allows} again, in the same step. */
  void due(long now) {
    if (deadline != Times.NEVER && deadline - now <= 0) {
      deadline = Times.NEVER;
    }
  }
}
