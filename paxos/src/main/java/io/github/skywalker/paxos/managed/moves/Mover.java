package io.github.skywalker.paxos.managed.moves;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.util.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the moves of the groups that this node leads, and reports their memberships to the
 * catalog. A member leaves only after its successor has caught up. Rules G1, G2, G26, W7.
 *
 * <p>Thread: management loop.
 */
public final class Mover {
  /** The progress of the target of a move. All members watch it, since the master may change. */
  private static final class Goal {
    final CatalogMove move;

    /** An instance that was chosen at {@link #setAt}. */
    long instance;

    long setAt;

    /** When the last goal was set that the target has reached; null before the first one. */
    volatile @Nullable Long reachedOneOf;

    /** The last instance that the machines of this node had executed when it first saw the move. */
    final long executed;

    /** Whether the target has answered that its machines have come as far. */
    boolean isExecuted;

    Goal(CatalogMove move, long instance, long executed, long now) {
      this.move = move;
      this.executed = executed;
      this.instance = instance;
      this.setAt = now;
    }

    /** Whether the target has all values that were chosen at a time. Thread: any. */
    boolean isReachedFor(long time) {
      Long reached = reachedOneOf;
      return reached != null && reached - time >= 0;
    }
  }

  private final ClusterView view;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final Map<Integer, Goal> goals = new HashMap<>();

  /** Since when this node knows a newer membership of a group than the catalog. */
  private final Map<Integer, Long> unreportedSince = new HashMap<>();

  public Mover(ClusterView view, Tasks tasks, CatalogAccess catalog) {
    this.view = view;
    this.tasks = tasks;
    this.catalog = catalog;
  }

  /** Forgets the groups that have left this node, or have no work. */
  public void retain(Set<Integer> own, Set<Integer> unsettled) {
    goals.keySet().removeIf(group -> !own.contains(group) || !unsettled.contains(group));
    unreportedSince.keySet().removeIf(id -> view.local(id) == null || !unsettled.contains(id));
  }

  /** Makes the next step in a group. */
  public void check(CatalogGroup row, Group group, long now) {
    GroupView replica = group.view();
    Membership membership = replica.membership();
    if (mustReport(row, replica, now)) {
      CatalogGroup.Builder report =
          CatalogGroup.newBuilder()
              .setId(row.getId())
              .setVersion(membership.version())
              .addAllMembers(Members.idsOf(membership));
      tasks.run(
          row.getId(),
          "Reporting the members to the catalog",
          () -> catalog.submit(CatalogCommand.newBuilder().setReport(report)));
    } else if (row.hasMove()
        && membership.version() == row.getVersion()
        && isReady(row, group, now)
        && replica.leads()
        && view.allows(row, row.getMove())
        && !awaitsInheritance(row.getMove())
        && hasMasterEntry(row.getMove(), replica)) {
      Goal goal = goals.get(row.getId());
      if (goal != null && needsSurvey(goal, row)) {
        survey(goal, group);
      } else {
        change(row, group, membership);
      }
    }
  }

  /** Follows the progress of a target while a step of its group runs. */
  public void watch(int id, long now) {
    CatalogGroup row = goals.containsKey(id) ? view.catalog().group(id) : null;
    Group group = row == null ? null : view.local(id);
    if (row != null && group != null) {
      var _ = isReady(row, group, now);
    }
  }

  /** Whether the target still fetches the disputed state of a closing node with time. Rule H15. */
  private boolean awaitsInheritance(CatalogMove move) {
    CatalogNode from = view.catalog().node(move.getFrom());
    return from != null
        && from.getDeparture() == CatalogNode.Departure.LEAVING
        && view.replica(move.getFrom(), move.getGroup()).copy().condition()
            == StateCondition.IN_DISPUTE
        && view.replica(move.getTo(), move.getGroup()).copy().condition().isOutdated();
  }

  /**
   * Whether the new members have all values of earlier masters. A goal can lack some: after a
   * restart, no replica may know them to be chosen until the next master has recovered them.
   */
  private boolean hasMasterEntry(CatalogMove move, GroupView leader) {
    return learnedByTargets(move) >= leader.master().map(Master::version).orElse(0L);
  }

  private Stream<ReplicaFacts> targets(CatalogMove move) {
    return Members.addedBy(move).stream().map(node -> view.replica(node, move.getGroup()));
  }

  private long learnedByTargets(CatalogMove move) {
    return targets(move).mapToLong(ReplicaFacts::chosenUpTo).min().orElse(Long.MAX_VALUE);
  }

  private boolean needsSurvey(Goal goal, CatalogGroup row) {
    CatalogMove move = row.getMove();
    return goal.move.equals(move)
        && !goal.isExecuted
        && move.getGroup() != Catalog.GROUP
        && !view.isWitness(move.getTo())
        && !view.drainsItself(move.getFrom()) // Its disk is about to end. Rule G26.
        && (view.isUp(move.getFrom()) || !view.isEphemeral(move.getFrom()))
        && view.facts(row).has(ReplicaFacts::hasState); // Otherwise only Rule I6 judges the target.
  }

  /** Asks the target for its machines: it learns and votes even if they fail. Rule G2. */
  private void survey(Goal goal, Group group) {
    tasks.poll(
        group.id(),
        "Asking the new member for its progress",
        () -> group.survey().keepsUp(goal.move.getTo(), goal.executed),
        () -> goal.isExecuted = true);
  }

  /**
   * Whether this node reports a newer membership. The leader does that at once, and any other
   * replica after a lease: a group can lack a leader until the catalog makes a new member open it.
   */
  private boolean mustReport(CatalogGroup row, GroupView replica, long now) {
    if (replica.membership().version() <= row.getVersion()) {
      unreportedSince.remove(row.getId());
      return false;
    }
    return replica.leads()
        || now - unreportedSince.computeIfAbsent(row.getId(), id -> now) >= view.leaseNanos();
  }

