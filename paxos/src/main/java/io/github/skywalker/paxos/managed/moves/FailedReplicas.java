package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.placement.FailedMembers;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.ReplicaFailure;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the replicas that do not work although their nodes are up, while this node leads the
 * catalog. A new master begins to count again. Rule G12.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
public final class FailedReplicas {

  /** The most groups that a report names. */
  private static final int MAX_REPORTED = 10;

  private record Replica(int group, int node) {}

  private final ClusterView view;
  private final WorkList lackingVotes;

  private Map<Replica, Long> failingSince = Map.of();
  private List<ReplicaFailure> changes = List.of();
  private @Nullable Long lookedAt;

  FailedReplicas(ClusterView view) {
    this.view = view;
    this.lackingVotes =
        view.subscribe("failed replicas").dependingOn(view::runningIds).list(this::lacksVote);
  }

  void clear() {
    failingSince = Map.of();
    changes = List.of();
  }

  /**
   * Looks at the replicas that do not vote, twice in a lease. Returns whether the catalog must be
   * changed.
   */
  boolean check(long now) {
    if (lookedAt == null || now - lookedAt >= view.leaseNanos() / 2) {
      lookedAt = now;
      Map<Replica, Long> before = failingSince;
      failingSince = new HashMap<>();
      changes = new ArrayList<>();
      view.catalog().rowsOf(lackingVotes.nextRound()).forEach(row -> findFailed(row, before, now));
      view.catalog().failing().forEach(this::findMended);
    }
    return !changes.isEmpty();
  }

  private boolean lacksVote(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row != null && !withoutVote(row, view.facts(row)).isEmpty();
  }

  /** Returns the members and the target of a move that are up, and do not vote. */
  private static List<ReplicaFacts> withoutVote(CatalogGroup row, GroupFacts group) {
    Stream<ReplicaFacts> target =
        group.others().stream().filter(each -> each.node() == row.getMove().getTo());
    return Stream.concat(group.members().stream(), target)
        .filter(each -> each.isUp() && !each.votes())
        .toList();
  }

  /** Returns the changes that {@link #check} has found, once. */
  List<ReplicaFailure> takeChanges() {
    List<ReplicaFailure> taken = changes;
    changes = List.of();
    return taken;
  }

  private void findFailed(CatalogGroup row, Map<Replica, Long> before, long now) {
    GroupFacts group = view.facts(row);
    for (ReplicaFacts each : withoutVote(row, group)) {
      int node = each.node();
      if (fails(row, group, each)) {
        Replica replica = new Replica(row.getId(), node);
        long since = before.getOrDefault(replica, now);
        failingSince.put(replica, since);
        if (now - since >= view.options().replaceAfter().toNanos()
            && !row.getFailedList().contains(node)) {
          change(row, node, true);
        }
      }
    }
  }

  /** Without a majority, the fault is one of the group, and no member can be replaced. */
  private static boolean fails(CatalogGroup row, GroupFacts group, ReplicaFacts replica) {
    // The target of another move that cannot open the group is left to Rule G8.
    return group.hasMajority()
        && (row.getMembersList().contains(replica.node())
            || replica.hasEnded()
            || (row.getFailedList().contains(row.getMove().getFrom()) && !replica.isReported()));
  }

  /** A node that has left the group removes its own entry, when it has nothing left to inspect. */
  private void findMended(CatalogGroup row) {
    for (int node : row.getFailedList()) {
      CatalogNode host = view.catalog().node(node);
      boolean isMember = row.getMembersList().contains(node);
      boolean isGone = host == null || host.getState() == CatalogNode.State.REMOVED;
      if (isGone
          || ((isMember || row.getId() == Catalog.GROUP)
              && view.replica(node, row.getId()).votes())) {
        change(row, node, false);
      }
    }
  }

  private void change(CatalogGroup row, int node, boolean hasFailed) {
    changes.add(
        ReplicaFailure.newBuilder()
            .setGroup(row.getId())
            .setNode(node)
            .setHasFailed(hasFailed)
            .build());
  }

  /** Describes the groups with members that have failed, by their ids. Thread: any. */
  public static SortedMap<Integer, String> report(CatalogState state) {
    SortedMap<Integer, String> report = new TreeMap<>();
    state
        .failing()
        .filter(row -> FailedMembers.elsewhere(row).size() < row.getFailedCount())
        .limit(MAX_REPORTED)
        .forEach(row -> report.put(row.getId(), describe(row, state.labels())));
    return report;
  }

  private static String describe(CatalogGroup row, Labels labels) {
    String fault =
        (row.getId() == Catalog.GROUP ? "the catalog" : "the group \"" + row.getName() + "\"")
            + " does not work on the nodes "
            + labels.ofNodes(
                row.getFailedList().stream().filter(row.getMembersList()::contains).toList());
    return FailedMembers.isGivenUp(row)
        ? fault
            + ". The cluster has given up replacing it, because it has failed on the nodes "
            + labels.ofNodes(FailedMembers.elsewhere(row))
            + " too. Their health and their logs have the causes"
        : fault
            + ", whose health and logs have the cause. It is replaced when another node can take"
            + " it";
  }
}
