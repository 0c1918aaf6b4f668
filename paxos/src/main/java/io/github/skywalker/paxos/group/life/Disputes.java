package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of an operator for a group whose replicas disagree: describes the difference, and names
 * the right state. Rules H9, H11 to H13, H16.
 *
 * <p>Thread: any for the calls, which run on the group loop.
 */
public final class Disputes {
  private static final Logger log = LoggerFactory.getLogger(Disputes.class);

  private final GroupContext context;
  private final LifeLoop life;
  private final ReplicaSurvey survey;
  private final StateComparison comparison;
  private final MemberRoles roles;

  /** Null if the node keeps its data in memory. */
  private final @Nullable GroupCheckpoints kept;

  /**
   * One call of {@link #resolve}.
   *
   * @param before the last decision when the call began
   * @param saved the checkpoint of the named state; null until it is durable
   */
  private record Call(
      int node, Decision before, GroupCheckpoints files, @Nullable NamedCheckpoint saved) {}

  public Disputes(ReplicaParts parts, @Nullable GroupCheckpoints kept) {
    this.context = parts.context();
    this.life = parts.life();
    this.survey = parts.survey();
    this.comparison = parts.services().peers().comparison();
    this.roles = parts.roles();
    this.kept = kept;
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
    // A member that was replaced, or a follower, may have the only right state.
    boolean isKnown = roles.full().contains(node) || life.view().dispute().involves(node);
    GroupCheckpoints files = kept;
    if (!isKnown && (files == null || context.isWitness())) {
      return hasNoState(node);
    }
    if (files == null || life.view().hasEnded()) {
      return result(
          Status.UNAVAILABLE,
          "a decision needs a running replica with a data directory. Use another node");
    }
    Call call = new Call(node, life.view().dispute().decision(), files, null);
    return ask()
        .thenComposeAsync(
            answers ->
                isKnown || answers.containsKey(node) ? consider(call, answers) : hasNoState(node),
            context.loop())
        .thenApplyAsync(result -> result, context.callbacks());
  }

  private CompletableFuture<ControlResult> hasNoState(int node) {
    return result(
        Status.INVALID_NODE,
        String.format(
            "node %s has no state of the group. Name one of the nodes %s",
            context.labels().ofNode(node), context.labels().ofNodes(roles.full())));
  }

  /** Exchanges the knowledge of the dispute, and returns the answers with that of this replica. */
  private CompletableFuture<SortedMap<Integer, MachinesTold>> ask() {
    return ask(survey::ask);
  }

  private CompletableFuture<SortedMap<Integer, MachinesTold>> ask(
      Consumer<Consumer<SortedMap<Integer, MachinesTold>>> question) {
    CompletableFuture<SortedMap<Integer, MachinesTold>> all = new CompletableFuture<>();
    context
        .loop()
        .execute(() ->
            question.accept(answers -> {
              answers.put(context.node(), survey.describe().build());
              all.complete(answers);
            }));
    return all;
  }

  /**
   * A replica that the last decision has overruled may lose its state at any moment. So the dispute
   * is opened again first, which stops all transfers, and a second survey counts. Only a call that
   * began after that decision corrects it. Otherwise overlapping calls would never end the dispute.
   * Rule H16.
   */
  private CompletableFuture<ControlResult> consider(
      Call call, SortedMap<Integer, MachinesTold> answers) {
    int node = call.node;
    Decision last = life.view().dispute().decision();
    MachinesTold named = answers.get(node);
    if (named == null || !mayLoseState(node, named, last)) {
      return decide(call, answers);
    }
    if (last.supersedes(call.before)) {
      return announce(call);
    }
    life.step(new LifeEvent.DisputeLearned(last, Evidence.UNKNOWN));
    return ask().thenComposeAsync(again -> correct(call, last, again), context.loop());
  }

  private static boolean mayLoseState(int node, MachinesTold named, Decision last) {
    DisputeState its = DisputeCodec.read(named.getDispute());
    return last.supersedes(its.decision())
        ? !last.keepers().contains(node)
        : named.getIsRevocable() && !its.isOpen();
  }

  /** Decides if the named state has outlasted the last decision, and else confirms that one. */
  private CompletableFuture<ControlResult> correct(
      Call call, Decision last, SortedMap<Integer, MachinesTold> answers) {
    int node = call.node;
    DisputeState known = life.view().dispute();
    if (known.decision().supersedes(last)) {
      return announce(call);
    }
    MachinesTold named = answers.get(node);
    boolean canCatchUp = !new LogReach(roles, answers).excludes(List.of(node));
    if (named == null
        || (named.getIsRevocable() && canCatchUp)
        || !Evidence.UNKNOWN.equals(known.evidence())) {
      return decide(call, answers);
    }
    List<Integer> keepers =
        Stream.concat(last.keepers().stream(), nodes(answers, each -> !isOverruled(each)).stream())
            .distinct()
            .toList();
    life.step(
        new LifeEvent.DisputeLearned(
            new Decision(last.round() + 1, last.node(), last.instance(), keepers, last.named()),
            null));
    return ask()
        .thenCompose(told -> named.getIsRevocable() ? cannotCatchUp(node) : tooLate(node, last));
  }

