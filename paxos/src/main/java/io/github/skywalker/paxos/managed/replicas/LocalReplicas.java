package io.github.skywalker.paxos.managed.replicas;

import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.WitnessGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.moves.Mover;
import io.github.skywalker.paxos.managed.moves.TypeVersions;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.ReplicaFailure;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.OptionNames;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Opens and removes the replicas of this node, as the catalog says. Each step is safe even if the
 * node's copy of the catalog is old. Rule G3.
 *
 * <p>Thread: management loop.
 */
public final class LocalReplicas {

  private final NodeOptions options;

  private final ClusterView view;
  private final HostedGroups groups;
  private final Tasks tasks;
  private final Mover mover;
  private final WorkList unsettled;
  private final FormerReplicas former;
  private final ReplicaRemoval removal;
  private final DeletedGroups deleted;
  private final TypeVersions versions;
  private final OpenFailures failures;
  private final FormerVotes votes;
  private final CatalogAccess catalog;

  /** Adds the listeners of the managed layer to the options of a group. */
  private final Consumer<GroupOptions.Builder> listen;

  private final Supplier<Boolean> isOnOneComputer;

  /**
   * The groups in the log at the start that were not checked yet. If one has left the node, the
   * earlier process may have ended before its type had deleted the files.
   */
  private final SortedSet<Integer> unchecked;

  /** Thread: any. */
  private final Set<Integer> opening = ConcurrentHashMap.newKeySet();

  /** The groups whose last opening in this process has failed. Thread: any. */
  private final Set<Integer> unopenable = ConcurrentHashMap.newKeySet();

  /**
   * The groups that this node keeps open although the catalog may not want them here. Thread: any.
   */
  private final Set<Integer> followed = ConcurrentHashMap.newKeySet();

  /**
   * The end of the time in which the master of each group may still make this node a member, for a
   * move that the catalog has cancelled. Rule G3.
   */
  private final Map<Integer, Long> targetUntil = new HashMap<>();

  public LocalReplicas(
      ClusterView view,
      HostedGroups groups,
      Tasks tasks,
      CatalogAccess catalog,
      ReplicaRemoval removal,
      TypeVersions versions,
      OpenFailures failures,
      FormerVotes votes,
      Consumer<GroupOptions.Builder> listen) {
    this.options = view.resources().options();

    this.view = view;
    this.groups = groups;
    this.tasks = tasks;
    this.catalog = catalog;
    this.removal = removal;
    this.versions = versions;
    this.failures = failures;
    this.votes = votes;
    this.mover = new Mover(view, tasks, catalog);
    this.former = new FormerReplicas(view, groups, tasks, catalog);
    this.listen = listen;
    this.isOnOneComputer = Suppliers.memoize(options::isOnOneComputer);
    this.unchecked = new TreeSet<>(view.resources().storage().log().groups());
    this.deleted = new DeletedGroups(view.resources(), tasks);
    unchecked.removeIf(deleted::isForgotten);
    this.unsettled = view.subscribe("replicas").withoutPeers().list(this::isUnsettled);
    groups.present().forEach(unsettled::changed);
  }

  /** Makes the next step in each group that has one. Returns whether no group is being opened. */
  public boolean check(long now) {
    try {
      unchecked.addAll(removal.findReleased(now));
      tasks.settled(Tasks.LIST);
    } catch (IOException failed) {
      tasks.run(
          Tasks.LIST,
          "Listing the replicas that are set aside",
          () -> CompletableFuture.failedFuture(failed));
      return false; // The types must not delete the files of these replicas.
    }
    CatalogState state = view.catalog();
    SortedSet<Integer> ids = new TreeSet<>(unsettled.nextRound());
    targetUntil.values().removeIf(until -> now - until >= 0);
    ids.addAll(tasks.failures().tailMap(0).keySet());
    ids.addAll(unchecked);

    for (int id : ids) {
      if (tasks.isBusy(id)) {
        mover.watch(id, now);
      } else {
        check(state, id, now);
        if (tasks.isBusy(id)) {
          unsettled.changed(id);
        }
      }
    }
    mover.retain(state.own(), ids);
    failures.forgetSettled();
    deleted.check(state, () -> unfinished(ids), now);
    return Stream.concat(opening.stream(), ids.stream()).noneMatch(this::awaitsOpening);
  }

