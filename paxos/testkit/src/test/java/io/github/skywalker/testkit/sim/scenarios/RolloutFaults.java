package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Gives a step of an {@link Orchestrator} one fault of the kinds that the run has, at a moment at
 * which all groups can bear it beside that step. So no group may lose its majority, unless an
 * operator restarts a member by hand.
 */
@NullMarked
final class RolloutFaults {
  private static final int LOOKS_PER_FAULT = 24;
  private static final int MAX_CUT_LEASES = 5;
  private static final List<Fault> KINDS =
      List.of(Fault.KILLS, Fault.POWER_CUTS, Fault.LOST_DISKS, Fault.PAUSES, Fault.WANDERING_CUTS);

  private final Stage stage;
  private final Script script;
  private final Orchestrator orchestrator;
  private final ManagedHosts managed;
  private final List<Fault> kinds;

  /** Whether the present step has yet to get its fault. */
  private boolean isDue;

  private boolean isCut;

  /** Whether the operator has passed over an unready node in the present step. */
  private boolean hasManualRestarts;

  RolloutFaults(Stage stage, Orchestrator orchestrator, ManagedHosts managed) {
    this.stage = stage;
    this.script = stage.script();
    this.orchestrator = orchestrator;
    this.managed = managed;
    this.kinds = KINDS.stream().filter(script.swarm::has).toList();
  }

  /** Plays a step with at most one fault, and waits for the end of that fault. */
  void during(Runnable step) {
    isDue = !kinds.isEmpty();
    step.run();
    isDue = false;
    orchestrator.await(() -> isCut ? "the end of the cut" : null);
    orchestrator.awaitReady();
    hasManualRestarts = false;
  }

  /** Checks the majorities, and may begin the fault. */
  void look() {
    for (GroupOracle group : stage.oracle().groups()) {
      if (!survives(group, List.of()) && !isRestartedByHand(group)) {
        script
            .fabric
            .judge()
            .fail(
                "a rollout keeps each majority",
                "group %d has the members %s; %s",
                group.group(),
                members(group),
                script.healths());
      }
    }
    List<Host> instances = orchestrator.instances();
    if (isDue && instances.size() >= 3 && script.random.nextInt(LOOKS_PER_FAULT) == 0) {
      Host victim = instances.get(script.random.nextInt(instances.size()));
      if (mayStop(victim)) {
        isDue = false;
        stage.agenda().play("fault in a rollout", random -> strike(random, victim));
      }
    }
  }

  /** An ephemeral node that terminates keeps its votes until they have moved. */
  boolean mayStop(Host victim) {
    List<Host> lost = new ArrayList<>(List.of(victim));
    if (!script.swarm.has(Feature.EPHEMERAL_NODES)) {
      lost.addAll(orchestrator.terminating());
    }
    return victim.isOpen()
        && orchestrator.instances().stream()
            .allMatch(host -> host == victim || Orchestrator.isReady(host))
        && stage.oracle().groups().stream().allMatch(group -> survives(group, lost));
  }

  private void strike(SplittableRandom random, Host victim) {
    Fault kind = kinds.get(random.nextInt(kinds.size()));
    script.fabric.figures().count("faults in a rollout");
    script.fabric.trace().event(victim.id(), "has a fault of the kind %s", kind);
    switch (kind) {
      case KILLS -> victim.kill();
      case POWER_CUTS -> victim.cutPower();
      case LOST_DISKS -> loseInstance(victim);
      case PAUSES -> stage.faults().pause(random, victim, false);
      default -> cutOff(victim, random.nextLong(MAX_CUT_LEASES * script.swarm.leaseNanos));
    }
    victim.start();
  }

  /** A rollout does not notice a lost disk with a fixed name before it stops the next instance. */
  void loseInstance(Host victim) {
    victim.kill();
    if (script.swarm.has(Feature.EPHEMERAL_NODES)) {
      managed.emptyDisk(victim);
    }
  }

  private void cutOff(Host victim, long nanos) {
    isCut = true;
    List<Host> others = script.hosts.stream().filter(host -> host != victim).toList();
    new ManagedScript(script).part(List.of(victim), others);
    script
        .fabric
        .scheduler()
        .after(
            nanos,
            () -> {
              script.fabric.conditions().healAll();
              isCut = false;
            });
  }

  /**
   * Whether the running members wait in a dispute, except those that are overruled. No machine runs
   * then, so a new ephemeral node must not hold up a corrected release. Rule J15.
   */
  boolean allWaitInDispute(GroupOracle group) {
    List<GroupReport> reports =
        script.hosts.stream()
            .filter(host -> host.isOpen() && !host.isWitness())
            .filter(host -> members(group).contains(host.nodeId()))
            .flatMap(host -> Script.node(host).replica(group.group()).stream())
            .map(LocalReplica::report)
            .filter(each -> each.state() != GroupReport.State.REBUILDING)
            .toList();
    return !reports.isEmpty()
        && reports.stream()
            .allMatch(
                each -> each.state() == GroupReport.State.WAITING && each.dispute().isPresent());
  }

  /** Whether a group that has lost a member needs a corrected release to get a new one. */
  boolean needsManualRestart() {
    boolean needs =
        stage.oracle().groups().stream()
            .anyMatch(group ->
                !managed.survivors().containsAll(members(group)) && allWaitInDispute(group));
    hasManualRestarts |= needs;
    return needs;
  }

  /** The majority returns with the disk of the node that the operator has restarted. */
  private boolean isRestartedByHand(GroupOracle group) {
    Set<Integer> members = members(group);
    return hasManualRestarts
        && 2 * members.stream().filter(managed.survivors()::contains).count() > members.size();
  }

  static Set<Integer> members(GroupOracle group) {
    return group.chosen().members(group.chosen().version());
  }

  private boolean survives(GroupOracle group, List<Host> lost) {
    Set<Integer> members = members(group);
    long running =
        script.hosts.stream()
            .filter(host -> host.isUp() && members.contains(host.nodeId()) && !lost.contains(host))
            .count();
    return 2 * running > members.size();
  }
}
