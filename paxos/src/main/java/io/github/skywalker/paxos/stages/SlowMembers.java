package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.monitoring.PeerGroups;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the part of a log that other members still need, including members that are stopped. If a
 * state takes more than half of a disk, a member has no room for the checkpoint that would replace
 * that part. Rule C13.
 *
 * <p>Thread: heartbeat loop.
 */
final class SlowMembers {
  /** A member that lags without any progress for this long is left behind. */
  private static final long MAX_STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Replica(int group, int node) {}

  private record Position(long instance, long since) {}

  private final int self;
  private final PeerGroups peers;
  private final Set<Integer> leftBehind = new HashSet<>();
  private Map<Replica, Position> before = new HashMap<>();
  private Map<Replica, Position> lagging = new HashMap<>();

  SlowMembers(int self, PeerGroups peers) {
    this.self = self;
    this.peers = peers;
  }

  /** Forgets the members that did not lag in the last round over the groups. */
  void beginRound() {
    before = lagging;
    lagging = new HashMap<>();
    leftBehind.clear();
  }

  /** Returns the nodes that are left behind in a group of this round. Rule C15. */
  Set<Integer> leftBehind() {
    return Set.copyOf(leftBehind);
  }

  /**
   * Returns the last instance that all such members have; {@link Long#MAX_VALUE} without members. A
   * member that has not reported the group counts as having no instance.
   *
   * @param cleanedUpTo the last instance that this node has deleted from its log
   * @param chosenUpTo the last instance that this node knows to be chosen
   */
  long leastInstance(
      int group, Membership membership, long cleanedUpTo, long chosenUpTo, long now) {
    long least = Long.MAX_VALUE;
    for (Member member : membership.members()) {
      PeerGroups.Hosted hosted = peers.find(member.nodeId(), group);
      if (member.nodeId() == self) {
        continue;
      }
      long instance = hosted == null ? 0 : hosted.chosenUpTo();
      Replica replica = new Replica(group, member.nodeId());
      Position known = before.get(replica);
      Position position =
          known != null && known.instance == instance ? known : new Position(instance, now);
      if (position.instance < chosenUpTo) {
        lagging.put(replica, position);
      }
      if (now - position.since >= MAX_STALL_NANOS) {
        leftBehind.add(member.nodeId());
      } else if (hosted == null || instance >= cleanedUpTo) {
        least = Math.min(least, position.instance);
      }
    }
    return least;
  }
}