  private CompletableFuture<ControlResult> cannotCatchUp(int node) {
    return result(
        Status.CONFLICT,
        "the state of node "
            + context.labels().ofNode(node)
            + " lags, and no member has the log that leads from it to the present. Name another"
            + " node");
  }

  private static boolean isOverruled(MachinesTold answer) {
    return DisputeCodec.read(answer.getDispute()).isOverruled();
  }

  private CompletableFuture<ControlResult> tooLate(int node, Decision last) {
    return result(
        Status.CONFLICT,
        "there is nothing left to decide: node "
            + context.labels().ofNode(node)
            + " has the state of node "
            + context.labels().ofNode(last.node())
            + ", which the last decision has named. If that decision has replaced its state, its"
            + " former checkpoint is in the directory \"suspect\" of the group");
  }

  private CompletableFuture<ControlResult> decide(
      Call call, SortedMap<Integer, MachinesTold> answers) {
    int node = call.node;
    MachinesTold named = answers.get(node);
    if (named == null) {
      return result(
          Status.UNAVAILABLE,
          "node "
              + context.labels().ofNode(node)
              + " does not answer. Start it, or name another node");
    }
    if (named.getState() != MachinesTold.State.RUNNING && !named.getIsRevocable()) {
      return result(
          Status.CONFLICT,
          "the machines of node "
              + context.labels().ofNode(node)
              + " have stopped, so their state cannot be copied. "
              + (named.getState() == MachinesTold.State.FAILED
                  ? "If it is the right one, first deploy a corrected machine there, or run"
                      + " \"skip-command\". Before a skip, stop the nodes that have executed the"
                      + " command, and name them as down"
                  : adviseOthers(answers)));
    }
    if (named.getChosenUpTo() == 0 && named.getAppliedUpTo() == 0) {
      return result(
          Status.CONFLICT,
          "node " + context.labels().ofNode(node) + " has no state yet. " + adviseOthers(answers));
    }
    DisputeState known = life.view().dispute();
    Predicate<MachinesTold> isPassed =
        each -> each.getFailedAt() > 0 && each.getFailedAt() <= named.getAppliedUpTo();
    List<Integer> waiting = nodes(answers, isPassed);
    List<Waiters.Waiter> silent =
        answers.values().stream()
            .flatMap(each -> DisputeCodec.read(each.getDispute()).waiters().all().stream())
            .filter(each -> !answers.containsKey(each.node()))
            .toList();
    if (!known.isOpen() && waiting.isEmpty() && silent.isEmpty()) {
      if (known.decision().node() == node) {
        return announce(call);
      }
      return known.decision().round() > 0
          ? tooLate(node, known.decision())
          : result(
              Status.CONFLICT,
              "the group has no dispute, and no replica waits at a command that node "
                  + context.labels().ofNode(node)
                  + " has executed");
    }
    // Without different digests, only an exception speaks against a replica that answers.
    List<Integer> alike =
        known.isOpen() ? equalTo(node, known, answers) : nodes(answers, each -> !isOverruled(each));
    List<Integer> keepers = alike.stream().filter(each -> !waiting.contains(each)).toList();
    if (new LogReach(roles, answers).excludes(keepers)) {
      return cannotCatchUp(node);
    }
    NamedCheckpoint saved = call.saved;
    if (saved == null && life.hasCheckpoints() && !named.getIsRevocable()) {
      return saveFirst(call, named);
    }
    ControlResult changed = saved == null ? null : saved.checkMachines(named);
    if (changed != null) {
      return CompletableFuture.completedFuture(changed);
    }
    Evidence evidence = known.evidence();
    long chosen =
        answers.values().stream()
            .mapToLong(MachinesTold::getChosenUpTo)
            .reduce(evidence == null ? 0 : evidence.instance(), Math::max);
    long instance = Math.min(chosen, saved == null ? resumesAt(named) : saved.instance());
    Evidence digests =
        life.hasCheckpoints() || evidence == null || !evidence.contains(node)
            ? null
            : evidence.like(node);
    log.warn(
        "Group {}: an operator has named the state of node {} as the right one.",
        context.groupLabel(),
        context.labels().ofNode(node));
    life.step(
        new LifeEvent.DisputeLearned(
            new Decision(known.decision().round() + 1, node, instance, keepers, digests), null));
    return announce(call);
  }

