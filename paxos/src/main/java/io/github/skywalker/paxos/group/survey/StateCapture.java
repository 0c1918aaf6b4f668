package io.github.skywalker.paxos.group.survey;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.digest.Compared;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * Captures the states of the machines of one group for a comparison with other nodes, and keeps the
 * last result. It captures after the instances that {@link Comparisons} names, and after the
 * multiples of {@link GroupOptions#digestInstances} that the budget allows (Rule Q19). Thread:
 * apply loop, unless a method says otherwise.
 */
final class StateCapture implements StateComparison.Listener {

  private static final AtomicIntegerFieldUpdater<StateCapture> UNTOLD =
      AtomicIntegerFieldUpdater.newUpdater(StateCapture.class, "untold");

  private final GroupContext context;
  private final NodeServices.Peers peers;
  private final ReplicaStatus status;
  private final LifeLoop life;

  /** Whether the machines have loaded a checkpoint. */
  private boolean hasLoaded;

  /** Whether a state was captured since the start, or since the last load. */
  private boolean hasCaptured;

  /** Whether no machine had a digest at the last look. */
  private volatile boolean isBlank;

  private volatile Compared compared = Compared.NONE;

  /** The number of differences that the life of the replica has not got yet. */
  private volatile int untold;

  StateCapture(
      GroupContext context, NodeServices.Peers peers, ReplicaStatus status, LifeLoop life) {
    this.context = context;
    this.peers = peers;
    this.status = status;
    this.life = life;
  }

  /** Called when the machines have loaded a checkpoint. */
  void restored() {
    hasLoaded = true;
    hasCaptured = false;
  }

  boolean hasCaptured() {
    return hasCaptured;
  }

  /** Returns whether any machine offers a digest. It computes none. */
  boolean hasDigests(Applier applier) {
    if (isBlank || !hasCaptured) {
      isBlank = !peers.comparison().hasStates(context.options().id(), applier.captures()::digests);
    }
    return !isBlank;
  }

  /**
   * Called after each instance. Captures the states if a comparison is due.
   *
   * @param isWanted whether a request names this instance
   */
  void applied(long instance, Applier applier, boolean isWanted) {
    DisputeState dispute = life.view().dispute();
    if (!dispute.isOverruled() && (dispute.needsDigestOf(instance) || isDue(instance))) {
      capture(applier, source(applier, isWanted));
    } else if (isWanted) {
      answer(applier);
    }
  }

  private boolean isDue(long instance) {
    GroupOptions options = context.options();
    return instance % options.digestInstances() == 0
        && peers.comparison().takes(options.id(), instance / options.digestInstances());
  }

  /** Answers a request for the last applied instance. */
  void answer(Applier applier) {
    StateComparison.Source source = source(applier, true);
    if (peers.comparison().takesRequest(context.options().id(), applier.appliedUpTo(), source)) {
      capture(applier, source);
    }
  }

  private void capture(Applier applier, StateComparison.Source source) {
    hasCaptured = true;
    peers
        .comparison()
        .compare(
            context.options().id(), applier.appliedUpTo(), applier.captures()::digests, source);
  }

  private Set<Integer> hosts() {
    Set<Integer> hosts = new TreeSet<>(status.view().peers().keySet());
    hosts.addAll(status.roles().full());
    hosts.removeIf(node -> node == context.node() || peers.grants().isWitness(node));
    return hosts;
  }

  /** Returns the other nodes that take part in requests. Thread: any. */
  Set<Integer> askedHosts() {
    Set<Integer> hosts = hosts();
    hosts.removeIf(node -> !peers.comparison().answersRequests(node) || lacksGroup(node));
    return hosts;
  }

  /** A node that has just started may ask before it has reported its replica. */
  private boolean lacksGroup(int node) {
    ReplicaFacts facts = peers.facts().find(node, context.options().id());
    return !facts.isOpen() && facts.presence() != ReplicaFacts.Presence.UNREPORTED;
  }

  private StateComparison.Source source(Applier applier, boolean isAnswer) {
    long instance = applier.appliedUpTo();
    Decision decision = life.view().dispute().decision();
    List<Class<?>> code = new ArrayList<>();
    applier.machines().inOrderOfOptions().forEach(machine -> code.add(machine.getClass()));
    long generation = life.generation();
    // A node of 0.8.0 would keep the digests of other instances, and never have its own for them.
    boolean isForAll = !isAnswer || instance % context.options().digestInstances() == 0;
    return new StateComparison.Source(
        code,
        hasLoaded,
        decision.round(),
        generation,
        Set.copyOf(status.roles().full()),
        isForAll ? hosts() : askedHosts(),
        isAnswer,
        this,
        (machine, digest) -> {
          Evidence named = decision.named();
          if (named != null && named.instance() == instance && named.machine() == machine) {
            life.post(on -> on.replayed(decision, digest));
          }
        },
        () -> {
          if (decision.namesDigestOf(instance)) {
            life.post(on -> on.proofEnded(decision, generation));
          }
        });
  }

  /* The results. Thread: any. */

  @Override
  public void differ(Evidence found, long delayNanos) {
    UNTOLD.incrementAndGet(this);
    Runnable tell =
        () -> {
          life.step(on -> on.compared(found));
          UNTOLD.decrementAndGet(this);
        };
    if (delayNanos == 0) {
      context.loop().execute(tell);
    } else {
      context.loop().at(context.clock().nanos() + delayNanos, tell);
    }
  }

  @Override
  public void compared(long instance, long generation, int node, int boot) {
    GroupView view = status.view();
    compared =
        compared.with(
            generation,
            node,
            boot,
            instance,
            each -> view.membership().contains(each) || view.peers().containsKey(each));
  }

  boolean hasUntoldDifference() {
    return untold > 0;
  }

  boolean isBlank() {
    return isBlank;
  }

  /**
   * Returns the nodes among some whose present machines are not compared with those of this
   * replica, after an instance or a later one.
   */
  List<Integer> lacking(long instance, List<Integer> nodes) {
    Compared last = compared;
    long generation = life.generation();
    return nodes.stream()
        .filter(node -> last.upTo(generation, node, peers.grants().bootOf(node)) < instance)
        .toList();
  }
}
