package io.github.skywalker.paxos.group.life;

import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.services.PeerFacts;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Rare;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Skips a command that has thrown at its first execution on each full member. Rule K8.
 *
 * <p>It runs only on the origin of the command. A member knows its own executions since its start.
 * But a former process may have executed a value that its log lacks, and only the origin can tell
 * that each process is older than the command.
 *
 * <p>Thread: group loop.
 */
@NullMarked
final class AutomaticSkip {

  /** The time that a follower gets to reach the command, which saves it a rebuild. */
  private static final long FOLLOWER_NANOS = 250_000_000;

  /** The result of a survey. The last one that applies to any replica counts. */
  private enum Proof {
    COMPLETE,
    INCOMPLETE,
    IMPOSSIBLE
  }

  private final ReplicaParts parts;
  private final GroupContext context;
  private final FailedCommands calls;
  private final MachineFailure failure;
  private final int command;
  private final long proposedNanos;
  private final long since;

  /** Null before the first attempt. */
  private FailedCommands.@Nullable Skipping attempt;

  /**
   * Prepares the skip of the one command of a failure.
   *
   * @param proposedNanos a time before the value of the command, or an earlier one, existed
   */
  AutomaticSkip(
      ReplicaParts parts, FailedCommands calls, MachineFailure failure, long proposedNanos) {
    Invariant.check(failure.commands().size() == 1, "A skip begins without a single command");
    this.parts = parts;
    this.context = parts.context();
    this.calls = calls;
    this.failure = failure;
    this.command = failure.numbers().getFirst();
    this.proposedNanos = proposedNanos;
    this.since = context.clock().nanos();
  }

  /** Repeats its surveys until the command is skipped, or may have been acknowledged. */
  void run() {
    if (!stillWaits()) {
      return;
    }
    if (attempt != null && attempt.mayCount()) {
      parts.survey().pollLater(since, this::run);
    } else {
      parts.survey().ask(this::surveyed);
    }
  }

  private boolean stillWaits() {
    LifeView now = parts.life().view();
    MachineFailure present = now.failure();
    return now.isWaiting()
        && present != null
        && present.instance() == failure.instance()
        && present.numbers().equals(failure.numbers());
  }

  private void surveyed(Map<Integer, MachinesTold> answers) {
    Proof proof = proofIn(answers);
    if (proof == Proof.COMPLETE) {
      // The survey of the attempt counts, because it also ends the attempts of the machines.
      attempt = calls.skipIf(failure.instance(), command, it -> proofIn(it) == Proof.COMPLETE);
    }
    if (proof != Proof.IMPOSSIBLE) {
      parts.survey().pollLater(since, this::run);
    }
  }

  private Proof proofIn(Map<Integer, MachinesTold> others) {
    if (!stillWaits() || parts.life().view().isInDispute()) {
      return Proof.IMPOSSIBLE;
    }
    if (parts.view().membership().version() > failure.instance()) {
      return Proof.IMPOSSIBLE; // A former member may have acknowledged the command.
    }
    Map<Integer, MachinesTold> answers = new HashMap<>(others);
    answers.put(context.node(), parts.survey().describe().build());
    Proof silent =
        answers.keySet().containsAll(parts.roles().full()) ? Proof.COMPLETE : Proof.INCOMPLETE;
    return answers.entrySet().stream()
        .map(each -> proofOf(each.getKey(), each.getValue()))
        .reduce(silent, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  private Proof proofOf(int node, MachinesTold answer) {
    if (ReplicaSurvey.read(answer).hasExecuted(failure.instance())) {
      Rare.reached("K8: another replica has executed the command");
      return Proof.IMPOSSIBLE;
    }
    if (!parts.roles().isFull(node)) {
      boolean isComing =
          answer.getState() == MachinesTold.State.RUNNING
              && context.clock().nanos() - since < FOLLOWER_NANOS;
      return isComing ? Proof.INCOMPLETE : Proof.COMPLETE;
    } else if (answer.getFailedAt() != failure.instance()
        || answer.getCommandsList().stream().anyMatch(each -> each < command)) {
      return Proof.INCOMPLETE; // It may not have learned the skip of an earlier command yet.
    } else if (!answer.getCommandsList().equals(failure.numbers()) || !answer.hasFirstFailureOf()) {
      return Proof.IMPOSSIBLE;
    }
    PeerFacts peers = parts.services().peers().facts();
    if (peers.hasRunSince(node, answer.getFirstFailureOf(), proposedNanos)) {
      return Proof.COMPLETE;
    }
    Rare.reached("K8: a member has started after the proposal");
    return Proof.IMPOSSIBLE;
  }
}