  /** The machines of an overruled replica may throw before they reach the present. Rule H16. */
  private long resumesAt(MachinesTold named) {
    return named.hasResumesAt() && life.hasCheckpoints() ? named.getResumesAt() : Long.MAX_VALUE;
  }

  /** An overruled replica needs none of this, since its machines begin from its files anyway. */
  private CompletableFuture<ControlResult> saveFirst(Call call, MachinesTold named) {
    NamedCheckpoint checkpoint = new NamedCheckpoint(context, survey, call.node, named);
    Call next = new Call(call.node, call.before, call.files, checkpoint);
    return checkpoint
        .await()
        .thenCompose(refusal ->
            refusal != null
                ? CompletableFuture.completedFuture(refusal)
                : ask().thenComposeAsync(again -> consider(next, again), context.loop()));
  }

  private String adviseOthers(Map<Integer, MachinesTold> answers) {
    List<Integer> usable =
        nodes(
            answers,
            each ->
                each.getIsRevocable()
                    || (each.getState() == MachinesTold.State.RUNNING
                        && each.getAppliedUpTo() > 0));
    return usable.isEmpty()
        ? "No replica that answers can be named. Start the others, or correct those that wait"
        : "Name another node: one of " + context.labels().ofNodes(usable);
  }

  /**
   * Returns a node and the others that can show its state. A digest counts only while the machines
   * that have computed it run. A comparison with a majority remains the evidence when later ones
   * have none, but a further fault may have divided that majority.
   */
  private List<Integer> equalTo(int node, DisputeState known, Map<Integer, MachinesTold> answers) {
    Evidence evidence = Objects.requireNonNull(known.evidence());
    Predicate<Integer> isCurrent =
        each -> answers.containsKey(each) && evidence.isOf(each, answers.get(each).getGeneration());
    if (!isCurrent.test(node)) {
      return List.of(node);
    }
    return known.keepersWith(node).stream()
        .filter(isCurrent)
        .filter(each -> !comparison.differ(context.options().id(), node, each, evidence.instance()))
        .toList();
  }

  /** Waits until the decision is on the disk, and the running replicas know it. */
  private CompletableFuture<ControlResult> announce(Call call) {
    return ask(survey::askWithWitnesses)
        .thenComposeAsync(
            answers -> {
              DisputeState known = life.view().dispute();
              try {
                StoredDispute.write(call.files, known);
              } catch (IOException failed) {
                return result(
                    Status.UNAVAILABLE,
                    "the decision is in effect, but is not stored: "
                        + failed
                        + ". Repeat the call");
              }
              return outcome(call.node, known.decision().node(), answers);
            },
            context.checkpointLoop());
  }

  /** A majority that has missed the decision can still serve from the other states. Rule H13. */
  private CompletableFuture<ControlResult> outcome(
      int node, int winner, Map<Integer, MachinesTold> answers) {
    if (winner != node) {
      return result(
          Status.CONFLICT,
          "another call has named node " + context.labels().ofNode(winner) + " at the same time");
    }
    if (!answers.containsKey(node)) { // Its state may have ended since its last answer.
      return result(
          Status.UNAVAILABLE,
          String.format(
              "the decision is stored here, but node %s no longer answers. Repeat the call when it"
                  + " is connected. If its state is lost, name another node",
              context.labels().ofNode(node)));
    }
    List<Integer> told = new ArrayList<>(roles.full());
    told.addAll(roles.witnesses());
    List<Integer> silent = told.stream().filter(each -> !answers.containsKey(each)).toList();
    return Majority.isReached(silent.size(), told.size())
        ? result(
            Status.UNAVAILABLE,
            "the decision is stored here, but the nodes "
                + context.labels().ofNodes(silent)
                + " have not answered, and may still serve their states. Repeat the call when they"
                + " are connected")
        : result(Status.OK, describeDecision(node));
  }

  private String describeDecision(int node) {
    return "the state of node "
        + context.labels().ofNode(node)
        + " is the right one"
        + (life.hasCheckpoints()
            ? ""
            : ". The machines have no checkpoints, so the other replicas execute their logs again,"
                + " and must reach that state by themselves");
  }

  private static List<Integer> nodes(
      Map<Integer, MachinesTold> answers, Predicate<MachinesTold> matches) {
    return answers.entrySet().stream()
        .filter(each -> matches.test(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static CompletableFuture<ControlResult> result(Status status, String detail) {
    return CompletableFuture.completedFuture(ControlResult.of(status, detail));
  }
}
