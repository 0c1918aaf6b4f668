package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Contact;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The replicas of one group at one moment, as one node sees them. Readiness, stops, moves and the
 * health ask this record, and have no formulas of their own. Rule I7.
 *
 * @param others the replicas that are no members: the targets of a move, and a follower on this
 *     node
 */
public record GroupFacts(List<ReplicaFacts> members, List<ReplicaFacts> others) {

  /** Returns the replica on a node, which must be among the members or the others. */
  public ReplicaFacts on(int node) {
    return Stream.concat(members.stream(), others.stream())
        .filter(each -> each.node() == node)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the ids of the members that match. */
  public List<Integer> nodes(Predicate<ReplicaFacts> matches) {
    return members.stream().filter(matches).map(ReplicaFacts::node).toList();
  }

  /** Returns whether any member matches. */
  public boolean has(Predicate<ReplicaFacts> matches) {
    return members.stream().anyMatch(matches);
  }

  /** Returns whether the members that match are a majority. */
  public boolean most(Predicate<ReplicaFacts> matches) {
    return Majority.isReached(nodes(matches).size(), members.size());
  }

  public boolean hasMajority() {
    return most(ReplicaFacts::votes);
  }

  public List<Copy> copies() {
    return members.stream().map(ReplicaFacts::copy).toList();
  }

  /** Returns the highest instance that a member has reported. */
  public long chosenUpTo() {
    return members.stream().mapToLong(ReplicaFacts::chosenUpTo).max().orElse(0);
  }

  /**
   * Returns whether the stopped replica on a node shares its fault with the group: most full
   * members have stopped, and none executes.
   */
  public boolean isBroken(int node) {
    ReplicaFacts own = on(node);
    if (has(each -> each.node() != node && each.executes())) {
      return false;
    } else if (own.isWitness() || !members.contains(own)) {
      return isBlocked(node);
    }
    // Any other fault is known to be one of this replica, so members that are down may work.
    boolean mayBeCommand =
        own.isOpen() && own.copy().mayBeRight() && own.condition() != StateCondition.IN_DISPUTE;
    int stopped = nodes(each -> each.node() == node || each.hasStopped()).size();
    return Majority.isReached(stopped, fullMembers(mayBeCommand));
  }

  /** Returns whether stopped replicas on other nodes leave no majority, or only witnesses. */
  public boolean isBlocked(int node) {
    int stopped = nodes(each -> each.node() != node && each.hasStopped()).size();
    return stopped > 0
        && (Majority.isLostWithout(stopped, members.size()) || stopped == fullMembers(true));
  }

  /** Counts the full members, on request without those for which witnesses stand in. Rule K2. */
  private int fullMembers(boolean withoutSilent) {
    boolean dropsSilent =
        withoutSilent
            && has(each -> each.isWitness() && each.isUp())
            && most(each -> each.contact() != Contact.DOWN);
    return nodes(each -> !each.isWitness() && !(dropsSilent && each.contact() == Contact.DOWN))
        .size();
  }

  /**
   * Returns what remains if a member stops. A vote counts only if it has caught up, and reaches the
   * member that reaches the most others.
   */
  public Remainder afterStop(int node, long needed, BiPredicate<Integer, Integer> isCut) {
    List<Integer> voters = nodes(each -> each.node() != node && each.backsStop(needed));
    List<Integer> connected =
        voters.stream()
            .map(master -> voters.stream().filter(each -> !isCut.test(master, each)).toList())
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of());
    return without(
        node, each -> new Copy(each.node(), connected.contains(each.node()), each.condition()));
  }

  private Remainder without(int node, UnaryOperator<Copy> counted) {
    Stream<Copy> remaining = copies().stream().filter(each -> each.node() != node);
    return new Remainder(List.of(on(node).copy()), remaining.map(counted).toList(), 0);
  }

  /** Returns what remains after a move whose targets have yet to copy the group. */
  public Remainder afterMove(List<Integer> removed, List<Integer> added) {
    return Remainder.ofPlan(copies(), removed, added.stream().map(id -> on(id).copy()).toList());
  }

  /**
   * Returns whether the stop of another member would cost the majority or the last working state,
   * only because the replica on a node does not vote or is not intact. Rule I8.
   */
  public boolean misses(int node) {
    ReplicaFacts own = on(node);
    if (!members.contains(own) || (own.votes() && (own.isWitness() || own.copy().isIntact()))) {
      return false;
    }
    // Machines that have stopped everywhere show no fault of this node, so only its vote counts.
    boolean needsState = !own.isWitness() && has(each -> each.copy().isIntact());
    Copy mended = new Copy(node, true, needsState ? StateCondition.INTACT : own.condition());
    return nodes(each -> each.node() != node && each.votes()).stream()
        .anyMatch(other -> isLoss(other, own.copy()) && !isLoss(other, mended));
  }

  private boolean isLoss(int stopped, Copy own) {
    return without(stopped, each -> each.node() == own.node() ? own : each)
        .obstacle(Remainder.Step.STOP)
        .filter(reason -> reason != Remainder.Reason.DISPUTE)
        .isPresent();
  }

  /** Returns whether the machines on a node lack values that were chosen while it was away. */
  public boolean hasMissedValues(int node, long appliedUpTo, int master) {
    return has(each ->
        each.node() != node
            && (each.presence() == Presence.UNREPORTED
                ? each.isUp() && each.node() == master
                : each.votes() && each.progress().catchUpTo() > appliedUpTo));
  }

  /** Returns whether a node could not vote within a lease, as far as a peer shows. */
  public boolean isLate(int node, int master) {
    // Heartbeats that wait behind values on a slow link tell old instances, but get no grant in
    // time. Those of the master may all still wait, and then another peer shows the delay.
    boolean hearsMaster = has(each -> each.node() == master && each.node() != node && each.isUp());
    long own = on(node).chosenUpTo();
    return members.stream()
        .filter(each -> each.node() != node && each.isUp() && each.presence() != Presence.STRANGER)
        .anyMatch(each ->
            (!each.progress().isTimely() && (each.node() == master || !hearsMaster))
                || (each.votes() && each.progress().overdueUpTo() > own));
  }
}
