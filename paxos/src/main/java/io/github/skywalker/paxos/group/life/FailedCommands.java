package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.FailedCommand.Replica;
import io.github.skywalker.api.FailedCommand.State;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Survey;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of an operator for a group whose machine has failed: describes the command, and skips
 * it. Rules K2, K3.
 *
 * <p>Thread: any for the calls, which run on the group loop.
 */
public final class FailedCommands {
  /** A decision has no effect if another value is chosen first, such as a master entry. */
  private static final int ATTEMPTS = 5;

  private static final Logger log = LoggerFactory.getLogger(FailedCommands.class);

  private final GroupContext context;
  private final ReplicaParts parts;
  private final LifeLoop life;

  /** Null if the node keeps its data in memory. */
  private final @Nullable GroupCheckpoints kept;

  public FailedCommands(ReplicaParts parts, @Nullable GroupCheckpoints kept) {
    this.context = parts.context();
    this.parts = parts;
    this.life = parts.life();
    this.kept = kept;
  }

  /** See {@link io.github.skywalker.api.ClusterControl#failedCommand}. */
  public CompletableFuture<FailedCommand> describe() {
    MachineFailure failure = life.view().failure();
    if (failure == null) {
      return Completions.failed(Status.CONFLICT, noFailure());
    }
    return kept == null
        ? CompletableFuture.completedFuture(describe(failure, Map.of()))
        : surveyed(answers -> describe(failure, answers));
  }

  /** Reads the answers of a survey on the group loop, and passes the result to the callbacks. */
  private <T> CompletableFuture<T> surveyed(Function<Map<Integer, MachinesTold>, T> read) {
    CompletableFuture<Map<Integer, MachinesTold>> answers = new CompletableFuture<>();
    CompletableFuture<T> result =
        answers.thenApply(read).whenCompleteAsync((_, _) -> {}, context.callbacks());
    context.loop().execute(() -> parts.survey().ask(answers::complete));
    return result;
  }

  private String noFailure() {
    LifeView now = life.view();
    if (now.stopReason() != null) {
      return now.stopReason();
    }
    List<Integer> waiting = now.dispute().waiters().nodes(false);
    String advice =
        waiting.isEmpty()
            ? "If one has failed on another node, ask that node"
            : "Ask one of the nodes %s, whose replicas wait, with --node"
                .formatted(context.labels().ofNodes(waiting));
    return "no machine of group %s has failed on node %s. %s"
        .formatted(context.groupLabel(), context.nodeLabel(), advice);
  }

  private FailedCommand describe(MachineFailure failure, Map<Integer, MachinesTold> answers) {
    SortedMap<Integer, Replica> replicas = new TreeMap<>();
    for (int node : parts.roles().full()) {
      replicas.put(node, down(node, "it has not answered"));
    }
    answers.forEach((node, answer) -> replicas.put(node, replica(node, answer, failure)));
    int self = context.node();
    replicas.put(self, new Replica(self, State.FAILED, failure.numbers(), failure.problem()));
    return new FailedCommand(
        parts.id(),
        failure.instance(),
        failure.machine(),
        failure.problem(),
        failure.commands(),
        List.copyOf(replicas.values()));
  }

  /**
   * Whether a replica cannot reach the failed command before a skip. An overruled one needs a state
   * beyond it, a dispute withholds all checkpoints, and the survey has ended the attempts of one
   * that waits earlier. Rule K3.
   */
  private boolean awaitsSkip(MachinesTold answer, MachineFailure failure) {
    return switch (answer.getState()) {
      case RUNNING ->
          life.view().isInDispute()
              && Math.max(answer.getChosenUpTo(), answer.getAppliedUpTo()) < failure.instance();
      case OUTDATED -> DisputeCodec.read(answer.getDispute()).isOverruled();
      case FAILED -> answer.getFailedAt() < failure.instance();
      case HALTED, UNRECOGNIZED -> false;
    };
  }

  private Replica replica(int node, MachinesTold answer, MachineFailure failure) {
    String applied = "it has executed up to instance " + answer.getAppliedUpTo();
    if (ReplicaSurvey.read(answer).hasExecuted(failure.instance())) {
      return new Replica(node, State.EXECUTED, List.of(), applied);
    }
    if (answer.getFailedAt() == failure.instance()) {
      return new Replica(
          node, State.FAILED, List.copyOf(answer.getCommandsList()), answer.getDetail());
    }
    if (answer.getState() != MachinesTold.State.RUNNING) {
      boolean hasThrown = answer.getState() == MachinesTold.State.FAILED;
      String cause = hasThrown ? ExceptionText.quote(answer.getDetail()) : answer.getDetail();
      return down(node, "it has stopped: " + cause);
    }
    return awaitsSkip(answer, failure)
        ? down(node, applied + ", and gets no checkpoint during the dispute")
        : new Replica(node, State.BEHIND, List.of(), applied);
  }

