package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.monitoring.PeerGroups;
import io.github.skywalker.paxos.peers.Grants;
import io.github.skywalker.storage.LogStore;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds the part of a log that running members still need. If a state takes more than half of a
 * disk, a member has no room for the checkpoint that would replace that part. Rule C13.
 *
 * <p>Thread: heartbeat loop.
 */
final class SlowMembers {
  /** A member that lags without any progress for this long is left behind. */
  private static final long MAX_STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Replica(int group, int node) {}

  private record Position(long instance, long since) {}

  private final PeerGroups peers;
  private final Grants grants;
  private final LogStore log;
  private Map<Replica, Position> before = new HashMap<>();
  private Map<Replica, Position> lagging = new HashMap<>();

  SlowMembers(PeerGroups peers, Grants grants, LogStore log) {
    this.peers = peers;
    this.grants = grants;
    this.log = log;
  }

  /** Forgets the members that did not lag in the last round over the groups. */
  void beginRound() {
    before = lagging;
    lagging = new HashMap<>();
  }

  /**
   * Returns the last instance that all such members have; {@link Long#MAX_VALUE} without members.
   */
  long leastInstance(Group group, long now) {
    long least = Long.MAX_VALUE;
    for (Member member : group.view().membership().members()) {
      PeerGroups.Hosted hosted = peers.find(member.nodeId(), group.id());
      if (hosted == null
          || !grants.hears(member.nodeId(), now)
          || hosted.chosenUpTo() < log.cleanedUpTo(group.id())) {
        continue;
      }
      Replica replica = new Replica(group.id(), member.nodeId());
      Position known = before.get(replica);
      Position position =
          known != null && known.instance == hosted.chosenUpTo()
              ? known
              : new Position(hosted.chosenUpTo(), now);
      if (position.instance < group.view().chosenUpTo()) {
        lagging.put(replica, position);
      }
      if (now - position.since < MAX_STALL_NANOS) {
        least = Math.min(least, position.instance);
      }
    }
    return least;
  }
}