  /**
   * Returns the groups of which this node may still have a replica or files.
   *
   * @param checked the groups of this round, which include all that have a step in progress
   */
  private Set<Integer> unfinished(Set<Integer> checked) {
    Set<Integer> ids = new TreeSet<>(groups.present());
    ids.addAll(checked);
    ids.addAll(opening);
    ids.addAll(removal.withFiles());
    return ids;
  }

  /** Opens a group, if necessary as a follower, and keeps it until {@link #release}. Rule J13. */
  public void follow(int id) {
    followed.add(id);
    unsettled.changed(id);
  }

  /** Leaves it to the catalog again whether this node has a replica of a group. */
  public void release(int id) {
    followed.remove(id);
    unsettled.changed(id);
  }

  private boolean wants(CatalogGroup row) {
    return CatalogState.holds(row, view.self()) || followed.contains(row.getId());
  }

  /** Whether this node lacks its replica of a group, and has not failed to open it. */
  public boolean awaitsOpening(int id) {
    return view.local(id) == null
        && view.catalog().own().contains(id)
        && !deleted.isForgotten(id)
        && !tasks.failures().containsKey(id);
  }

  /** Whether the replica on this node, or its absence, may differ from the catalog's intention. */
  private boolean isUnsettled(int id) {
    CatalogState state = view.catalog();
    CatalogGroup row = state.group(id);
    Group group = view.local(id);
    if (opening.contains(id)) {
      // Thousands can wait for their turn. The end of the opening lists the group again.
      return false;
    } else if (tasks.isBusy(id)) {
      return true;
    } else if (row == null) {
      return state.isManaged(id) && groups.contains(id);
    } else if (group == null) {
      return wants(row) || groups.contains(id) || row.getFailedList().contains(view.self());
    }
    return id == Catalog.GROUP
        || !wants(row)
        || row.hasMove()
        || row.getFormerCount() > 0
        || group.view().membership().version() > row.getVersion()
        || group.life().view().needsMachines();
  }

  private void check(CatalogState state, int id, long now) {
    CatalogGroup row = state.group(id);
    Group group = view.local(id);
    boolean isFirstCheck = unchecked.remove(id);
    if (row != null && Members.addedBy(row.getMove()).contains(view.self())) {
      targetUntil.put(id, now + 2 * view.leaseNanos());
    }
    boolean isDeleted = state.isDeleted(id) && groups.contains(id);
    // Read after the deletion, since a recovery adds its group first.
    CatalogGroup recovery = isDeleted ? state.recoveryOf(id) : null;
    if (row != null && group == null && deleted.isForgotten(id)) {
      // The copy of the catalog is old. A new replica would lack the promise of the former one.
      tasks.settled(id);
      return;
    }
    if (recovery != null) {
      former.keep(id, recovery);
    } else if (isDeleted) {
      former.forget(id);
      unopenable.remove(id);
      tasks.run(
          id,
          "Removing the replica of the former group",
          () -> removal.delete(id, state.copiedFrom(id)));
    } else if (row != null
        && group != null
        && hasEnded(id)
        && group.versions().isTooOld()
        && isReplaced(row)) {
      // Until its machines reach the version, a replica learns its removal like any other.
      tasks.runIf(
          id,
          "Removing the replica that is too old",
          () -> confirm(group, row.getMembersList(), row.getVersion()),
          () -> removeTooOld(id));
    } else if (row != null && hasEnded(id) && isReplaced(row)) {
      tasks.run(id, "Setting the failed replica aside", () -> setAside(id));
    } else if (row != null && group == null && (wants(row) || groups.contains(id))) {
      tasks.run(
          id, "Opening the replica", () -> open(row, builder -> typeOf(row).configure(builder)));

    } else if (row != null
        && group != null
        && id != Catalog.GROUP
        && group.life().view().needsMachines()) {
      tasks.run(id, "Replacing the machines", () -> renew(row, group));
    } else if (row != null && group != null && !hasEnded(id) && isSurplus(row, group.view())) {
      Decision known = group.life().view().dispute().decision();
      tasks.runIf(
          id,
          "Removing the replica",
          () -> confirmSurplus(row, group),
          () -> removal.removeFollower(id, known));
    } else if (row != null && group != null) {
      former.releaseIfSafe(row, group);
      mover.check(row, group, now);
    } else if (isFirstCheck && state.isManaged(id) && !groups.contains(id)) {
      tasks.run(id, "Cleaning up", () -> removal.cleanUp(id));
    } else if (row != null
        && row.getFailedList().contains(view.self())
        && !removal.keeps(id)
        && !unopenable.contains(id)) {
      tasks.run(id, "Offering this node to the group again", () -> reportFailure(id, false));
    }
    tasks.settled(id);
  }

