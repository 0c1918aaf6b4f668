package io.github.skywalker.paxos.controllers.disk;

import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.controllers.health.FactReader;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.services.WitnessRetention;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.storage.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much of its log a witness keeps: the values that any full member lacks on disk. If
 * the log is full, the oldest values need to be on only one running full member. If cleaning is
 * slower than the writes, the witness takes no values above the limit of the log. Rule W3.
 *
 * <p>Thread: any.
 */
public final class WitnessLog implements WitnessRetention {

  private static final String OVERFULL =
      "this witness takes no values until it has cleaned its log, which exceeds"
          + " NodeOptions.maxLogBytes. If that lasts, raise the limit, or use a faster disk";

  private final int self;
  private final NodeResources resources;
  private final FactReader facts;
  private final Map<Integer, ReadOnlyGroup> groups;
  private final WorkList withLackingMembers;
  private final LackingMembers lacking;
  private volatile boolean isOverfull;

  public WitnessLog(NodeResources resources, FactReader facts, Map<Integer, ReadOnlyGroup> groups)
      throws IOException {
    this.resources = resources;
    this.groups = groups;
    this.lacking = new LackingMembers(resources);
    this.self = resources.nodeId();
    this.facts = facts;
    this.withLackingMembers =
        resources
            .changes()
            .subscribe("lacking members")
            .withProgress()
            .dependingOn(facts.peers()::contacts)
            .list(id -> lackingMembers(id).findAny().isPresent());
  }

  /** Compares the size of the log with its limit. Called periodically. */
  void measure() {
    NodeOptions options = resources.options();
    LogStore store = resources.storage().log();
    isOverfull =
        options.witness()
            && store.usedBytes() > options.maxLogBytes()
            && !store.groupsToClean().isEmpty();
    if (options.witness() && lacking.isDue(resources.clock().nanos())) {
      SortedSetMultimap<Integer, Integer> found = TreeMultimap.create();
      for (int id : withLackingMembers.nextRound()) {
        lackingMembers(id).forEach(node -> found.put(node, id));
      }
      lacking.update(found, node -> facts.peers().bootOf(node) != 0);
    }
  }

  /** Returns whether the witness waits for the cleaning of its log. */
  public boolean isOverfull() {
    return isOverfull;
  }

  @Override
  public long deletableUpTo(int group, Membership membership) {
    if (!membership.contains(self)) {
      return Long.MAX_VALUE; // No majority counts on a follower.
    }
    long onAll = Long.MAX_VALUE;
    long onOne = 0;
    for (int node : MemberRoles.of(membership, facts.isWitness()).full()) {
      ReplicaFacts member = facts.find(node, group);
      long stored = member.progress().storedUpTo();
      onAll = Math.min(onAll, stored);
      if (member.votes() && member.progress().isCurrent() && replacesLog(member)) {
        onOne = Math.max(onOne, stored);
      }
    }
    // While there is room, one more value stays: a member compares its last one before it learns
    // (Rule V1).
    return Math.max(onAll - 1, Math.min(onOne, resources.storage().log().lastInTheWay(group)));
  }

  /** A member that is being rebuilt may have its values only in a faulty state. Rule I3. */
  private boolean replacesLog(ReplicaFacts member) {
    return new Remainder(
            List.of(new Copy(self, true, StateCondition.NONE)), List.of(member.copy()), 0)
        .obstacle(Remainder.Step.DELETE)
        .isEmpty();
  }

  /** Returns a warning if this witness cannot bring a full member up to date; otherwise null. */
  public @Nullable String warning(ReadOnlyGroup group) {
    if (!group.isWitness() || !group.membership().contains(self)) {
      return null;
    }
    if (isOverfull) {
      return OVERFULL;
    }
    return lackingMembers(group)
        .findFirst()
        .map(node ->
            String.format(
                "node %s lacks values that this witness does not keep, so it can catch up only from"
                    + " another full member. Keep that member running, and start or replace node"
                    + " %1$s. A larger NodeOptions.maxLogBytes bridges a longer outage",
                resources.labels().ofNode(node)))
        .orElse(null);
  }

  private Stream<Integer> lackingMembers(int id) {
    ReadOnlyGroup group = groups.get(id);
    return group == null ? Stream.empty() : lackingMembers(group);
  }

  private Stream<Integer> lackingMembers(ReadOnlyGroup group) {
    return group.deletedUpTo() == 0 || !group.membership().contains(self)
        ? Stream.empty()
        : group.status().roles().full().stream().filter(node -> lacks(node, group));
  }

  private boolean lacks(int node, ReadOnlyGroup group) {
    ReplicaFacts member = facts.find(node, group.id());
    // A member that has not reported since the start lacks all values that were deleted since.
    return !member.isReported()
        ? lacking.contains(node, group.id()) || group.deletedAtOpening() < group.deletedUpTo()
        : member.chosenUpTo() < group.deletedUpTo();
  }
}
