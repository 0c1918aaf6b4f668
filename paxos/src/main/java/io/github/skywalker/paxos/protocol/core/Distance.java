package io.github.skywalker.paxos.protocol.core;

import java.util.Arrays;

/** The round trip in which this node reaches a majority of the members, as its links measure it. */
final class Distance {

  /**
   * From this round trip on, the network dominates the time of a call. Below it, further messages
   * and smaller batches cost more than they save.
   */
  static final long FAR_NANOS = 1_500_000;

  /** The links are asked at most this often, because a busy group needs the result in each step. */
  private static final long REFRESH_NANOS = 100_000_000;

  private final int self;
  private final StepOutput out;
  private long nanos = -1;
  private long measuredAt;

  Distance(int self, StepOutput out) {
    this.self = self;
    this.out = out;
  }

  /** Returns the round trip to a majority; 0 if none is connected. */
  long toMajority(Voters voters, long now) {
    if (nanos < 0 || now - measuredAt >= REFRESH_NANOS) {
      nanos = measure(voters);
      measuredAt = now;
    }
    return nanos;
  }

  boolean isFar(Voters voters, long now) {
    return toMajority(voters, now) >= FAR_NANOS;
  }

  private long measure(Voters voters) {
    long[] roundTrips = new long[voters.nodes().length];
    int connected = 0;
    for (int node : voters.nodes()) {
      long roundTrip = node == self ? 0 : out.deliveries().roundTripNanos(node);
      if (node == self || roundTrip > 0) {
        roundTrips[connected++] = roundTrip;
      }
    }
    Arrays.sort(roundTrips, 0, connected);
    return voters.isMajorityOf(connected) ? roundTrips[voters.majority() - 1] : 0;
  }
}
