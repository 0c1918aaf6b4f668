package io.github.skywalker.testkit.sim.faults;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.ObservedReplica;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Puts the data directory of one node back to an earlier copy, or empties it, several times in a
 * run.
 *
 * <p>No protocol survives the loss of votes that only one node holds. So the copy is put back only
 * when all other members know everything that the node has voted for and have promised no lower
 * ballot, and when the leases that it has granted have run out; see {@link #isAhead}. Then no
 * acknowledged value may be lost, even if the other members do not notice the rollback.
 */
final class Rollbacks {

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Crashes crashes;
  private final Figures figures;
  private final Trace trace;
  private final Host node;
  private CrashDisk copy;
  private boolean waiting;

  Rollbacks(Script script, Agenda agenda, Oracle oracle, Crashes crashes) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.crashes = crashes;
    this.figures = script.fabric.figures();
    this.trace = script.fabric.trace();
    this.node =
        script.hosts.get(agenda.draws().of("who is put back").nextInt(script.swarm.founders));
  }

  /**
   * Copies the data directory, empties it, or puts the copy back. The node may run while it is
   * copied. The directory is emptied only if all other nodes know its data id, as they refuse the
   * node then.
   */
  void inject(SplittableRandom random) {
    if (swarm.founders < 3 || !node.isUp() || waiting) {
      return; // The other members must be a majority.
    }
    boolean isManaged = swarm.seed.scenario().isManaged();
    if (isManaged && ManagedHosts.clusterOf(node).isEmpty()) {
      return; // Such a copy could found another cluster.
    }
    // A managed node gets another id with an empty directory.
    boolean isKnown = !isManaged && fabric.knowsAll(node, hosts);
    if (random.nextInt(4) == 0) {
      trace.line(node.id(), "its data directory is copied while it runs");
      copyDirectory();
      return;
    }
    node.kill();
    if (copy != null && isKnown && random.nextInt(4) == 0) {
      figures.count("data directories emptied");
      trace.line(node.id(), "its data directory is emptied");
      node.loseDisk();
      crashes.startLater(random, node);
    } else if (copy == null || random.nextInt(4) == 0) {
      trace.line(node.id(), "its data directory is copied");
      copyDirectory();
      crashes.startLater(random, node);
    } else {
      waiting = true;
      scheduler.after(2 * swarm.leaseNanos, () -> putBack(random));
    }
  }

  private void copyDirectory() {
    copy = node.copyFiles();
    oracle.groups().forEach(group -> group.observed(node).copied());
  }

  private void putBack(SplittableRandom random) {
    if (agenda.hasStopped()) {
      return; // The liveness phase starts the node with its own directory.
    }
    if (isAhead()) {
      scheduler.after(swarm.retryNanos, () -> putBack(random));
      return;
    }
    waiting = false;
    figures.count("data directories put back");
    trace.line(node.id(), "its data directory is put back to the copy");
    node.putBack(copy);
    oracle.groups().forEach(group -> group.observed(node).putBack());
    crashes.startLater(random, node);
  }

  /**
   * Whether another member lacks a value that the node has voted for, or has promised a lower
   * ballot.
   */
  private boolean isAhead() {
    for (GroupOracle group : oracle.groups()) {
      ObservedReplica own = group.observed(node);
      long votedUpTo = own.votes().keySet().stream().mapToLong(at -> at).max().orElse(0);
      for (Host other : hosts) {
        boolean counts =
            other != node
                && !group.isLeaving()
                && group.chosen().members(group.chosen().version()).contains(other.nodeId());
        if (counts && !holds(group.observed(other), own, votedUpTo)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean holds(ObservedReplica observed, ObservedReplica own, long votedUpTo) {
    return observed.replica() != null
        && observed.replica().chosenUpTo() >= votedUpTo
        && !own.durable().above(observed.durable());
  }
}
