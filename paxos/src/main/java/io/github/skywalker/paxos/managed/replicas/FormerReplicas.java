package io.github.skywalker.paxos.managed.replicas;

import io.github.skywalker.api.Master;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.KeptReplica;
import io.github.skywalker.proto.Recovery;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the replicas of a group that is being recovered until the new group no longer depends on a
 * single node. If that node is lost before, the recovery can be repeated from them. Rule G6.
 *
 * <p>Thread: management loop.
 */
final class FormerReplicas {
  private final ClusterView view;
  private final HostedGroups groups;
  private final Tasks tasks;
  private final CatalogAccess catalog;

  /** The replicas that are closed, and that the catalog lists if they are usable. Thread: any. */
  private final Set<Integer> settled = ConcurrentHashMap.newKeySet();

  FormerReplicas(ClusterView view, HostedGroups groups, Tasks tasks, CatalogAccess catalog) {
    this.view = view;
    this.groups = groups;
    this.tasks = tasks;
    this.catalog = catalog;
  }

  /**
   * Closes the replica of a deleted group, so that it does not vote, and tells the catalog of it if
   * a recovery can copy it.
   */
  void keep(int id, CatalogGroup recovery) {
    if (settled.contains(id)) {
      return;
    }
    boolean isListed =
        recovery.getKeptList().stream()
            .anyMatch(kept -> kept.getGroup() == id && kept.getNode() == view.self());
    tasks.run(
        id,
        "Keeping the replica for the recovery",
        () ->
            groups
                .close(id)
                .thenCompose(closed ->
                    isListed || view.resources().options().witness()
                        ? CompletableFuture.completedFuture(null)
                        : offer(id))
                .thenRun(() -> settled.add(id)));
  }

  private CompletableFuture<Void> offer(int id) {
    KeptReplica.Builder kept = KeptReplica.newBuilder().setGroup(id).setNode(view.self());
    return groups
        .copyableUpTo(id)
        .thenCompose(upTo ->
            upTo == 0
                ? CompletableFuture.completedFuture(null)
                : catalog.run(CatalogCommand.newBuilder().setKeep(kept.setUpTo(upTo))));
  }

  /**
   * Tells the catalog where the copy of a recovery ends, before it is opened. Rule G20. Thread:
   * any.
   */
  CompletableFuture<Void> reportCopy(CatalogGroup row) {
    if (Lineage.isKnown(row)) {
      return CompletableFuture.completedFuture(null);
    }
    Recovery.Builder copy = Recovery.newBuilder().setGroup(row.getId());
    return groups
        .lastInstance(row.getId())
        .thenCompose(
            last -> catalog.run(CatalogCommand.newBuilder().setCopied(copy.setUpTo(last))));
  }

  /** Called when the replica of a deleted group is removed. */
  void forget(int id) {
    settled.remove(id);
  }

  /**
   * Lets all nodes delete their former replicas of a group that this node leads, if that is safe.
   */
  void releaseIfSafe(CatalogGroup row, Group group) {
    if (row.getFormerCount() > 0
        && group.view().leads()
        && row.getMembersCount() >= Math.min(2, row.getReplicas())
        && replacesFormer(group)) {
      tasks.run(
          row.getId(),
          "Releasing the former replicas",
          () -> catalog.run(CatalogCommand.newBuilder().setRelease(row.getId())));
    }
  }

  /** A former replica is closed, and counts as intact. */
  private static boolean replacesFormer(Group group) {
    Copy former = new Copy(0, false, StateCondition.INTACT);
    long entry = group.view().master().map(Master::version).orElse(0L);
    return new Remainder(List.of(former), List.of(group.copies().own()), entry)
        .obstacle(Remainder.Step.DELETE)
        .isEmpty();
  }
}
