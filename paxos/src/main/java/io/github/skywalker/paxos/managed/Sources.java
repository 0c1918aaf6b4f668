package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.KeptReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the replicas that backups and recoveries read. Rule W8. Thread: any. */
record Sources(ClusterView view, NodeCheckpoints checkpoints) {

  private static final int LOOKS_PER_LEASE = 40;

  /**
   * Takes a checkpoint on this node if it can, else on a member that does not lead, else on the
   * master. So in a dispute, the backup of each node has its own state.
   */
  CompletableFuture<Catalog.Taken> checkpoint(int group) {
    return checkpointBy(group, view.now() + view.leaseNanos());
  }

  /** The members of a new group report their replicas only with their next heartbeats. */
  private CompletableFuture<Catalog.Taken> checkpointBy(int group, long deadline) {
    CatalogGroup row = view.catalog().group(group);
    if (row == null || group == Catalog.GROUP) {
      return checkpoint(group, List.of(view.self()));
    }
    if (!view.facts(row).hasMajority()) {
      long now = view.now();
      if (now - deadline < 0 && awaitsReport(row)) {
        return Completions.at(view.loop(), now + view.leaseNanos() / LOOKS_PER_LEASE)
            .thenCompose(due -> checkpointBy(group, deadline));
      }
      List<String> members = view.labels().ofNodes(row.getMembersList());
      return Completions.failed(
          Status.UNAVAILABLE, "no majority of its members " + members + " votes");
    }
    int leader = view.leader(row);
    List<Integer> members = view.catalog().fullMembers(row);
    Predicate<Integer> votes = node -> view.replica(node, group).votes();
    Comparator<Integer> best =
        Comparator.comparing((Integer node) -> !votes.test(node))
            .thenComparing(node -> node != view.self())
            .thenComparing(node -> !view.executes(node, group))
            .thenComparing(node -> node == leader);
    long tried = Math.max(1, members.stream().filter(votes).count());
    return checkpoint(group, members.stream().sorted(best).limit(tried).toList());
  }

  private boolean awaitsReport(CatalogGroup row) {
    return row.getMembersList().stream()
        .filter(view::isUp)
        .map(node -> view.replica(node, row.getId()))
        .anyMatch(each -> !each.isReported() && !each.hasFailed());
  }

  private CompletableFuture<Catalog.Taken> checkpoint(int group, List<Integer> nodes) {
    int node = nodes.get(0);
    CompletableFuture<Catalog.Taken> taken =
        checkpoints.take(node, group).thenApply(instance -> new Catalog.Taken(node, instance));
    return nodes.size() == 1
        ? taken
        : taken.exceptionallyCompose(failure -> checkpoint(group, nodes.subList(1, nodes.size())));
  }

  /**
   * Returns the newest replica on a running node: one of the group, or a kept one of a group that
   * it recovers. Its node is 0 if there is none. The last change of the members may not have
   * reached the catalog, so all nodes count.
   *
   * @param running the state of the group on each running node that is not a witness
   */
  static KeptReplica newest(CatalogGroup row, List<Layout.Replica> running) {
    Set<Integer> up = running.stream().map(Layout.Replica::nodeId).collect(Collectors.toSet());
    Stream<KeptReplica> open =
        running.stream()
            .filter(replica ->
                replica.isVoting()
                    && (replica.chosenUpTo() > 0
                        || row.getMembersList().contains(replica.nodeId())))
            .map(replica ->
                KeptReplica.newBuilder()
                    .setGroup(row.getId())
                    .setNode(replica.nodeId())
                    .setUpTo(replica.chosenUpTo())
                    .build());
    return Stream.concat(
            open, row.getKeptList().stream().filter(kept -> up.contains(kept.getNode())))
        .max(
            Comparator.comparingLong(KeptReplica::getUpTo)
                .thenComparingInt(KeptReplica::getGroup)
                // Only a member has votes for the instances that follow.
                .thenComparing(replica -> row.getMembersList().contains(replica.getNode())))
        .orElse(KeptReplica.getDefaultInstance());
  }
}
