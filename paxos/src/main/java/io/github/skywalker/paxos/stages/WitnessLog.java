package io.github.skywalker.paxos.stages;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.WitnessRetention;
import io.github.skywalker.paxos.monitoring.PeerGroups;
import io.github.skywalker.paxos.peers.Grants;
import io.github.skywalker.paxos.peers.Participation;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much of its log a witness keeps: the values that any full member lacks on disk. If
 * the log is full, the oldest values need to be on only one running full member. Rule W3.
 *
 * <p>Thread: any.
 */
record WitnessLog(int self, PeerGroups peers, Grants grants, LogStore store, Clock clock)
    implements WitnessRetention {

  @Override
  public long deletableUpTo(int group, Membership membership) {
    if (!membership.contains(self)) {
      return Long.MAX_VALUE; // No majority counts on a follower.
    }
    long onAll = Long.MAX_VALUE;
    long onOne = 0;
    for (int node : fullMembers(membership)) {
      PeerGroups.Hosted hosted = peers.find(node, group);
      long stored = hosted == null ? 0 : hosted.storedUpTo();
      onAll = Math.min(onAll, stored);
      if (hosted != null && hosted.participation() == Participation.VOTES && isUp(node)) {
        onOne = Math.max(onOne, stored);
      }
    }
    // One more value stays, because a member compares its last one before it learns (Rule V1).
    return Math.max(onAll, Math.min(onOne, store.lastInTheWay(group) + 1)) - 1;
  }

  private List<Integer> fullMembers(Membership membership) {
    return membership.members().stream()
        .map(Member::nodeId)
        .filter(node -> !grants.isWitness(node))
        .toList();
  }

  private boolean isUp(int node) {
    return peers.isConnected(node) && peers.isCurrent(node) && grants.hears(node, clock.nanos());
  }

  /** Returns a warning if this witness cannot bring a full member up to date; otherwise null. */
  @Nullable String warning(ReadOnlyGroup group) {
    if (!group.isWitness() || !group.membership().contains(self)) {
      return null;
    }
    long cleaned = store.cleanedUpTo(group.id());
    for (int node : fullMembers(group.membership())) {
      PeerGroups.Hosted hosted = peers.find(node, group.id());
      if (hosted != null && hosted.chosenUpTo() < cleaned) {
        return "node "
            + node
            + " lacks values that this witness does not keep, so it can catch up only from another"
            + " full member. Keep that member running, and start or replace node "
            + node
            + ". A larger NodeOptions.maxLogBytes bridges a longer outage";
      }
    }
    return null;
  }
}
