package io.github.skywalker.paxos.group.life;

import com.google.common.collect.Maps;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesAsked;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Rare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of an operator for a group whose replicas disagree: describes the difference, and names
 * the right state. Rule H9.
 *
 * <p>Thread: any for the calls, which run on the group loop.
 */
public final class Disputes {
  private static final int FORMAT_WITH_DECISIONS = 9;
  private static final long FIRST_PAUSE_NANOS = 5_000_000;
  private static final long MAX_PAUSE_NANOS = 500_000_000;

  /** The longest wait for the begin of the named checkpoint. Its writing may take any time. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(Disputes.class);

  private final ReplicaParts parts;
  private final GroupContext context;
  private final LifeLoop life;

  public Disputes(ReplicaParts parts) {
    this.parts = parts;
    this.context = parts.context();
    this.life = parts.life();
  }

  /** See {@link io.github.skywalker.api.ClusterControl#dispute}. */
  public Optional<Dispute> describe() {
    return Optional.ofNullable(life.view().dispute().evidence()).map(this::describe);
  }

  private Dispute describe(Evidence evidence) {
    return new Dispute(
        context.options().id(),
        evidence.instance(),
        evidence.machine(),
        evidence.digests().stream()
            .map(each ->
                new Dispute.Replica(
                    each.node(),
                    each.value(),
                    each.release(),
                    each.hasLoaded(),
                    evidence.outvotes(each.node())))
            .toList());
  }

  /** See {@link io.github.skywalker.api.ClusterControl#resolveDispute}. */
  public CompletableFuture<ControlResult> resolve(int node) {
    Call call = new Call(node);
    if (parts.checkpoints() == null || context.isWitness() || life.view().hasEnded()) {
      call.end(
          Status.UNAVAILABLE,
          "a decision needs a running full replica with a data directory. Use another node");
    } else {
      context.loop().execute(call::begin);
    }
    return call.result;
  }

  /**
   * One call: the named replica saves its state, then the others do, and then the entry follows.
   */
  private final class Call {
    final CompletableFuture<ControlResult> result = new CompletableFuture<>();
    private final int node;
    private final String label;

    /** The named replica, and the others that have yet to save their states. */
    private final Set<Integer> saving = new TreeSet<>();

    private Decision before = Decision.NONE;
    private long generation;
    private long wanted;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long begunAt;
    private long deadline;
    private boolean isPinned;

    Call(int node) {
      this.node = node;
      this.label = "node " + context.labels().ofNode(node);
    }

    void begin() {
      parts
          .survey()
          .whenEnded(() -> end(Status.STOPPED, "this replica is closed. Repeat the call"));
      parts.survey().ask(this::examine);
    }

    private void examine(SortedMap<Integer, MachinesTold> answers) {
      answers.put(context.node(), parts.survey().describe().build());
      MachinesTold named = answers.get(node);
      before = life.view().dispute().decision();
      if (named == null && !parts.roles().full().contains(node)) {
        var full = context.labels().ofNodes(parts.roles().full());
        end(
            Status.INVALID_NODE,
            label + " has no state of the group. Name one of the nodes " + full);
      } else if (named == null) {
        end(Status.UNAVAILABLE, label + " does not answer. Start it, or name another node");
      } else if (named.getState() == MachinesTold.State.FAILED) {
        end(
            Status.CONFLICT,
            "the machines of "
                + label
                + " have stopped, so their state cannot be copied. If it is the right one, first"
                + " deploy a corrected machine there, or run \"skip-command\". Before a skip, stop"
                + " the nodes that have executed the command, and name them as down");
      } else if (!canBeNamed(named)) {
        List<Integer> usable =
            List.copyOf(Maps.filterValues(answers, Disputes::canBeNamed).keySet());
        end(
            Status.CONFLICT,
            label
                + " has no state that can be named now. "
                + (usable.isEmpty()
                    ? "No replica that answers has one. Start the others, or correct those that"
                        + " wait"
                    : "Name another node: one of " + context.labels().ofNodes(usable)));
      } else if (!needsDecision(named, answers)) {
        endWithoutEntry();
      } else if (parts.services().resources().storage().directory().finalizedFormat()
          < FORMAT_WITH_DECISIONS) {
        end(
            Status.CONFLICT,
            "a decision needs the format of this release, and all states are kept until then."
                + " Restart the remaining nodes with it and run \"finalize-upgrade\", or roll all"
                + " nodes back");
      } else {
        save(named, answers);
      }
    }

    private void endWithoutEntry() {
      if (before.node() == node) {
        succeed();
      } else if (before.equals(Decision.NONE)) {
        end(
            Status.CONFLICT,
            "the group has no dispute, and no replica waits at a command that "
                + label
                + " has executed");
      } else {
        end(
            Status.CONFLICT,
            "there is nothing left to decide: "
                + label
                + " has the state of node "
                + context.labels().ofNode(before.node())
                + ", which the last decision has named. If that decision has replaced its state,"
                + " its former checkpoint is in the directory \"suspect\" of the group");
      }
    }

    private void save(MachinesTold named, Map<Integer, MachinesTold> answers) {
      if (!life.hasCheckpoints()) {
        Evidence evidence = life.view().dispute().evidence();
        propose(0, 0, evidence != null && evidence.contains(node) ? evidence.like(node) : null);
        return;
      }
      if (named.getIsRevocable()) {
        Rare.reached("H9: a call names an overruled replica");
      }
      generation = named.getGeneration();
      wanted =
          answers.values().stream().mapToLong(MachinesTold::getChosenUpTo).reduce(1, Math::max);
      begunAt = context.clock().nanos();
      deadline = begunAt + PATIENCE_NANOS;
      saving.addAll(answers.keySet());
      poll();
    }