  /** Machines that still execute the log, as after a start, may yet wait at one of its commands. */
  private CompletableFuture<Boolean> confirmSurplus(CatalogGroup row, Group group) {
    Membership known = group.view().membership();
    if (group.copies().own().upTo() < known.version()) {
      return CompletableFuture.completedFuture(false);
    }
    return known.version() > row.getVersion()
        ? confirm(group, Members.idsOf(known), known.version())
        : confirm(group, row.getMembersList(), row.getVersion());
  }

  /** Asks the members whether they can do without the replica of this node. Rule I6. */
  private CompletableFuture<Boolean> confirm(Group group, List<Integer> members, long version) {
    return group.copies().confirm(Remainder.Step.DELETE, List.of(view.self()), members, version);
  }

  /** Whether this node has a replica of a group that has ended, or that it could not open. */
  private boolean hasEnded(int id) {
    return id != Catalog.GROUP
        && (view.replica(view.self(), id).hasEnded()
            || (unopenable.contains(id) && groups.contains(id)));
  }

  /** Whether the members have chosen a value after the change that has removed this node. */
  private boolean isReplaced(CatalogGroup row) {
    return !wants(row)
        && row.getMembersList().stream()
            .map(node -> view.replica(node, row.getId()))
            .anyMatch(replica -> replica.votes() && replica.chosenUpTo() > row.getVersion());
  }

  /** An ended replica does not learn its membership, so only the newest catalog can tell it. */
  private CompletableFuture<Void> setAside(int id) {
    return reportFailure(id, true)
        .thenCompose(current -> {
          CatalogGroup row = view.catalog().group(id);
          if (row == null || !isReplaced(row)) {
            return CompletableFuture.completedFuture(null);
          }
          failures.replaced(row);
          return removal
              .setAside(id, "it has failed on this node, and was replaced")
              .thenRun(() -> unopenable.remove(id));
        });
  }

  /**
   * Like {@link #setAside}, but the files show no fault, and would keep the group from returning.
   * Rule U6.
   */
  private CompletableFuture<Void> removeTooOld(int id) {
    return catalog
        .catchUp()
        .thenCompose(current -> {
          CatalogGroup row = view.catalog().group(id);
          return row != null && isReplaced(row)
              ? removal.delete(id, null)
              : CompletableFuture.completedFuture(null);
        });
  }

  private CompletableFuture<Void> reportFailure(int id, boolean hasFailed) {
    return catalog.run(
        CatalogCommand.newBuilder()
            .setReplica(
                ReplicaFailure.newBuilder()
                    .setGroup(id)
                    .setNode(view.self())
                    .setHasFailed(hasFailed)));
  }

  /** Whether a replica is being opened. Thread: any. */
  public boolean isOpening(int id) {
    return opening.contains(id);
  }

  private boolean isCopiedHere(CatalogGroup row) {
    return row.hasRecoveredFrom() && row.getFoundersList().contains(view.self());
  }

  private boolean isSurplus(CatalogGroup row, GroupView replica) {
    int self = view.self();
    return row.getId() != Catalog.GROUP
        && !wants(row)
        && !targetUntil.containsKey(row.getId())
        && !replica.membership().contains(self)
        && !replica.needs(self);
  }

  private GroupType typeOf(CatalogGroup row) throws IOException {
    GroupType type =
        options.witness()
            ? group -> WitnessGroup.configure(group, view.resources())
            : view.options().groupTypes().get(row.getType());
    if (type == null) {
      throw new IOException(
          "this node lacks the type \""
              + row.getType()
              + "\". Add it to "
              + OptionNames.of("ManagedOptions.groupTypes"));
    }
    return type;
  }

