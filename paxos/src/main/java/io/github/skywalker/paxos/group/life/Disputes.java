package io.github.skywalker.paxos.group.life;

import com.google.common.collect.Maps;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.codec.Members;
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
import java.util.stream.Stream;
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

  /** The longest wait for the begin of the named checkpoint. Its writing may take any time. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private static final String STRANDED = "it lags, and no member has the log that it lacks";

  private static final Logger log = LoggerFactory.getLogger(Disputes.class);

  private final ReplicaParts parts;
  private final GroupContext context;
  private final LifeLoop life;
  private final ReplicaSurvey survey;

  public Disputes(ReplicaParts parts) {
    this.parts = parts;
    this.context = parts.context();
    this.life = parts.life();
    this.survey = parts.survey();
  }

  /** See {@link io.github.skywalker.api.ClusterControl#dispute}. */
  public Optional<Dispute> describe() {
    return Optional.ofNullable(life.view().dispute().evidence()).map(this::describe);
  }

  private Dispute describe(Evidence found) {
    List<Dispute.Replica> replicas =
        found.digests().stream().map(each -> replica(each, found.outvotes(each.node()))).toList();
    return new Dispute(parts.id(), found.instance(), found.machine(), replicas);
  }

  private static Dispute.Replica replica(Evidence.Digest its, boolean isOutvoted) {
    return new Dispute.Replica(its.node(), its.value(), its.release(), its.hasLoaded(), isOutvoted);
  }

  /** See {@link io.github.skywalker.api.ClusterControl#resolveDispute}. */
  public CompletableFuture<ControlResult> resolve(int node) {
    Call call = new Call(node);
    if (parts.checkpoints() == null || context.isWitness() || life.view().hasEnded()) {
      call.unavailable(
          "a decision needs a running full replica with a data directory. Use another node");
    } else {
      context.loop().execute(call::begin);
    }
    return call.result;
  }

  /**
   * One call: the named replica saves its state, then the others do, and then the entry follows.
   */
  private final class Call extends OperatorCall {
    private final int node;
    private final String label;

    /** The named replica, and the others that have yet to save their states. */
    private final Set<Integer> saving = new TreeSet<>();

    private Decision before = Decision.NONE;
    private long generation;
    private long wanted;
    private long begunAt;
    private long deadline;
    private boolean isPinned;

    Call(int node) {
      super(context.callbacks());
      this.node = node;
      this.label = labelOf(node);
    }

    void begin() {
      survey.whenEnded(() -> end(Status.STOPPED, "this replica is closed. Repeat the call"));
      survey.ask(this::examine);
    }

    private void examine(SortedMap<Integer, MachinesTold> answers) {
      answers.put(context.node(), survey.describe().build());
      MachinesTold named = answers.get(node);
      before = life.view().dispute().decision();
      if (named == null && !parts.roles().full().contains(node)) {
        var full = context.labels().ofNodes(parts.roles().full());
        end(
            Status.INVALID_NODE,
            "%s has no state of the group. Name one of the nodes %s",
            label,
            full);
      } else if (named == null) {
        unavailable("%s does not answer. Start it, or name another node", label);
      } else if (named.getState() == MachinesTold.State.FAILED) {
        conflict(
            "the machines of %s have stopped, so their state cannot be copied. If it is the right"
                + " one, first deploy a corrected machine there, or run \"skip-command\". Before a"
                + " skip, stop the nodes that have executed the command, and name them as down",
            label);
      } else if (!canBeNamed(named)) {
        Set<Integer> usable = Maps.filterValues(answers, Disputes::canBeNamed).keySet();
        conflict(
            "%s has no state that can be named now. %s",
            label,
            usable.isEmpty()
                ? "No replica that answers has one. Start the others, or correct those that wait"
                : "Name another node: one of " + context.labels().ofNodes(usable));
      } else if (!needsDecision(named, answers)) {
        endWithoutEntry(ReplicaSurvey.read(answers).stranded().contains(node));
      } else if (parts.services().finalizedFormat() < FORMAT_WITH_DECISIONS) {
        conflict(
            "a decision needs the format of this release, and all states are kept until then."
                + " Restart the remaining nodes with it and run \"finalize-upgrade\", or roll all"
                + " nodes back");
      } else {
        save(named, answers);
      }
    }

    private void endWithoutEntry(boolean isStranded) {
      if (before.node() == node && isStranded) {
        conflict(
            "%s is named already, but %s. Start the members that are down, or name another node",
            label, STRANDED);
      } else if (before.node() == node) {
        succeed();
      } else if (before.equals(Decision.NONE)) {
        conflict(
            "the group has no dispute, and no replica waits at a command that %s has executed",
            label);
      } else {
        conflict(
            "there is nothing left to decide: %s has the state of %s, which the last decision has"
                + " named. If that decision has replaced its state, its former checkpoint is in a"
                + " directory \"suspect*\" of the group",
            label, labelOf(before.node()));
      }
    }

    private void save(MachinesTold named, Map<Integer, MachinesTold> answers) {
      wanted =
          answers.values().stream().mapToLong(MachinesTold::getChosenUpTo).reduce(1, Math::max);
      if (!life.hasCheckpoints()) {
        Evidence evidence = life.view().dispute().evidence();
        propose(0, 0, evidence != null && evidence.contains(node) ? evidence.like(node) : null);
        return;
      }
      if (named.getIsRevocable()) {
        Rare.reached("H9: a call names an overruled replica");
      }
      generation = named.getGeneration();
      begunAt = context.clock().nanos();
      deadline = begunAt + PATIENCE_NANOS;
      saving.addAll(answers.keySet());
      poll();
    }

    private MachinesAsked.Builder question() {
      return MachinesAsked.newBuilder().setNamed(node).setAfter(before.instance());
    }

    private void poll() {
      MachinesAsked question = question().setSavesFrom(wanted).build();
      survey.askWithSelf(isPinned ? saving : Set.of(node), question, this::polled);
    }

    private void polled(SortedMap<Integer, MachinesTold> answers) {
      MachinesTold named = answers.get(node);
      long now = context.clock().nanos();
      if (hasEnded() || endIfDecided()) {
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
          survey.pollLater(begunAt, this::poll);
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
        survey.pollLater(begunAt, this::poll);
      } else if (named.getChosenUpTo() < wanted) {
        refuse(STRANDED + ", or none has sent it");
      } else {
        rescueOr(() -> refuse("its checkpoint has not begun. It needs a majority of the members"));
      }
    }

    /** Gives the named state to stranded members if no majority exists without them. Rule H24. */
    private void rescueOr(Runnable otherwise) {
      survey.ask(answers -> {
        answers.put(context.node(), survey.describe().build());
        if (hasEnded() || endIfDecided()) {
          return;
        }
        List<Integer> members = Members.idsOf(parts.view().membership());
        List<Integer> voters =
            members.stream().filter(each -> parts.factsOf(each).votes()).toList();
        List<Integer> all = ReplicaSurvey.read(answers).stranded();
        List<Integer> stranded = voters.stream().filter(all::contains).toList();
        MachinesTold named = answers.get(node);
        if (life.hasCheckpoints()
            && named != null
            && named.getGeneration() == generation
            && !all.contains(node)
            && Majority.isReached(voters.size(), members.size())
            && !Majority.isReached(voters.size() - stranded.size(), members.size())) {
          rescue(stranded);
        } else {
          otherwise.run();
        }
      });
    }

    private void rescue(List<Integer> stranded) {
      survey.askWithSelf(
          Stream.concat(Stream.of(node), stranded.stream()).toList(),
          question().addAllStranded(stranded).build(),
          _ ->
              unavailable(
                  "the decision needs the votes of the nodes %s, which lack a deleted part of the"
                      + " log. They now fetch the state of %s, and keep their own in the directory"
                      + " \"suspect-stranded\" of the group. Repeat the call",
                  context.labels().ofNodes(stranded), label));
    }

    private void refuse(String reason) {
      unavailable(
          "nothing is decided, because %s has not saved its state: %s. Remove the cause and repeat"
              + " the call, or name another node",
          label, reason);
    }

    private void propose(long checkpoint, int checksum, @Nullable Evidence digest) {
      Invariant.check(
          before.equals(life.view().dispute().decision()), "A call has missed another decision");
      Invariant.check(
          life.hasCheckpoints() ? isPinned && digest == null : checkpoint == 0,
          "A decision names a checkpoint that may be replaced");
      Decision entry = new Decision(0, node, checkpoint, checksum, digest, 0);
      byte[] payload = DisputeCodec.payloadOf(entry, Math.max(wanted, before.instance()));
      log.warn("Group {}: an operator names the state of {}.", context.groupLabel(), label);
      ProposeCallback then = answer -> context.loop().execute(() -> proposed(answer));
      parts.proposals().decide(Entry.DECISION, payload, then);
    }

    /** The machines may have stopped, so the result of the proposal does not tell its verdict. */
    private void proposed(ProposeResult answer) {
      if (!endIfDecided()) {
        String outcome =
            answer.status() == Status.CONFLICT
                ? "has no effect, because the group has changed during the call"
                : "is not in the log yet: " + answer.detail();
        rescueOr(() -> unavailable("the decision %s. Repeat the call", outcome));
      }
    }

    private boolean endIfDecided() {
      Decision last = life.view().dispute().decision();
      if (!last.supersedes(before)) {
        return false;
      } else if (last.node() == node) {
        survey.ask(this::confirm);
      } else {
        Rare.reached("H9: two calls name different replicas");
        conflict("another call has named %s at the same time", labelOf(last.node()));
      }
      return true;
    }

    private void confirm(SortedMap<Integer, MachinesTold> answers) {
      if (node == context.node() || answers.containsKey(node)) {
        succeed();
      } else {
        unavailable(
            "the decision is in the log, but %s no longer answers. Start it. If its state is lost,"
                + " name another node",
            label);
      }
    }

    private void succeed() {
      String replay =
          ". The machines have no checkpoints, so the other replicas execute their logs again, and"
              + " must reach that state by themselves";
      end(
          Status.OK,
          "the state of %s is the right one%s",
          label,
          life.hasCheckpoints() ? "" : replay);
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

  private String labelOf(int node) {
    return "node " + context.labels().ofNode(node);
  }
}