    private void poll() {
      MachinesAsked question =
          MachinesAsked.newBuilder()
              .setSavesFrom(wanted)
              .setNamed(node)
              .setAfter(before.instance())
              .build();
      parts.survey().askWithSelf(isPinned ? saving : Set.of(node), question, this::polled);
    }

    private void polled(SortedMap<Integer, MachinesTold> answers) {
      MachinesTold named = answers.get(node);
      long now = context.clock().nanos();
      if (result.isDone() || endIfDecided()) {
        return;
      } else if (named == null) {
        refuse("it does not answer");
        return;
      }
      MachinesTold.Saving saved = named.getSaving();
      if (named.getGeneration() != generation || (isPinned && !saved.getIsPinned())) {
        refuse("its machines have started again during the call, so their state may have changed");
      } else if (isPinned) {
        saving.removeIf(each ->
            each != node
                && !(answers.containsKey(each) && answers.get(each).getSaving().getIsRunning()));
        if (saving.size() == 1 || now - deadline > 0) {
          Invariant.check(
              named.getChosenUpTo() >= wanted && named.getChosenUpTo() >= saved.getCheckpoint(),
              "No log leads from the named checkpoint to the decision");
          propose(saved.getCheckpoint(), saved.getChecksum(), null);
        } else {
          pollLater(now);
        }
      } else if (saved.getIsPinned()) {
        // The other states only serve a correction, so a slow one must not hold the decision up.
        isPinned = true;
        deadline = now + PATIENCE_NANOS + 2 * (now - begunAt);
        poll();
      } else if (!saved.getFailure().isEmpty()) {
        refuse(saved.getFailure());
      } else if (saved.getIsRunning() || now - deadline <= 0) {
        deadline = saved.getIsRunning() ? now + PATIENCE_NANOS : deadline;
        pollLater(now);
      } else {
        refuse(
            named.getChosenUpTo() < wanted
                ? "it lags, and no member has the log that it lacks, or none has sent it"
                : "its checkpoint has not begun. It needs a majority of the members");
      }
    }

    private void pollLater(long now) {
      context.loop().at(now + pauseNanos, this::poll);
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    }

    private void refuse(String reason) {
      end(
          Status.UNAVAILABLE,
          String.format(
              "nothing is decided, because %s has not saved its state: %s. Remove the cause and"
                  + " repeat the call, or name another node",
              label, reason));
    }

    private void propose(long checkpoint, int checksum, @Nullable Evidence digest) {
      Invariant.check(
          before.equals(life.view().dispute().decision()), "A call has missed another decision");
      Invariant.check(
          life.hasCheckpoints() ? isPinned && digest == null : checkpoint == 0,
          "A decision names a checkpoint that may be replaced");
      Decision entry = new Decision(0, before.instance(), node, checkpoint, checksum, digest, 0);
      log.warn("Group {}: an operator names the state of {}.", context.groupLabel(), label);
      parts
          .proposals()
          .decide(
              Entry.DECISION,
              DisputeCodec.write(entry).toByteArray(),
              answer -> context.loop().execute(() -> proposed(answer)));
    }

    /** The machines may have stopped, so the result of the proposal does not tell its verdict. */
    private void proposed(ProposeResult answer) {
      if (!endIfDecided()) {
        end(
            Status.UNAVAILABLE,
            "the decision is not in the log yet: " + answer.detail() + ". Repeat the call");
      }
    }

    private boolean endIfDecided() {
      Decision last = life.view().dispute().decision();
      if (!last.supersedes(before)) {
        return false;
      } else if (last.node() == node) {
        parts.survey().ask(this::confirm);
      } else {
        Rare.reached("H9: two calls name different replicas");
        String other = context.labels().ofNode(last.node());
        end(Status.CONFLICT, "another call has named node " + other + " at the same time");
      }
      return true;
    }

    private void confirm(SortedMap<Integer, MachinesTold> answers) {
      if (node == context.node() || answers.containsKey(node)) {
        succeed();
      } else {
        end(
            Status.UNAVAILABLE,
            "the decision is in the log, but "
                + label
                + " no longer answers. Start it. If its state is lost, name another node");
      }
    }

    private void succeed() {
      String replay =
          ". The machines have no checkpoints, so the other replicas execute their logs again, and"
              + " must reach that state by themselves";
      end(
          Status.OK,
          "the state of " + label + " is the right one" + (life.hasCheckpoints() ? "" : replay));
    }

    void end(Status status, String detail) {
      context.callbacks().execute(() -> result.complete(ControlResult.of(status, detail)));
    }
  }

  private static boolean canBeNamed(MachinesTold answer) {
    return answer.getIsRevocable()
        || (answer.getState() == MachinesTold.State.RUNNING
            && Math.max(answer.getChosenUpTo(), answer.getAppliedUpTo()) > 0);
  }

  /** Whether the states differ, or the named one is overruled, or has passed one that waits. */
  private boolean needsDecision(MachinesTold named, Map<Integer, MachinesTold> answers) {
    return life.view().isInDispute()
        || named.getIsRevocable()
        || answers.values().stream()
            .anyMatch(each ->
                (each.getFailedAt() > 0 && each.getFailedAt() <= named.getAppliedUpTo())
                    || each.getDispute().getWaitersList().stream()
                        .anyMatch(waiter -> !answers.containsKey(waiter.getNode())));
  }
}