  /** Whether the new member has all values that were chosen a lease ago. */
  private boolean isReady(CatalogGroup row, Group group, long now) {
    CatalogMove move = row.getMove();
    if (move.getTo() == 0) {
      return true;
    }
    int leader = view.leader(row);
    if (leader == 0) {
      return false;
    }
    // This replica may lag now, and lead when the goal is reached.
    long chosen =
        Math.max(group.view().chosenUpTo(), view.replica(leader, row.getId()).chosenUpTo());
    Goal goal = goals.get(move.getGroup());
    if (goal == null || !goal.move.equals(move)) {
      goal = new Goal(move, chosen, group.applier().appliedUpTo(), now);
      goals.put(move.getGroup(), goal);
    }
    boolean vote = targets(move).allMatch(ReplicaFacts::votes);
    long learned = learnedByTargets(move);
    if (vote && learned >= goal.instance) {
      goal.reachedOneOf = learned >= chosen ? now : goal.setAt;
      goal.instance = chosen;
      goal.setAt = now;
    }
    return vote && goal.isReachedFor(now - view.leaseNanos());
  }

  private void change(CatalogGroup row, Group group, Membership membership) {
    CatalogMove move = row.getMove();
    boolean leaves = move.getFrom() == view.self() || move.getSecond() == view.self();
    if (leaves && membership.members().size() > 1 && !isOnlyCandidate(view.facts(row))) {
      // A hand-over is faster than the election after the removal of a master.
      tasks.run(
          group.id(),
          "Handing over the mastership",
          () -> call(done -> group.transferMaster(successor(move, membership), done)));
      return;
    }
    List<MembershipChange> steps = new ArrayList<>(List.of(step(move.getFrom(), move.getTo())));
    if (move.getSecond() != 0) {
      steps.add(move.getTo() == 0 ? step(move.getSecond(), 0) : step(0, move.getSecond()));
    }
    Invariant.check(
        move.getVersion() == membership.version(),
        "A move was planned for the membership %d, and changes the membership %d",
        move.getVersion(),
        membership.version());
    // Rule M4 asks for a lag of one window at most, which a follower of a busy group rarely has.
    boolean force = move.getTo() != 0;
    Goal goal = goals.get(move.getGroup());
    Invariant.check(
        !force || (goal != null && goal.move.equals(move) && goal.reachedOneOf != null),
        "A move adds a member that has not caught up");
    tasks.runIf(
        group.id(),
        "Changing the members",
        () ->
            confirm(move, group, membership) // This can take long, and the target can fall behind.
                .thenApply(isSafe -> isSafe && (!force || isStillReached(goal))),
        () -> call(done -> group.changeMembership(move.getVersion(), steps, force, done)));
  }

  /** Thread: any. */
  private boolean isStillReached(@Nullable Goal goal) {
    return goal != null && goal.isReachedFor(view.now() - view.leaseNanos());
  }

  /** Heartbeats may be old. A former member of the catalog keeps its replica. Rule I6. */
  private CompletableFuture<Boolean> confirm(CatalogMove move, Group group, Membership membership) {
    List<Integer> leaving = Members.removedBy(move);
    if (leaving.isEmpty() || group.id() == Catalog.GROUP) {
      return CompletableFuture.completedFuture(true);
    }
    List<Integer> remaining = new ArrayList<>(Members.idsOf(membership));
    remaining.removeAll(leaving);
    remaining.addAll(Members.addedBy(move));
    Invariant.check(!remaining.isEmpty(), "A move removes all members of a group");
    return group
        .copies()
        .confirm(view.stepOf(move), leaving, remaining, membership.version())
        .thenApply(isSafe -> isSafe && isStillWanted(move));
  }

  /** Thread: any. */
  private boolean isStillWanted(CatalogMove move) {
    CatalogGroup row = view.catalog().group(move.getGroup());
    return row != null && row.getMove().equals(move) && view.allows(row, move);
  }

  /**
   * Whether no other member would stay master. One that waits hands back to a member that executes
   * (Rule H1), and a witness never leads.
   */
  private boolean isOnlyCandidate(GroupFacts group) {
    Predicate<ReplicaFacts> isOther = each -> each.node() != view.self() && !each.isWitness();
    return view.drainsItself(view.self())
        ? !group.has(isOther.and(ReplicaFacts::works))
        : group.has(ReplicaFacts::isWitness) && !group.has(isOther.and(ReplicaFacts::votes));
  }

  /** Returns 0 if any other member will do. */
  private int successor(CatalogMove move, Membership membership) {
    return Members.idsOf(membership).stream()
        .filter(node -> move.getSecond() != 0 && node != move.getFrom() && node != move.getSecond())
        .filter(node -> !view.isWitness(node) && view.replica(node, move.getGroup()).votes())
        .findFirst()
        .orElse(0);
  }

  private MembershipChange step(int from, int to) {
    CatalogNode target = view.catalog().node(to);
    if (target == null) {
      return new MembershipChange.Remove(from);
    }
    Member member = Members.read(target.getMember());
    return from == 0
        ? new MembershipChange.Add(member)
        : new MembershipChange.Replace(from, member);
  }

  private static CompletableFuture<Void> call(Consumer<ProposeCallback> request) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    request.accept((ProposeCallback & LibraryCallback) result::complete);
    return result.thenAccept(done -> {
      if (done.status() != Status.OK) {
        throw new NodeException(done.status(), done.detail());
      }
    });
  }
}
