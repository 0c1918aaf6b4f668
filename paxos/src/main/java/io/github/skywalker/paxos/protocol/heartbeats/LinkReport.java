package io.github.skywalker.paxos.protocol.heartbeats;

import java.util.Collections;
import java.util.Map;
import java.util.Set;

/**
 * The state of a node's links, as its heartbeats tell it. Rules N1, N2, N4.
 *
 * @param reached the peers that answer the node's heartbeats
 * @param cut the peers that ran and did not answer, at present or a short time ago
 * @param delayMillis for each peer that answers much later than the others, the time beyond its
 *     usual round trip
 * @param isSlow whether the node's peers have found it slow, at present or a short time ago
 * @param isCatchingUp whether the node has not caught up since its start or absence while no link
 *     between other nodes is cut, or has received large amounts of missing data within a lease
 * @param roundTripMicros the round trips to those reached peers that are measured; positive
 */
public record LinkReport(
    Set<Integer> reached,
    Set<Integer> cut,
    Map<Integer, Integer> delayMillis,
    boolean isSlow,
    boolean isCatchingUp,
    Map<Integer, Integer> roundTripMicros) {

  /** A report without facts. */
  public static final LinkReport NONE =
      new LinkReport(
          Collections.emptySet(),
          Collections.emptySet(),
          Collections.emptyMap(),
          false,
          false,
          Collections.emptyMap());
}
