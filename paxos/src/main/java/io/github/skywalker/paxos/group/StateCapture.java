package io.github.skywalker.paxos.group;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.protocol.life.LifeEvent;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures the states of the machines of one group when a comparison with other nodes is due: after
 * each instance that is a multiple of {@link GroupOptions#digestInstances}. So all nodes capture
 * their states after the same instances, except for those that they skip (Rule Q19). Thread: apply
 * loop.
 */
final class StateCapture {

  private static final Logger log = LoggerFactory.getLogger(StateCapture.class);

  private final GroupOptions options;
  private final GroupContext context;
  private final StateComparison comparison;
  private final ReplicaStatus status;
  private final LifeLoop life;

  /** Whether the machines have loaded a checkpoint. */
  private boolean hasLoaded;

  StateCapture(
      GroupContext context, StateComparison comparison, ReplicaStatus status, LifeLoop life) {
    this.context = context;
    this.options = context.options();
    this.comparison = comparison;
    this.status = status;
    this.life = life;
  }

  /** Called when the machines have loaded a checkpoint. */
  void restored() {
    hasLoaded = true;
  }

  /** Called after each instance. Captures the states if a comparison is due. */
  void applied(long instance, Applier applier) {
    DisputeState dispute = life.view().dispute();
    if (dispute.isOverruled() || !(dispute.needsDigestOf(instance) || isDue(instance))) {
      return;
    }
    StateComparison.Source source = source(applier, dispute.decision(), instance);
    try {
      comparison.compare(options.id(), instance, applier.captures()::digests, source);
    } catch (IOException | RuntimeException | Error fault) {
      MemoryAlarm.check(fault);
      log.warn(
          "Group {}: the state at instance {} could not be captured for a comparison with other"
              + " nodes. The next comparison is after {} instances.",
          context.groupLabel(),
          instance,
          options.digestInstances(),
          printable(fault));
      source.ended().run();
    }
  }

  private boolean isDue(long instance) {
    return instance % options.digestInstances() == 0
        && comparison.takes(options.id(), instance / options.digestInstances());
  }

  private StateComparison.Source source(Applier applier, Decision decision, long instance) {
    GroupView now = status.view();
    Set<Integer> hosts = new TreeSet<>(now.peers().keySet());
    now.membership().members().stream().map(Member::nodeId).forEach(hosts::add);
    List<Class<?>> code = new ArrayList<>();
    applier.machines().inOrderOfOptions().forEach(machine -> code.add(machine.getClass()));
    long generation = life.generation();
    return new StateComparison.Source(
        code,
        hasLoaded,
        decision.round(),
        generation,
        now.membership().members(),
        hosts,
        found -> life.post(new LifeEvent.Compared(found)),
        (machine, digest) -> {
          Evidence named = decision.named();
          if (named != null && named.instance() == instance && named.machine() == machine) {
            life.post(new LifeEvent.Replayed(digest));
          }
        },
        () -> {
          if (decision.namesDigestOf(instance)) {
            life.post(new LifeEvent.ProofEnded(decision.round(), generation));
          }
        });
  }
}
