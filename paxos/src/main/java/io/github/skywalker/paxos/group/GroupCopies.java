package io.github.skywalker.paxos.group;

import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.Survey;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.MachinesTold;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Collects the votes and states of the replicas of a group for {@link Remainder}. Thread: any. */
public final class GroupCopies {
  private final int self;
  private final ReplicaParts parts;

  GroupCopies(ReplicaParts parts) {
    this.self = parts.context().node();
    this.parts = parts;
  }

  /** Returns the replica of this node. */
  public Copy own() {
    long applied = parts.applier().appliedUpTo(); // Counts only if the state is intact afterwards.
    LifeView life = parts.life().view();
    StateCondition condition = parts.isWitness() ? StateCondition.NONE : Copy.conditionOf(life);
    if (condition == StateCondition.INTACT && parts.status().hangs()) {
      condition = StateCondition.HANGS;
    }
    GroupView view = parts.view();
    MachineFailure failure = life.failure();
    return new Copy(
        self,
        view.participation() == Participation.VOTES,
        condition,
        condition == StateCondition.INTACT ? applied : view.chosenUpTo(),
        failure == null ? 0 : failure.instance());
  }

  private Copy heard(int node) {
    return node == self ? own() : parts.factsOf(node).copy();
  }

  /** Returns whether the machines of a replica hang, as far as its node has reported. */
  boolean hangs(int node) {
    return heard(node).condition() == StateCondition.HANGS;
  }

  /** Returns the most advanced other member that votes and executes; 0 if there is none. */
  int workingMember() {
    return parts.roles().fullExcept(self).stream()
        .map(parts::factsOf)
        .filter(ReplicaFacts::canLead)
        .max(Comparator.comparingLong(ReplicaFacts::chosenUpTo))
        .map(ReplicaFacts::node)
        .orElse(0);
  }

  /**
   * Returns a check that explains why an operator must not make a change. A remaining member needs
   * the values that are chosen now.
   */
  Supplier<Optional<String>> checkOf(long version, List<MembershipChange> changes) {
    long needed = parts.view().chosenUpTo();
    return () -> whyNotChanged(version, changes, needed);
  }

  /** An invalid change is left to the leader, which refuses it. */
  private Optional<String> whyNotChanged(
      long version, List<MembershipChange> changes, long needed) {
    Membership now = parts.view().membership();
    return BuiltInState.apply(now, now.version() + 1, changes)
        .filter(next -> now.version() == version)
        .flatMap(next -> whyNotRemoved(Members.idsOf(now), next, needed));
  }

  /** Returns why an operator must not delete this replica, if it is no member. */
  public Optional<String> whyNotDeleted() {
    Membership now = parts.view().membership();
    return whyNotRemoved(List.of(self), now, now.version());
  }

  private Optional<String> whyNotRemoved(List<Integer> holders, Membership next, long needed) {
    List<Integer> leaving = holders.stream().filter(node -> !next.contains(node)).toList();
    Remainder remainder = remainder(leaving, Members.idsOf(next), needed, this::heard);
    return remainder
        .obstacle(Remainder.Step.REMOVE)
        .map(reason -> remainder.explain(reason, parts.context().labels()));
  }

  /**
   * Asks the other replicas now whether a step may be made. Rule I6.
   *
   * @return false if the remaining replicas only have to catch up, or to compare their states. For
   *     any other obstacle, the future fails with a {@link NodeException} that explains it.
   */
  public CompletableFuture<Boolean> confirm(
      Remainder.Step step, List<Integer> leaving, List<Integer> remaining, long needed) {
    CompletableFuture<Function<Integer, Copy>> copies = new CompletableFuture<>();
    List<Integer> all = Stream.concat(leaving.stream(), remaining.stream()).toList();
    Supplier<List<Integer>> asked = () -> all.stream().filter(this::canAnswer).toList();
    Consumer<SortedMap<Integer, MachinesTold>> done =
        answers -> {
          Survey survey = ReplicaSurvey.read(answers);
          Waiters own = parts.life().view().dispute().waiters();
          copies.complete(node -> survey.counted(told(node, survey), leaving.contains(node), own));
        };
    // The callback is added first, so that no difference is found between the two checks.
    CompletableFuture<Boolean> isSafe =
        copies.thenApply(known -> {
          Remainder remainder = remainder(leaving, remaining, needed, known);
          return decide(step, remainder) && isCompared(step, remainder, remaining);
        });
    parts.context().loop().execute(() -> parts.survey().ask(asked, done));
    return isSafe;
  }

  /** The state that leaves may be the only right one. Rule I10. Thread: group loop. */
  private boolean isCompared(Remainder.Step step, Remainder remainder, List<Integer> remaining) {
    boolean givesUpState =
        (step == Remainder.Step.MOVE || step == Remainder.Step.SHRINK)
            && remainder.leaving().stream().anyMatch(Copy::isIntact);
    return !givesUpState || parts.comparisons().allowsMove(remaining);
  }

  private boolean canAnswer(int node) {
    Copy copy = heard(node);
    return node != self && (copy.isIntact() || copy.isImpaired());
  }

  /**
   * Only a heartbeat shows a hang, a silent waiter, or that a machine has thrown because of proven
   * damage.
   */
  private Copy told(int node, Survey survey) {
    Copy heard = heard(node);
    Survey.Answer answer = survey.answers().get(node);
    if (answer == null) {
      return canAnswer(node) ? new Copy(node, heard.votes(), StateCondition.UNKNOWN) : heard;
    }
    Copy told = Copy.of(node, heard.votes(), answer);
    boolean isWorse =
        told.isIntact()
            ? heard.condition() == StateCondition.HANGS || heard.condition().isInDispute()
            : told.condition() == StateCondition.WAITING && heard.condition().isOutdated();
    return isWorse ? heard : told;
  }

  private static Remainder remainder(
      List<Integer> leaving, List<Integer> remaining, long needed, Function<Integer, Copy> copies) {
    return new Remainder(
        leaving.stream().map(copies).toList(), remaining.stream().map(copies).toList(), needed);
  }

  private boolean decide(Remainder.Step step, Remainder remainder) {
    Optional<Remainder.Reason> obstacle = remainder.obstacle(step);
    if (obstacle.isPresent() && obstacle.get() != Remainder.Reason.BEHIND) {
      throw new NodeException(
          Status.UNAVAILABLE, remainder.explain(obstacle.get(), parts.context().labels()));
    }
    return obstacle.isEmpty();
  }
}
