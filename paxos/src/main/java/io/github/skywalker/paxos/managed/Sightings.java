package io.github.skywalker.paxos.managed;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.SurveyAnswer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The joint view of several nodes on some groups. A node counts as running if any of them hears it.
 * The report of a node about itself replaces the reports of others about it.
 *
 * <p>Not thread-safe.
 */
final class Sightings {

  /** The highest instance of the catalog on each running node. */
  private final Map<Integer, Long> running = new TreeMap<>();

  private final Table<Integer, Integer, SurveyAnswer.OpenReplica> replicas =
      TreeBasedTable.create();

  /** Adds the answers to one question, by the nodes that gave them. */
  Sightings add(Map<Integer, SurveyAnswer> answers) {
    answers.forEach((sender, answer) -> {
      IntPredicate counts = node -> node == sender || !answers.containsKey(node);
      for (SurveyAnswer.RunningNode node : answer.getNodesList()) {
        if (counts.test(node.getNode())) {
          running.merge(node.getNode(), node.getCatalogUpTo(), Math::max);
        }
      }
      for (SurveyAnswer.OpenReplica replica : answer.getReplicasList()) {
        if (counts.test(replica.getNode())) {
          replicas.row(replica.getGroup()).merge(replica.getNode(), replica, Sightings::best);
        }
      }
    });
    return this;
  }

  private static SurveyAnswer.OpenReplica best(
      SurveyAnswer.OpenReplica one, SurveyAnswer.OpenReplica other) {
    return one.toBuilder()
        .setVotes(one.getVotes() || other.getVotes())
        .setChosenUpTo(Math.max(one.getChosenUpTo(), other.getChosenUpTo()))
        .build();
  }

  boolean runs(int node) {
    return running.containsKey(node);
  }

  boolean hasOpened(int node, int group) {
    SurveyAnswer.OpenReplica replica = replicas.get(group, node);
    return replica != null && !replica.getIsOpening();
  }

  /** Returns the nodes that have a replica of a group, or are opening one. */
  Set<Integer> holders(int group) {
    return replicas.row(group).keySet();
  }

  /** Whether a node has no replica of a group, and has reached an instance of the catalog. */
  boolean hasEnded(int node, int group, long catalogInstance) {
    return running.getOrDefault(node, -1L) >= catalogInstance && !replicas.contains(group, node);
  }

  /** Returns the state of a group on each running node. */
  List<Layout.Replica> replicasOf(int group) {
    List<Layout.Replica> all = new ArrayList<>();
    for (int node : running.keySet()) {
      SurveyAnswer.OpenReplica replica = replicas.get(group, node);
      all.add(
          replica == null
              ? new Layout.Replica(node, false, 0)
              : new Layout.Replica(node, replica.getVotes(), replica.getChosenUpTo()));
    }
    return all;
  }

  /** Returns the backlog of the replica that has executed the most; empty if none has a feed. */
  Optional<SurveyAnswer.SentBacklog> backlogOf(int group) {
    return replicas.row(group).values().stream()
        .filter(SurveyAnswer.OpenReplica::hasBacklog)
        .map(SurveyAnswer.OpenReplica::getBacklog)
        .max(
            Comparator.comparingLong(SurveyAnswer.SentBacklog::getAppliedUpTo)
                .thenComparing(backlog -> !backlog.getIsHalted()));
  }

  List<Integer> voters(CatalogGroup row) {
    return replicasOf(row.getId()).stream()
        .filter(replica -> replica.isVoting() && row.getMembersList().contains(replica.nodeId()))
        .map(Layout.Replica::nodeId)
        .toList();
  }

  /**
   * Whether the running full replicas of a group can catch up only from a member that is down,
   * because the witnesses have deleted the next value. Rule W8.
   */
  boolean lacksValues(CatalogGroup row, IntPredicate isWitness) {
    Collection<SurveyAnswer.OpenReplica> all = replicas.row(row.getId()).values();
    long reached =
        all.stream()
            .filter(replica -> !isWitness.test(replica.getNode()))
            .mapToLong(SurveyAnswer.OpenReplica::getChosenUpTo)
            .max()
            .orElse(0);
    List<SurveyAnswer.OpenReplica> ahead =
        all.stream().filter(replica -> replica.getChosenUpTo() > reached).toList();
    return !MemberRoles.of(row.getMembersList(), isWitness).full().stream().allMatch(this::runs)
        && !ahead.isEmpty()
        && ahead.stream().allMatch(witness -> witness.getDeletedUpTo() > reached);
  }

  boolean hasMajority(CatalogGroup row) {
    return Majority.isReached(voters(row).size(), row.getMembersCount());
  }
}