  private static Replica down(int node, String detail) {
    return new Replica(node, State.DOWN, List.of(), detail);
  }

  /** See {@link io.github.skywalker.api.ClusterControl#skipCommand}. */
  public CompletableFuture<ControlResult> skip(long instance, int command, Set<Integer> down) {
    Skipping skipping = new Skipping(instance, command, Set.copyOf(down), null);
    context.loop().execute(skipping::attempt);
    return skipping.result;
  }

  /**
   * Makes one attempt of an automatic skip. Rule K8. Thread: group loop.
   *
   * @param proves decides from the answers of the survey whether the skip is proposed
   */
  Skipping skipIf(long instance, int command, Predicate<Map<Integer, MachinesTold>> proves) {
    Skipping skipping = new Skipping(instance, command, Set.of(), proves);
    skipping.attempt();
    return skipping;
  }

  /** One call of {@link #skip} or {@link #skipIf}. */
  final class Skipping extends OperatorCall {
    private final long instance;
    private final int command;
    private final Set<Integer> down;

    /** Null if an operator has called. */
    private final @Nullable Predicate<Map<Integer, MachinesTold>> proves;

    private int attempts;

    /** The instance of the proposed entry; 0 before the proposal. */
    private long proposedFor;

    private Skipping(
        long instance,
        int command,
        Set<Integer> down,
        @Nullable Predicate<Map<Integer, MachinesTold>> proves) {
      super(context.callbacks());
      this.proves = proves;
      this.instance = instance;
      this.command = command;
      this.down = down;
    }

    /** Whether this call can still lead to the skip. Its result may wait behind the machines. */
    boolean mayCount() {
      return !hasEnded() && (proposedFor == 0 || parts.view().chosenUpTo() < proposedFor);
    }

    private void attempt() {
      MachineFailure failure = life.view().failure();
      if (endIfSkipped()) {
        return;
      }
      if (failure == null) {
        conflict("%s", noFailure());
      } else if (failure.instance() != instance || !failure.numbers().contains(command)) {
        String commands =
            failure.commands().isEmpty()
                ? "a call without a command"
                : "the commands " + failure.numbers();
        conflict(
            "this is not the failed command: %s, in %s",
            failure.describe(context.labels()), commands);
      } else if (kept == null) {
        unavailable("a command can be skipped only by nodes with data directories");
      } else {
        long next = parts.view().chosenUpTo() + 1; // Before the survey: Rule K3.
        life.step(on -> on.skipPlanned(next));
        GroupCheckpoints files = kept;
        // The loop of checkpoints may be busy for as long as the state is large.
        Executor background = parts.services().resources().loops().background();
        background.execute(() -> storePlan(files, failure, next));
      }
    }

    /** The skip may count after this call has ended, and after a restart. Rule K5. */
    private void storePlan(GroupCheckpoints files, MachineFailure failure, long next) {
      try {
        if (!StoredLife.writePresent(files, life, () -> life.view().hasEnded())) {
          unavailable("the replica has ended: %s", String.valueOf(life.view().reason()));
          return;
        }
        context.loop().execute(() -> parts.survey().askBeforeSkip(it -> decide(failure, it, next)));
      } catch (IOException failed) {
        unavailable(
            "the planned skip cannot be stored: %s. Repeat the call on another node", failed);
      }
    }

    private void decide(MachineFailure failure, Map<Integer, MachinesTold> answers, long next) {
      if (endIfSkipped()
          || (proves == null && endIfRefused(describe(failure, answers).replicas()))) {
        return;
      }
      GroupView view = parts.view();
      if (proves != null && !proves.test(answers)) {
        conflict("the command has not thrown everywhere");
      } else if (view.haltReason() != null || !view.membership().contains(context.node())) {
        unavailable(
            "node %s does not vote in the group. Repeat the call on a member that does",
            context.nodeLabel());
      } else if (!isMajorityStuck(failure, answers)) {
        unavailable(
            "no majority of the members has failed at the command. Start more of them. If a"
                + " majority has executed it, deploy a machine that executes it too");
      } else if (view.chosenUpTo() >= next) {
        // The entry could no longer count, and would take the instance that another call needs.
        repeat("other values are chosen in the group");
      } else {
        propose(new Skip(instance, command, next), answers);
      }
    }

    private void propose(Skip skip, Map<Integer, MachinesTold> answers) {
      Invariant.check(
          skip.decidedAt() == parts.view().chosenUpTo() + 1 && skip.decidedAt() > instance,
          "K3: the skip of a command in instance %d is proposed for instance %d",
          instance,
          skip.decidedAt());
      Invariant.check(
          !ReplicaSurvey.read(answers).hasExecuted(instance),
          "K3: a command is skipped that a replica has executed");
      proposedFor = skip.decidedAt();
      ProposeCallback then = answer -> context.loop().execute(() -> proposed(answer));
      if (proves == null) {
        parts.proposals().skip(skip, then);
        return;
      }
      Invariant.check(
          life.view().allowsSkip()
              && parts.roles().fullExcept(context.node()).stream()
                  .map(answers::get)
                  .allMatch(each ->
                      each != null && each.hasFirstFailureOf() && each.getFailedAt() == instance),
          "K8: a command is skipped that has not thrown at its first execution on each full"
              + " member");
      parts.proposals().skipAutomatically(skip, then);
    }