  /** Opens a replica. Each one gets the founding membership, also if it joins later. */
  public CompletableFuture<Void> open(CatalogGroup row, GroupType type) {
    List<Member> founders = row.getFoundersList().stream().map(this::member).toList();
    int id = row.getId();
    opening.add(id);
    CompletableFuture<Void> opened =
        isCopiedHere(row)
            ? groups
                .copy(
                    row.getRecoveredFrom(),
                    row.getId(),
                    Membership.founding(founders),
                    after -> votes.fetch(row.getRecoveredFrom(), after))
                .thenCompose(copied -> former.reportCopy(row))
                .thenCompose(reported -> open(row, type, founders))
            : open(row, type, founders);
    return opened.whenComplete((nothing, failure) -> {
      var _ = failure == null ? unopenable.remove(id) : unopenable.add(id);
      failures.opened(row, failure);
      versions.opened(row);
      opening.remove(id);
      unsettled.changed(id);
    });
  }

  private CompletableFuture<Void> open(CatalogGroup row, GroupType type, List<Member> founders) {
    return groups.openManaged(
        row.getId(),
        () -> {
          if (removal.keeps(row.getId())) {
            throw new IOException(
                "an earlier replica is set aside on this node. Delete its directory");
          }
          return configure(row, type, founders);
        },
        () -> removal.tellTypes(row.getId()),
        row.hasRecoveredFrom());
  }

  /** Gives a waiting or rebuilding replica new machines. Rules H4, K2. */
  private CompletableFuture<Void> renew(CatalogGroup row, Group group) {
    List<Member> founders = row.getFoundersList().stream().map(this::member).toList();
    boolean keepsFiles = group.life().view().keepsFiles();
    return group.createMachines(
        keepsFiles,
        () -> {
          if (!keepsFiles) {
            removal.tellTypes(row.getId());
          }
          return configure(row, typeOf(row), founders);
        });
  }

  /** Thread: the loop that opens the group. */
  private GroupOptions configure(CatalogGroup row, GroupType type, List<Member> founders)
      throws Exception {
    int id = row.getId();
    GroupOptions.Builder builder = GroupOptions.builder(id).name(row.getName());
    if (mayReplaceGroup()) {
      // The given row lacks the report of a recovery's copy.
      CatalogGroup newest = Objects.requireNonNullElse(view.catalog().group(id), row);
      builder.inheritedUpTo(Lineage.inheritedUpTo(newest));
    }
    try {
      callType(type, builder);
      listen.accept(builder);
      GroupOptions group =
          builder
              .foundingMembers(founders)
              .useMaster(true)
              .forwardToMaster(true)
              .fastFailover(true)
              .beginsFromState(row.hasFirstState())
              .build();
      options.checkFits(group);
      failures.configured(row, true);
      return group;
    } catch (Exception | Error failed) {
      failures.configured(row, false);
      MachineLife.discard(id, builder.machines(), view.labels());
      throw failed;
    }
  }

  /**
   * On one computer, a running node of a former cluster prevents a founding. A client does not. A
   * restore skips ids, and so counts like a deletion. Rule Y7.
   */
  private boolean mayReplaceGroup() {
    return view.catalog().removals() > 0
        || view.options().maxClients() > 0
        || !isOnOneComputer.get();
  }

  /** Quotes the message of an exception, because reports name the root cause of a failure. */
  private static void callType(GroupType type, GroupOptions.Builder builder) throws IOException {
    try {
      type.configure(builder);
    } catch (Exception failed) {
      IOException quoted = new IOException(ExceptionText.quote(Throwables.getRootCause(failed)));
      quoted.addSuppressed(failed);
      throw quoted;
    }
  }

  private Member member(int id) {
    CatalogNode node = view.catalog().node(id);
    if (id == view.self()) {
      return options.self();
    }
    // A founder of a converted group may have left before the catalog was founded.
    return node == null ? new Member(id, "removed.invalid", 1) : Members.read(node.getMember());
  }
}
