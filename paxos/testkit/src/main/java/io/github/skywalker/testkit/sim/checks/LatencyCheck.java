package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Checks how long a proposal takes if one message is lost: at most two retry periods, plus the
 * usual time. Only runs without faults are checked, and only if their disks and links are fast
 * compared to the retry period. In these runs, a proposal is checked if no other one is pending in
 * its group, the master stays the same, and few bytes follow it.
 */
public final class LatencyCheck {

  /** The largest number of messages that a proposal waits for, one after the other. */
  private static final int HOPS = 12;

  /** The factor by which the slowest disk calls and task switches exceed the usual ones. */
  private static final int SPIKE = 20;

  /** More later bytes may still be queued, and postpone a repetition. Rule A9. */
  private static final int MAX_LATER_BYTES = 32 << 10;

  /** The most bytes that an entry adds to its payload. */
  private static final int ENTRY_BYTES = 32;

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Judge judge;
  private final Figures figures;
  private final long usualNanos;

  /** The checked proposals that have no answer yet, with the bytes that have followed each. */
  private final Map<Operation, Long> waiting = new LinkedHashMap<>();

  public LatencyCheck(Script script, Agenda agenda, Oracle oracle) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.judge = script.fabric.judge();
    this.figures = script.fabric.figures();
    long disks = 3L * SPIKE * script.swarm.diskNanos;
    long loops = 2L * HOPS * SPIKE * script.swarm.hopNanos;
    this.usualNanos = disks + loops + HOPS * script.fabric.conditions().longestDelay();
  }

  /** Whether the proposals of this run are checked. */
  private boolean isChecked() {
    return swarm.faults.isEmpty() && usualNanos < swarm.retryNanos;
  }

  /** Called before a client proposes. */
  public void asked(Operation operation, int payloadBytes) {
    waiting.replaceAll((earlier, bytes) ->
        earlier.group == operation.group ? bytes + payloadBytes + ENTRY_BYTES : bytes);
    if (isChecked() && areConnected() && !isBusy(operation.group) && hasMaster(operation.group)) {
      operation.checkedFrom = scheduler.now();
      operation.checkedMaster = oracle.group(operation.group).chosen().masterVersion();
      agenda.play("lose a message", this::lose);
      waiting.put(operation, 0L);
    }
  }

  /**
   * Sometimes loses one of the next messages, which may belong to this proposal. Loses none while
   * an earlier loss is still due or another checked proposal waits, as that one could then lose two
   * messages.
   */
  private void lose(SplittableRandom random) {
    boolean loses = random.nextInt(3) == 0;
    if (loses && waiting.isEmpty() && !fabric.conditions().isToLose()) {
      fabric.conditions().loseAfter(1 + random.nextInt(3 * hosts.size()));
    }
  }

  /** Whether all nodes are connected. Messages to nodes that are not connected are lost. */
  private boolean areConnected() {
    return hosts.stream()
        .allMatch(host -> host.isOpen() && host.process().network().isConnectedWithAll());
  }

  private boolean isBusy(int group) {
    for (Host host : hosts) {
      var replica = oracle.group(group).observed(host).replica();
      if (replica == null || replica.pendingProposals() > 0 || replica.openInstances() > 0) {
        return true;
      }
    }
    return false;
  }

  private boolean hasMaster(int group) {
    return hosts.stream()
        .anyMatch(host ->
            host.isOpen()
                && host.process().api().groups().contains(group)
                && LocalReplica.of(host.process().api(), group).isMaster());
  }

  /** Called when an operation has its answer. Checks the time that a proposal took. */
  public void answered(Operation operation) {
    Long laterBytes = waiting.remove(operation);
    if (laterBytes == null || laterBytes > MAX_LATER_BYTES) {
      return;
    }
    boolean stayed =
        operation.status == Status.OK
            // At the end of the run some nodes are cut off, maybe also the master.
            && !agenda.hasStopped()
            && oracle.group(operation.group).chosen().masterVersion() == operation.checkedMaster
            && hasMaster(operation.group);
    if (stayed) {
      figures.count("proposals timed");
      long nanos = scheduler.now() - operation.checkedFrom;
      if (nanos > swarm.retryNanos) {
        figures.count("proposals that waited for a retry");
      }
      if (nanos > 2 * swarm.retryNanos + usualNanos) {
        judge.fail(
            "one lost message costs less than two retry periods",
            "%s took %d µs, with a retry period of %d µs and %d µs for the way",
            operation,
            nanos / Scheduler.MICROS,
            swarm.retryNanos / Scheduler.MICROS,
            usualNanos / Scheduler.MICROS);
      }
    }
  }
}
