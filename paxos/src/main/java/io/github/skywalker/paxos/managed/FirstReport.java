package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.proto.CatalogGroup;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finds out whether the nodes that plan moves know the replicas of this new node. Until then, they
 * would shrink the groups of a closing node instead of moving them here. Rule J17.
 *
 * <p>Thread: management loop.
 */
final class FirstReport {
  private final ClusterView view;
  private final Tasks tasks;
  private final Supplier<CompletableFuture<Set<Integer>>> informedPeers;
  private boolean isAcknowledged;

  /**
   * Creates the check.
   *
   * @param informedPeers sends the report at its first call, and returns the peers that have
   *     acknowledged it
   */
  FirstReport(
      ClusterView view, Tasks tasks, Supplier<CompletableFuture<Set<Integer>>> informedPeers) {
    this.view = view;
    this.tasks = tasks;
    this.informedPeers = informedPeers;
  }

  /**
   * Makes the next step. Returns whether the master of the catalog has acknowledged the report.
   *
   * @param awaitsMembers whether the other members that can become its master must also have done
   *     so
   */
  boolean check(boolean awaitsMembers) {
    if (!isAcknowledged) {
      tasks.poll(
          Tasks.ARRIVAL,
          "Reporting the replicas of this node",
          () -> informedPeers.get().thenApply(peers -> suffice(peers, awaitsMembers)),
          () -> isAcknowledged = true);
    }
    return isAcknowledged;
  }

  /** Thread: any. */
  private boolean suffice(Set<Integer> peers, boolean awaitsMembers) {
    CatalogGroup row = view.catalog().group(Catalog.GROUP);
    return row != null
        && knows(view.leader(row), peers)
        && (!awaitsMembers
            || view.catalog().fullMembers(row).stream().allMatch(node -> knows(node, peers)));
  }

  private boolean knows(int node, Set<Integer> peers) {
    return node == view.self() || peers.contains(node);
  }
}