    /**
     * Whether most members are witnesses, have failed at the command, or cannot reach it. Rule K3.
     */
    private boolean isMajorityStuck(MachineFailure failure, Map<Integer, MachinesTold> answers) {
      long stuck =
          parts.roles().full().stream()
              .filter(node -> node == context.node() || isStuck(answers.get(node), failure))
              .count();
      return Majority.isReached(stuck + parts.roles().witnesses().size(), parts.roles().size());
    }

    private boolean isStuck(@Nullable MachinesTold answer, MachineFailure failure) {
      return answer != null && (answer.getFailedAt() == instance || awaitsSkip(answer, failure));
    }

    private boolean endIfRefused(List<Replica> replicas) {
      List<Integer> executed = nodes(replicas, this::hasPassed);
      List<Integer> behind = nodes(replicas, each -> each.state() == State.BEHIND);
      List<Integer> unknown = nodes(replicas, this::isUnknown);
      if (!executed.isEmpty()) {
        conflict(
            "the nodes %s have executed the command, or have failed at another one. So the command"
                + " is not skipped. If the state of such a node is right, name it in"
                + " \"resolve-dispute\". Otherwise stop these nodes, and name them as down",
            context.labels().ofNodes(executed));
      } else if (!behind.isEmpty()) {
        end(
            Status.NOT_CAUGHT_UP,
            "the nodes %s have not reached the command yet. Repeat the call later",
            context.labels().ofNodes(behind));
      } else if (!unknown.isEmpty()) {
        unavailable(
            "the members %s are down or wait for a state, and may have executed the command. Start"
                + " them, or name them as down to skip the command anyway",
            context.labels().ofNodes(unknown));
      }
      return hasEnded();
    }

    private boolean hasPassed(Replica replica) {
      return replica.state() == State.EXECUTED
          || (replica.state() == State.FAILED && !replica.commands().contains(command));
    }

    private boolean isUnknown(Replica replica) {
      return replica.state() == State.DOWN
          && parts.view().membership().contains(replica.nodeId())
          && !down.contains(replica.nodeId());
    }

    /** The machines have stopped, so the result of the proposal does not tell its verdict. */
    private void proposed(ProposeResult answer) {
      if (endIfSkipped()) {
        return;
      }
      if (answer.status() == Status.HALTED) {
        repeat(answer.detail());
      } else {
        endUndecided(answer.status(), answer.detail());
      }
    }

    private void repeat(String reason) {
      if (proves == null && ++attempts < ATTEMPTS) {
        attempt();
      } else {
        endUndecided(Status.TIMEOUT, reason);
      }
    }

    private void endUndecided(Status status, String reason) {
      end(status, "the decision is not in the log yet: %s. It is safe to repeat the call", reason);
    }

    private boolean endIfSkipped() {
      for (Skip skip : parts.applier().skips().all()) {
        if (skip.instance() == instance && skip.command() == command) {
          String done =
              String.format(
                  "command %s of instance %s is skipped, by instance %s",
                  command, instance, skip.decidedAt());
          if (proves == null) {
            log.warn("Group {}: {}.", context.groupLabel(), done);
          }
          end(Status.OK, "%s", done);
          return true;
        }
      }
      return false;
    }
  }

  private static List<Integer> nodes(List<Replica> replicas, Predicate<Replica> selected) {
    return replicas.stream().filter(selected).map(Replica::nodeId).toList();
  }

  /**
   * Returns the last instance for a backup of a group that waits at a command. No replica of a
   * majority has acknowledged a later one. In a dispute, each state can be backed up.
   */
  public CompletableFuture<Long> lastForBackup() {
    return surveyed(answers -> lastForBackup(ReplicaSurvey.read(answers)));
  }

  private long lastForBackup(Survey survey) {
    MachineFailure failure = life.view().failure();
    long readable = parts.readableUpTo();
    if (failure != null
        && readable >= failure.instance()
        && (life.view().isInDispute()
            || (survey.hasMajorityFailed(failure.instance(), context.node(), parts.roles().full())
                && !survey.hasExecuted(failure.instance())))) {
      return readable;
    }
    throw new NodeException(
        Status.UNAVAILABLE,
        "the machines of group %s have stopped on node %s, and other nodes may have a newer state. Use another node"
            .formatted(context.groupLabel(), context.nodeLabel()));
  }
}
