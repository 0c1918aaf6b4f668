package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and removes the replicas of this node, as the catalog says. Each step is safe even if the
 * node's copy of the catalog is old. Rule G3.
 *
 * <p>Thread: management loop.
 */
final class LocalReplicas {
  private static final Logger log = LoggerFactory.getLogger(LocalReplicas.class);

  private final NodeOptions options;
  private final SortedMap<String, GroupType> types;
  private final Executor slowTasks;
  private final ClusterView view;
  private final HostedGroups groups;
  private final Tasks tasks;
  private final Mover mover;
  private final FormerReplicas former;
  private final Consumer<GroupOptions.Builder> listen;

  /**
   * The groups in the log at the start that were not checked yet. If one has left the node, the
   * earlier process may have ended before its type had deleted the files.
   */
  private final SortedSet<Integer> unchecked;

  /**
   * Creates the replicas of a node.
   *
   * @param listen adds the listeners of the managed layer to the options of a group
   */
  LocalReplicas(
      NodeResources resources,
      ClusterView view,
      HostedGroups groups,
      Tasks tasks,
      Mover mover,
      FormerReplicas former,
      Consumer<GroupOptions.Builder> listen) {
    this.options = resources.options();
    this.types = options.managed().orElseThrow().groupTypes();
    this.slowTasks = resources.loops().slowTasks();
    this.view = view;
    this.groups = groups;
    this.tasks = tasks;
    this.mover = mover;
    this.former = former;
    this.listen = listen;
    this.unchecked = new TreeSet<>(resources.storage().log().groups());
  }

  /** Makes the next step in each group. Returns whether no group is being opened. */
  boolean check(long now) {
    CatalogState state = view.catalog();
    SortedSet<Integer> ids = groups.present();
    ids.addAll(state.own());
    ids.addAll(tasks.failures().tailMap(0).keySet());
    ids.addAll(unchecked);
    boolean areOpen = true;
    for (int id : ids) {
      if (!tasks.isBusy(id)) {
        check(state, id, now);
      }
      areOpen &=
          view.local(id) != null || !state.own().contains(id) || tasks.failures().containsKey(id);
    }
    mover.retain(state.own());
    return areOpen;
  }

  private void check(CatalogState state, int id, long now) {
    CatalogGroup row = state.group(id);
    Group group = view.local(id);
    boolean isFirstCheck = unchecked.remove(id);
    boolean isDeleted = state.isDeleted(id) && groups.contains(id);
    // Read after the deletion, since a recovery adds its group first.
    CatalogGroup recovery = isDeleted ? state.recoveryOf(id) : null;
    if (recovery != null) {
      former.keep(id, recovery);
    } else if (isDeleted) {
      former.forget(id);
      tasks.run(
          id,
          "Deleting the replica",
          () -> groups.delete(id).thenRunAsync(() -> removed(id), slowTasks));
    } else if (row != null
        && group == null
        && (CatalogState.holds(row, view.self()) || groups.contains(id))) {
      tasks.run(
          id, "Opening the replica", () -> open(row, builder -> typeOf(row).configure(builder)));
    } else if (row != null && group != null && isSurplus(row, group.view())) {
      tasks.run(
          id,
          "Removing the replica",
          () ->
              groups
                  .removeFollower(id)
                  .thenAcceptAsync(
                      isRemoved -> {
                        if (isRemoved) {
                          removed(id);
                        }
                      },
                      slowTasks));
    } else if (row != null && group != null) {
      former.releaseIfSafe(row, group.view());
      mover.check(row, group, now);
    } else if (isFirstCheck && state.isManaged(id) && !groups.contains(id)) {
      tasks.run(id, "Cleaning up", () -> CompletableFuture.runAsync(() -> removed(id), slowTasks));
    }
    tasks.settled(id);
  }

  private boolean isCopiedHere(CatalogGroup row) {
    return row.hasRecoveredFrom() && row.getFoundersList().contains(view.self());
  }

  private boolean isSurplus(CatalogGroup row, GroupView replica) {
    int self = view.self();
    return row.getId() != Catalog.GROUP
        && !CatalogState.holds(row, self)
        && !replica.membership().contains(self)
        && !replica.needs(self);
  }

  private GroupType typeOf(CatalogGroup row) throws IOException {
    GroupType type = types.get(row.getType());
    if (type == null) {
      throw new IOException(
          "this node lacks the type \""
              + row.getType()
              + "\". Add it to ManagedOptions.groupTypes");
    }
    return type;
  }

  /** Opens a replica. Each one gets the founding membership, also if it joins later. */
  CompletableFuture<Void> open(CatalogGroup row, GroupType type) {
    List<Member> founders = row.getFoundersList().stream().map(this::member).toList();
    return isCopiedHere(row)
        ? groups
            .copy(row.getRecoveredFrom(), row.getId(), Membership.founding(founders))
            .thenCompose(copied -> open(row, type, founders))
        : open(row, type, founders);
  }

  private CompletableFuture<Void> open(CatalogGroup row, GroupType type, List<Member> founders) {
    return groups.openManaged(
        row.getId(),
        () -> {
          GroupOptions.Builder builder = GroupOptions.builder(row.getId());
          type.configure(builder);
          listen.accept(builder);
          GroupOptions group =
              builder
                  .foundingMembers(founders)
                  .useMaster(true)
                  .forwardToMaster(true)
                  .fastFailover(true)
                  .build();
          options.checkFits(group);
          return group;
        },
        () -> removed(row.getId()),
        row.hasRecoveredFrom());
  }

  private Member member(int id) {
    CatalogNode node = view.catalog().node(id);
    if (id == view.self()) {
      return options.self();
    }
    // A founder of a converted group may have left before the catalog was founded.
    return node == null ? new Member(id, "removed.invalid", 1) : Members.read(node.getMember());
  }

  /** Tells all types, since the catalog no longer names the type of a deleted group. */
  private void removed(int id) {
    types.forEach(
        (name, type) -> {
          try {
            type.removed(id);
          } catch (Exception failed) {
            log.error(
                "Group {}: the type {} has failed to clean up after the removal.",
                id,
                name,
                failed);
          }
        });
  }
}
