package io.github.skywalker.paxos.group.services;

import io.github.skywalker.api.Membership;
import java.util.List;

/** The order in which the founders of a new managed group contend. Rule N10. Thread: any. */
public interface FounderTurns {
  /** Returns the ids of the running full founders, beginning with the first master. */
  List<Integer> of(int group, Membership founders);

  /** Returns whether a peer runs, and no report of it speaks against its election in a group. */
  boolean isWorthAwaiting(int node, int group);
}
