package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The membership changes that wait to be proposed: those of this node's users and, at a prepared
 * node, those of other nodes.
 *
 * <p>A refusal says that a change never takes effect, so it has to be true of every copy of the
 * request: Rule M5. An earlier ballot may have left the change accepted by a minority, at one
 * instance. So a ballot chooses a value of its own at that instance before it refuses any change.
 */
final class PendingChanges {

  /**
   * The most changes of other nodes that wait here. Further ones are dropped, and their nodes send
   * them again.
   */
  private static final int MAX_REMOTE = 64;

  /** The most refusals that one ballot remembers. Then the ballot ends: see {@link #isFull}. */
  static final int MAX_REFUSED = 10_000;

  private static final class Own {
    final ProposeCallback caller;
    final Value value;
    final boolean force;
    final long deadline;
    boolean sent;

    /**
     * The highest ballot that was asked. It may have proposed the change, so a refusal by a lower
     * ballot does not count.
     */
    Ballot asked = Ballot.ZERO;

    Own(Event.ChangeMembership asked) {
      this.caller = asked.caller();
      this.value = asked.value();
      this.force = asked.force();
      this.deadline = asked.deadlineNanos();
    }
  }

  private record Remote(int node, long id, Value value, boolean force) {}

  private record Id(int node, long number) {}

  private final int self;
  private final BuiltInState state;
  private final IntPredicate isWitness;
  private final StepOutput out;
  private final RetryTimer retry;
  private final Map<Long, Own> own = new TreeMap<>();
  private final List<Remote> remote = new ArrayList<>();
  private final Map<Id, Message.ChangeRefused> refused = new HashMap<>();
  private Ballot ballot = Ballot.ZERO;

  PendingChanges(ReplicaState replica) {
    this.isWitness = replica.grants()::isWitness;
    this.self = replica.self();
    this.state = replica.builtIn();
    this.out = replica.out();
    this.retry =
        new RetryTimer(
            replica.retryNanos(),
            out,
            () -> own.values().stream().mapToInt(each -> each.asked.node()));
  }

  void change(Event.ChangeMembership asked) {
    Value.Change change = asked.value().change();
    own.put(change.number(), new Own(asked));
    if (change.expected() < state.membership().version()) {
      conflict(change.number());
    }
  }

  /** This node is prepared in a ballot, and takes changes of other nodes. */
  void begin(Ballot itsBallot) {
    ballot = itsBallot;
    remote.clear();
    refused.clear();
  }

  /** The ballot has ended. The changes of this node's users go to the next leader. */
  void end() {
    begin(Ballot.ZERO);
    reroute();
  }

  /**
   * Another node asks this one to propose its change. A request that was made for an earlier epoch
   * is dropped: its node learns the outcome when it executes the change that ended that epoch.
   */
  void asked(int from, Message.Change asked) {
    if (ballot.isZero()
        || !asked.ballot().equals(ballot)
        || asked.value().kind() != Value.Kind.CHANGE
        || asked.value().change().expected() < state.membership().version()) {
      return;
    }
    Message.ChangeRefused refusal = refused.get(new Id(from, asked.id()));
    if (refusal != null) {
      out.send(from, refusal); // The first refusal may be lost.
      return;
    }
    if (remote.size() >= MAX_REMOTE || refused.size() >= MAX_REFUSED) {
      return;
    }
    for (Remote each : remote) {
      if (each.node == from && each.id == asked.id()) {
        return;
      }
    }
    remote.add(new Remote(from, asked.id(), asked.value(), asked.force()));
  }

  /**
   * The leader refuses a request of this node. The refusal is ignored if a higher ballot was asked
   * too.
   */
  void refused(Message.ChangeRefused refusal) {
    Own change = own.get(refusal.id());
    if (change != null && !change.asked.above(refusal.ballot())) {
      answer(refusal.id(), refusal.status(), 0, refusal.detail());
    }
  }

  /** Sends the waiting changes to the leader, if that is another node. */
  void pump(Ballot leading, long now) {
    if (leading.isZero() || leading.node() == self) {
      return;
    }
    for (Map.Entry<Long, Own> each : own.entrySet()) {
      Own change = each.getValue();
      if (!change.sent) {
        change.sent = true;
        change.asked = leading.above(change.asked) ? leading : change.asked;
        out.send(
            leading.node(), new Message.Change(leading, each.getKey(), change.value, change.force));
        retry.ensure(now);
      }
    }
  }

  /** Sends all changes again: there may be another leader, or the requests may be lost. */
  void reroute() {
    own.values().forEach(each -> each.sent = false);
  }

  /** Whether the ballot can remember no more refusals, and has to end. */
  boolean isFull() {
    return refused.size() >= MAX_REFUSED;
  }

  /** Whether this object knows nothing but the ballot. */
  boolean isUnused() {
    return !isWaiting() && refused.isEmpty();
  }

  boolean isWaiting() {
    return !own.isEmpty() || !remote.isEmpty();
  }

