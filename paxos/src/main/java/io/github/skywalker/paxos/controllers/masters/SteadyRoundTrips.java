package io.github.skywalker.paxos.controllers.masters;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/**
 * The round trips that a node reports. A reported time follows only large changes of the measured
 * one, so that a time near a threshold does not move masters back and forth. Rule N4.
 *
 * <p>Thread: heartbeat loop.
 */
final class SteadyRoundTrips {

  /** A reported time stays while the measured one differs by at most this part of the larger. */
  private static final int TOLERANCE_PARTS = 5;

  private final long leaseNanos;
  private final IntToLongFunction measuredNanos;
  private final Map<Integer, Long> reachedSince = new TreeMap<>();
  private Map<Integer, Integer> reported = Map.of();

  SteadyRoundTrips(long leaseNanos, IntToLongFunction measuredNanos) {
    this.leaseNanos = leaseNanos;
    this.measuredNanos = measuredNanos;
  }

  /**
   * Returns the microseconds to each peer that has been reached for a lease. The first answers of a
   * process are often slow.
   */
  Map<Integer, Integer> report(Set<Integer> reached, long now) {
    reachedSince.keySet().retainAll(reached);
    Map<Integer, Integer> next = new TreeMap<>();
    for (int peer : reached) {
      if (now - reachedSince.computeIfAbsent(peer, first -> now) >= leaseNanos) {
        int micros =
            (int) Math.max(1, Math.min(Integer.MAX_VALUE, measuredNanos.applyAsLong(peer) / 1_000));
        int before = reported.getOrDefault(peer, micros);
        boolean stays = Math.abs(micros - before) <= Math.max(micros, before) / TOLERANCE_PARTS;
        next.put(peer, stays ? before : micros);
      }
    }
    reported = next;
    return next;
  }
}
