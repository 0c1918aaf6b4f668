package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.FailedCommand.Replica;
import io.github.skywalker.api.FailedCommand.State;
import io.github.skywalker.api.Membership;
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
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import io.github.skywalker.paxos.protocol.life.Waiters;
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
import java.util.function.Consumer;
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
    CompletableFuture<FailedCommand> result = new CompletableFuture<>();
    MachineFailure failure = life.view().failure();
    if (failure == null) {
      result.completeExceptionally(new NodeException(Status.CONFLICT, noFailure()));
    } else if (kept == null) {
      result.complete(describe(failure, Map.of()));
    } else {
      ask(answers -> {
        FailedCommand found = describe(failure, answers);
        context.callbacks().execute(() -> result.complete(found));
      });
    }
    return result;
  }

  private void ask(Consumer<SortedMap<Integer, MachinesTold>> then) {
    context.loop().execute(() -> parts.survey().ask(then));
  }

  private boolean hasMajorityFailed(MachineFailure failure, Map<Integer, MachinesTold> answers) {
    return ReplicaSurvey.read(answers)
        .hasMajorityFailed(failure.instance(), context.node(), parts.roles().full());
  }

  private String noFailure() {
    String outdated = life.view().stopReason();
    List<Integer> waiting =
        life.view().dispute().waiters().all().stream()
            .filter(each -> !each.isSilent())
            .map(Waiters.Waiter::node)
            .toList();
    return outdated != null
        ? outdated
        : "no machine of group "
            + context.groupLabel()
            + " has failed on node "
            + context.nodeLabel()
            + (waiting.isEmpty()
                ? ". If one has failed on another node, ask that node"
                : ". Ask one of the nodes "
                    + context.labels().ofNodes(waiting)
                    + ", whose replicas wait, with --node");
  }

  private FailedCommand describe(MachineFailure failure, Map<Integer, MachinesTold> answers) {
    SortedMap<Integer, Replica> replicas = new TreeMap<>();
    for (int node : parts.roles().full()) {
      replicas.put(node, new Replica(node, State.DOWN, List.of(), "it has not answered"));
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
    if (answer.getState() == MachinesTold.State.RUNNING && awaitsSkip(answer, failure)) {
      return new Replica(
          node, State.DOWN, List.of(), applied + ", and gets no checkpoint during the dispute");
    }
    return answer.getState() == MachinesTold.State.RUNNING
        ? new Replica(node, State.BEHIND, List.of(), applied)
        : new Replica(
            node,
            State.DOWN,
            List.of(),
            "it has stopped: "
                + (answer.getState() == MachinesTold.State.FAILED
                    ? ExceptionText.quote(answer.getDetail())
                    : answer.getDetail()));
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
  final class Skipping {
    final CompletableFuture<ControlResult> result = new CompletableFuture<>();
    private final long instance;
    private final int command;
    private final Set<Integer> down;

    /** Null if an operator has called. */
    private final @Nullable Predicate<Map<Integer, MachinesTold>> proves;

    private int attempts;

    /** The instance of the proposed entry; 0 before the proposal. */
    private long proposedFor;

    private volatile boolean hasEnded;

    private Skipping(
        long instance,
        int command,
        Set<Integer> down,
        @Nullable Predicate<Map<Integer, MachinesTold>> proves) {
      this.proves = proves;
      this.instance = instance;
      this.command = command;
      this.down = down;
    }

    /** Whether this call can still lead to the skip. Its result may wait behind the machines. */
    boolean mayCount() {
      return !hasEnded && (proposedFor == 0 || parts.view().chosenUpTo() < proposedFor);
    }

    private void attempt() {
      MachineFailure failure = life.view().failure();
      if (endIfSkipped()) {
        return;
      }
      if (failure == null) {
        end(Status.CONFLICT, noFailure());
      } else if (failure.instance() != instance || !failure.numbers().contains(command)) {
        end(
            Status.CONFLICT,
            "this is not the failed command: "
                + failure.describe(context.labels())
                + commandsOf(failure));
      } else if (kept == null) {
        end(Status.UNAVAILABLE, "a command can be skipped only by nodes with data directories");
      } else {
        long next = parts.view().chosenUpTo() + 1; // Before the survey: Rule K3.
        life.step(new LifeEvent.SkipPlanned(next));
        GroupCheckpoints files = kept;
        // The loop of checkpoints may be busy for as long as the state is large.
        parts
            .services()
            .resources()
            .loops()
            .background()
            .execute(() -> storePlan(files, failure, next));
      }
    }

    /** The skip may count after this call has ended, and after a restart. Rule K5. */
    private void storePlan(GroupCheckpoints files, MachineFailure failure, long next) {
      try {
        if (!StoredDispute.writePresent(files, life, () -> life.view().hasEnded())) {
          end(Status.UNAVAILABLE, "the replica has ended: " + life.view().reason());
          return;
        }
        context
            .loop()
            .execute(() -> parts.survey().askBeforeSkip(answers -> decide(failure, answers, next)));
      } catch (IOException failed) {
        end(
            Status.UNAVAILABLE,
            "the planned skip cannot be stored: " + failed + ". Repeat the call on another node");
      }
    }

    private void decide(MachineFailure failure, Map<Integer, MachinesTold> answers, long next) {
      if (endIfSkipped()) {
        return;
      }
      ControlResult refusal =
          proves == null
              ? refusal(describe(failure, answers).replicas())
              : proves.test(answers)
                  ? null
                  : ControlResult.of(Status.CONFLICT, "the command has not thrown everywhere");
      GroupView view = parts.view();
      if (refusal != null) {
        end(refusal.status(), refusal.detail());
      } else if (view.haltReason() != null || !view.membership().contains(context.node())) {
        end(
            Status.UNAVAILABLE,
            "node "
                + context.nodeLabel()
                + " does not vote in the group. Repeat the call on a member that does");
      } else if (!isMajorityStuck(failure, answers)) {
        end(
            Status.UNAVAILABLE,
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

    private @Nullable ControlResult refusal(List<Replica> replicas) {
      List<Integer> executed =
          nodes(
              replicas,
              each ->
                  each.state() == State.EXECUTED
                      || (each.state() == State.FAILED && !each.commands().contains(command)));
      if (!executed.isEmpty()) {
        return ControlResult.of(
            Status.CONFLICT,
            "the nodes "
                + context.labels().ofNodes(executed)
                + " have executed the command, or have failed at another one. So the command is not"
                + " skipped. If the state of such a node is right, name it in \"resolve-dispute\"."
                + " Otherwise stop these nodes, and name them as down");
      }
      List<Integer> behind = nodes(replicas, each -> each.state() == State.BEHIND);
      if (!behind.isEmpty()) {
        return ControlResult.of(
            Status.NOT_CAUGHT_UP,
            "the nodes "
                + context.labels().ofNodes(behind)
                + " have not reached the command yet. Repeat the call later");
      }
      Membership members = parts.view().membership();
      List<Integer> unknown =
          nodes(
              replicas,
              each ->
                  each.state() == State.DOWN
                      && members.contains(each.nodeId())
                      && !down.contains(each.nodeId()));
      return unknown.isEmpty()
          ? null
          : ControlResult.of(
              Status.UNAVAILABLE,
              "the members "
                  + context.labels().ofNodes(unknown)
                  + " are down or wait for a state, and may have executed the command. Start them,"
                  + " or name them as down to skip the command anyway");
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
      end(
          status,
          "the decision is not in the log yet: " + reason + ". It is safe to repeat the call");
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
          end(Status.OK, done);
          return true;
        }
      }
      return false;
    }

    private void end(Status status, String detail) {
      hasEnded = true;
      context.callbacks().execute(() -> result.complete(ControlResult.of(status, detail)));
    }
  }

  private static String commandsOf(MachineFailure failure) {
    return failure.commands().isEmpty()
        ? ", in a call without a command"
        : ", in the commands " + failure.numbers();
  }

  private static List<Integer> nodes(List<Replica> replicas, Predicate<Replica> selected) {
    return replicas.stream().filter(selected).map(Replica::nodeId).toList();
  }

  /**
   * Returns the last instance for a backup of a group that waits at a command. No replica of a
   * majority has acknowledged a later one. In a dispute, each state can be backed up.
   */
  public CompletableFuture<Long> lastForBackup() {
    CompletableFuture<Long> result = new CompletableFuture<>();
    ask(answers -> {
      MachineFailure failure = life.view().failure();
      long readable = parts.readableUpTo();
      if (failure != null
          && readable >= failure.instance()
          && (life.view().isInDispute()
              || (hasMajorityFailed(failure, answers)
                  && !ReplicaSurvey.read(answers).hasExecuted(failure.instance())))) {
        context.callbacks().execute(() -> result.complete(readable));
      } else {
        NodeException refusal =
            new NodeException(
                Status.UNAVAILABLE,
                "the machines of group "
                    + context.groupLabel()
                    + " have stopped on node "
                    + context.nodeLabel()
                    + ", and other nodes may have a newer state. Use another node");
        context.callbacks().execute(() -> result.completeExceptionally(refusal));
      }
    });
    return result;
  }
}