  /**
   * Returns the next change that a prepared node may propose, or null. Refuses the earlier changes
   * in the queue that must not be proposed.
   *
   * @param chosenAt the {@code chosenUpTo} of the nodes that vote, are connected and were heard
   *     from within the lease
   * @param caughtUpFrom a node whose {@code chosenUpTo} is at least this has caught up
   */
  @Nullable Value next(Map<Integer, Long> chosenAt, long caughtUpFrom) {
    for (Map.Entry<Long, Own> each : List.copyOf(own.entrySet())) {
      Own change = each.getValue();
      Refusal refusal = refusal(change.value, change.force, chosenAt, caughtUpFrom);
      if (refusal == null) {
        return change.value;
      }
      if (!change.asked.above(ballot)) {
        answer(each.getKey(), refusal.status, 0, refusal.detail);
      }
    }
    while (!remote.isEmpty()) {
      Remote first = remote.remove(0);
      Refusal refusal = refusal(first.value, first.force, chosenAt, caughtUpFrom);
      if (refusal == null) {
        return first.value;
      }
      Message.ChangeRefused answer =
          new Message.ChangeRefused(ballot, first.id, refusal.status, refusal.detail);
      refused.put(new Id(first.node, first.id), answer);
      out.send(first.node, answer);
    }
    return null;
  }

  private record Refusal(Status status, String detail) {}

  private @Nullable Refusal refusal(
      Value value, boolean force, Map<Integer, Long> chosenAt, long caughtUpFrom) {
    Value.Change change = value.change();
    Membership now = state.membership();
    // A change that is proposed twice must take effect only once. Rule M1.
    if (change.expected() != now.version()) {
      String made = "the change was made for membership version " + change.expected();
      return new Refusal(Status.CONFLICT, made + ", and the version is " + now.version());
    }
    Membership next = BuiltInState.apply(now, now.version() + 1, change.steps()).orElse(null);
    if (next == null) {
      return new Refusal(
          Status.CONFLICT,
          "the change adds a node that is a member, removes one that is not, or leaves no member;"
              + " the members are "
              + now.members());
    }
    List<Integer> full = MemberRoles.of(next, isWitness).full();
    if (full.isEmpty()) { // Only a full member can lead. Rule W2.
      return new Refusal(Status.CONFLICT, "the change leaves only witnesses, which cannot lead");
    }
    List<Member> behind =
        next.members().stream()
            .filter(each -> each.nodeId() != self)
            .filter(each -> chosenAt.getOrDefault(each.nodeId(), Long.MIN_VALUE) < caughtUpFrom)
            .toList();
    // The group could choose nothing after the change. Rule M4.
    if (!force && next.members().size() - behind.size() < next.majority()) {
      return new Refusal(
          Status.NOT_CAUGHT_UP,
          "no majority of the new members has caught up; these lag, do not answer or do not vote: "
              + behind);
    }
    if (!force && behind.stream().map(Member::nodeId).toList().containsAll(full)) {
      return new Refusal(
          Status.NOT_CAUGHT_UP,
          "of the new members, only witnesses have caught up; these have not: " + behind);
    }
    return null;
  }

  /** A change was executed. Answers the requests that were made for an earlier epoch. Rule M1. */
  void executed(long instance, Value.Change executed, boolean tookEffect) {
    for (Map.Entry<Long, Own> each : List.copyOf(own.entrySet())) {
      Value.Change change = each.getValue().value.change();
      // Compares more than the number, because another process may have used this node's boot
      // count: Rule V5.
      boolean mine = executed.equals(change);
      if (mine && tookEffect) {
        answer(each.getKey(), Status.OK, instance, "");
      } else if (mine || change.expected() < state.membership().version()) {
        conflict(each.getKey());
      }
    }
  }

  /** Called when a checkpoint was loaded. A checkpoint does not show which changes took effect. */
  void covered() {
    long version = state.membership().version();
    String unknown = "a checkpoint with membership version " + version + " was loaded";
    timeOut(
        each -> each.value.change().expected() < version,
        unknown + ", which does not say whether the change took effect");
  }

  private void timeOut(Predicate<Own> isLate, String detail) {
    for (Map.Entry<Long, Own> each : List.copyOf(own.entrySet())) {
      if (isLate.test(each.getValue())) {
        answer(each.getKey(), Status.TIMEOUT, 0, detail);
      }
    }
  }

  private void conflict(long id) {
    String version = "the membership version is " + state.membership().version();
    answer(id, Status.CONFLICT, 0, "another change took effect first; " + version);
  }

  private void answer(long id, Status status, long instance, String detail) {
    Own change = own.remove(id);
    if (change != null) {
      out.report(new Outcome.Answered(change.caller, status, instance, detail));
    }
  }

  long deadline() {
    long next = retry.at();
    if (own.isEmpty()) {
      return next; // Saves an iterator in each step.
    }
    for (Own each : own.values()) {
      next = next == Times.NEVER || each.deadline - next < 0 ? each.deadline : next;
    }
    return next;
  }

  void due(long now) {
    timeOut(
        each -> each.deadline - now <= 0,
        "not executed before its deadline; it may still be executed");
    if (retry.due(now)) {
      Map<Integer, Boolean> repeats = new HashMap<>();
      own.values()
          .forEach(
              each -> each.sent &= !repeats.computeIfAbsent(each.asked.node(), retry::mayRepeat));
      if (own.isEmpty()) {
        retry.stop();
      }
    }
  }

  /** The group halts or stops on this node: answers all requests. */
  void stop(Status status, String detail) {
    own.keySet().stream().toList().forEach(id -> answer(id, status, 0, detail));
  }
}
