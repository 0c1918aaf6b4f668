package io.github.skywalker.testkit.sim.faults;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status.Fate;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimNetwork;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Starts a second process of a node, on a copy of its data directory, while the first process runs.
 * The copy is taken while the node runs, or after it was killed. In the latter case, the first
 * process is the one that was started again, and the second process continues from the same state.
 *
 * <p>The first process must continue. The second process must halt, and must not report that a
 * proposal was executed. This holds as long as the other nodes can reach the first process. So a
 * second process starts only when all founders are connected, and the scenario has no faults that
 * cut them off from each other.
 */
final class SecondProcesses {

  /** The time after which a second process must be refused by other nodes, in leases. */
  private static final int MAX_LEASES = 4;

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Crashes crashes;
  private final Judge judge;
  private final Figures figures;
  private final Trace trace;
  private final Host node;
  private CrashDisk copy;
  private Host second;

  SecondProcesses(Script script, Agenda agenda, Crashes crashes) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.crashes = crashes;
    this.judge = script.fabric.judge();
    this.figures = script.fabric.figures();
    this.trace = script.fabric.trace();
    this.node =
        script.hosts.get(agenda.draws().of("who has two processes").nextInt(script.swarm.founders));
  }

  /** Copies the directory, or starts a second process on the copy. */
  void inject(SplittableRandom random) {
    if (swarm.founders < 3 || second != null || !areConnected()) {
      return;
    }
    if (copy == null || random.nextInt(3) == 0) {
      boolean isKilled = random.nextBoolean();
      trace.line(node.id(), "its data directory is copied");
      if (isKilled) {
        node.kill();
        crashes.startLater(random, node);
      }
      copy = node.copyFiles();
    } else {
      begin(random);
    }
  }

  /** Whether all founders run and are connected with each other. */
  private boolean areConnected() {
    for (Host host : hosts.subList(0, swarm.founders)) {
      SimNetwork network = fabric.at(host.id());
      boolean isJoining =
          swarm.seed.scenario().isManaged()
              && host.isOpen()
              && !Script.node(host).health().problems().isEmpty();
      if (!host.isOpen() || isJoining || network == null || !network.isConnectedWithAll()) {
        return false;
      }
    }
    return true;
  }

  private void begin(SplittableRandom random) {
    figures.count("second processes");
    trace.line(node.id(), "a second process starts on the copy");
    second = node.secondProcess(copy);
    second.start();
    if (!second.isUp()) {
      judge.fail("one process for each node", "the second process of node %d ends", node.id());
      return;
    }
    SimProcess process = second.process();
    scheduler.after(random.nextLong(swarm.electionNanos), () -> propose(process));
    scheduler.after(MAX_LEASES * swarm.leaseNanos, () -> checkExcluded(process));
  }

  /** Proposes a value at the second process. */
  private void propose(SimProcess process) {
    if (swarm.seed.scenario().isManaged()) {
      process.run(
          "a command",
          () -> {
            var _ = process.api().control().catalog().resumeMoves().thenRun(this::executed);
          });
      return;
    }
    process.run(
        "a proposal",
        () ->
            process
                .api()
                .propose(
                    0,
                    new byte[Long.BYTES],
                    ProposeOptions.DEFAULT.withMachine(swarm.machineId(0)),
                    this::answered));
  }

  private void answered(ProposeResult result) {
    if (result.status().fate() == Fate.APPLIED) {
      executed();
    }
  }

  private void executed() {
    judge.fail(
        "one process for each node",
        "the second process of node %d answers that a proposal was executed",
        node.id());
  }

  private void checkExcluded(SimProcess process) {
    if (!process.isAlive()) {
      return;
    }
    if (!fabric.exclusions().isExcluded(process)) {
      judge.fail(
          "one process for each node", "no node refuses the second process of node %d", node.id());
    }
    end();
  }

  /** Ends the second process. This must come before any node is cut off from the first process. */
  void end() {
    if (second != null) {
      second.kill();
      second = null;
    }
  }
}
