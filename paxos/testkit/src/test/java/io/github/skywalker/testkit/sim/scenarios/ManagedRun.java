package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.testkit.sim.checks.CountingMachine;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.BusyOperator;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * The run of a managed cluster. Nodes join, and groups are created, moved and deleted, while
 * clients send requests and faults occur. Then the faults end, and the cluster must converge.
 * Finally it gets one more task, for a rule that holds only in a working network.
 *
 * <p>The cluster has 4 to 8 nodes with random ids, in 1 to 4 zones. An operator creates, resizes
 * and deletes groups, drains nodes, and pauses moves. The scenario {@code managed} also stops whole
 * zones and empties disks. In one of five seeds, a directory is rolled back or used by a second
 * process instead. No values are forged.
 *
 * <p>Each group and the catalog get the checks of static groups, also across the removal and the
 * return of a replica. These checks are added:
 *
 * <ul>
 *   <li>All nodes join the same cluster.
 *   <li>Proposals are executed once and in order, their results and outputs are true, and no
 *       linearizable query misses an execution.
 *   <li>A new member has all values that any replica knew three leases before, and no group has
 *       fewer members than were ever requested.
 *   <li>A node drops a replica only if the group is deleted, or no longer needs it.
 *   <li>After the faults, no single move would improve the zones or the counts, and the catalog
 *       equals the memberships in the logs. Surplus replicas, their checkpoints and lost nodes are
 *       gone. Each node serves each group, and all groups become silent. This is not required if a
 *       group has lost the disks of its majority.
 * </ul>
 *
 * <p>The last task is one of these:
 *
 * <ul>
 *   <li>a drain, also past a node that cannot open groups;
 *   <li>an empty disk at a known address, or empty disks at all join addresses;
 *   <li>two nodes that are down at once;
 *   <li>a node of another cluster;
 *   <li>the recovery of a group, with a crash during the copy;
 *   <li>the recovery of the catalog.
 * </ul>
 */
final class ManagedRun {

  /** The longest time that most runs give the founders before the faults begin, in leases. */
  private static final int FOUNDING_LEASES = 6;

  private final Script script;
  private final Swarm swarm;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final SplittableRandom random;
  private final Agenda agenda;
  private final FaultInjector faults;
  private final ManagedHosts managed;
  private final RoutedClients clients;
  private final BusyOperator operator;
  private final Convergence convergence;
  private final Oracle oracle;

  /** Null in all other scenarios. */
  private final FeedsRun feeds;

  /** Whether the next host that opens a group becomes {@link #broken}. */
  private boolean breaksNextTarget;

  /** The host that cannot open groups; null if there is none. */
  private Host broken;

  ManagedRun(Script script, Agenda agenda, Oracle oracle, FaultInjector faults) {
    this.script = script;
    this.swarm = script.swarm;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.random = script.random;
    this.agenda = agenda;
    this.faults = faults;
    this.oracle = oracle;
    this.managed = new ManagedHosts(script);
    this.clients = new RoutedClients(script, agenda, null);
    this.operator = new BusyOperator(script, agenda, oracle, faults.crashes(), managed);
    this.convergence = new Convergence(script, oracle, managed, operator, clients);
    this.feeds =
        swarm.seed.scenario() == Scenario.FEEDS
            ? new FeedsRun(script, agenda, oracle, faults, managed, operator, clients)
            : null;
  }

  /** Returns the options of a process, whose groups get some limits. */
  ManagedOptions options(SimProcess process, UnaryOperator<GroupOptions.Builder> limits) {
    Host host = process.host();
    return managed.options(
        host, group -> addMachine(host, limits.apply(unlessBroken(host, group))));
  }

  private void addMachine(Host host, GroupOptions.Builder group) {
    if (feeds != null) {
      group.machine(feeds.machine(host, group.id()));
    } else {
      int id = swarm.machineId(0);
      group.machine(
          new CountingMachine(id, host, clients.history(group.id(), id), 0, fabric.judge()));
    }
  }

  private GroupOptions.Builder unlessBroken(Host host, GroupOptions.Builder group) {
    if (breaksNextTarget) {
      breaksNextTarget = false;
      broken = host;
    }
    if (host == broken) {
      throw new IllegalStateException("The machines cannot be created");
    }
    return group;
  }

  boolean isWitness(Host host) {
    return managed.isWitness(host);
  }

  void play() {
    playWithFaults();
    oracle.groups().forEach(convergence::checkWitnesses);
  }

  private void playWithFaults() {
    for (Host host : hosts) {
      boolean isLate = host.id() > 3 && random.nextBoolean();
      fabric
          .scheduler()
          .after(random.nextLong(isLate ? swarm.runNanos / 2 : swarm.leaseNanos), host::start);
    }
    if (agenda.draws().of("founder cut off").nextInt(6) == 0) {
      cutOffAtFirst(hosts.get(0));
    }
    managed.watch();
    if (random.nextInt(4) != 0) {
      for (int left = FOUNDING_LEASES; left > 0 && !managed.hasJoined(hosts.get(0)); left--) {
        script.pass(swarm.leaseNanos);
      }
    }
    operator.begin();
    if (feeds != null) {
      feeds.begin(() -> true);
    }
    clients.begin(operator);
    faults.begin();
    script.pass(swarm.runNanos);
    agenda.stop();
    faults.end();
    if (convergence.endFaults() && convergence.await(0)) {
      fabric.figures().count("managed clusters converged");
      if (feeds != null) {
        feeds.end(convergence::awaitSilence);
      } else {
        convergence.awaitSilence();
        if (managed.fullHosts().equals(hosts)
            || new WitnessTasks(script, managed, clients, convergence).play()) {
          playLastTask();
        }
      }
    }
  }

  /** Keeps a founder from all other nodes for longer than the founding delay. Rule J3. */
  private void cutOffAtFirst(Host founder) {
    for (Host other : hosts) {
      fabric.conditions().cut(founder.id(), other.id());
      fabric.conditions().cut(other.id(), founder.id());
    }
    fabric.scheduler().after(FOUNDING_LEASES * swarm.leaseNanos, fabric.conditions()::healAll);
  }

  /* The last tasks. */

  private void playLastTask() {
    Host host = hosts.get(random.nextInt(hosts.size()));
    Host last = hosts.get(hosts.size() - 1);
    IntSummaryStatistics sizes =
        ManagedHosts.layout(host).groups().stream()
            .filter(group -> group.id() != Catalog.GROUP)
            .mapToInt(Layout.Group::wantedReplicas)
            .summaryStatistics();
    boolean hasRoom = sizes.getMax() < hosts.size() && hosts.size() > 3;
    boolean keepsMajorities = sizes.getMin() >= 3;
    int task = random.nextInt(3);
    int rareTask = agenda.draws().of("rare last task").nextInt(6);
    if (hasRoom
        && keepsMajorities
        && managed.replacesSoon()
        && managed.areTwoMany()
        && hosts.size() >= 5) {
      stopTwo(hosts.get(random.nextInt(hosts.size() - 1)), last);
    } else if (rareTask == 5 && task == 2) {
      new CatalogLoss(script, oracle, managed, clients).play();
    } else if (rareTask == 0) {
      new GroupRecovery(script, oracle, clients).play();
    } else if (task == 1 && sizes.getMax() + 2 <= managed.fullHosts().size() && rareTask < 3) {
      drainPastBrokenTarget(host);
    } else if (task == 0 && keepsMajorities && managed.mayLoseDisk(host)) {
      replaceAtAddress(host);
    } else if (task == 1 && hasRoom) {
      fabric.figures().count("last task: drain");
      convergence.await(host.nodeId());
    } else if (managed.joinHosts().contains(last)) {
      fabric.figures().count("last task: none");
    } else if (random.nextBoolean() || managed.isWitness(last)) { // A witness founds no cluster.
      new EmptyJoinHosts(script, managed).play();
    } else {
      addStranger(last);
    }
  }

  /**
   * Two nodes that are down keep their replicas. When one returns, the other is replaced. Rule G5.
   */
  private void stopTwo(Host returning, Host lost) {
    fabric.figures().count("last task: two nodes down");
    Host observer =
        hosts.stream().filter(host -> host != returning && host != lost).findFirst().orElseThrow();
    List<List<Integer>> before = members(observer);
    returning.kill();
    lost.kill();
    script.pass(2 * managed.replaceNanos());
    if (!before.equals(members(observer))) {
      fabric
          .judge()
          .fail("no moves while many nodes are down", "%s became %s", before, members(observer));
    }
    returning.start();
    convergence.await(0);
  }

  private static List<List<Integer>> members(Host observer) {
    return ManagedHosts.layout(observer).groups().stream().map(Evenness::members).toList();
  }

  /** The first target of a move cannot open any group, and the drain must end anyway. Rule G8. */
  private void drainPastBrokenTarget(Host drained) {
    fabric.figures().count("last task: drain past a broken node");
    breaksNextTarget = true;
    script.call(
        "the drain", () -> Script.node(drained).control().catalog().drain(drained.nodeId()));
    script.await(
        "the end of the drain",
        () ->
            ManagedHosts.layout(drained).groups().stream()
                .filter(group -> group.id() != Catalog.GROUP)
                .noneMatch(group -> Evenness.members(group).contains(drained.nodeId())));
    breaksNextTarget = false;
    broken = null;
  }

  /** An empty node takes the place of the node that had its address. Rule J4. */
  private void replaceAtAddress(Host host) {
    fabric.figures().count("last task: empty disk");
    managed.emptyDisk(host);
    host.start();
    convergence.await(0);
  }

  /** A node of another cluster gets the join addresses of this one, and stays outside. Rule J2. */
  private void addStranger(Host host) {
    fabric.figures().count("last task: node of another cluster");
    host.loseDisk(); // The oracle ignores the host from now on.
    managed.setStranger(host, true);
    host.start();
    script.await("a second cluster", () -> Script.node(host).health().problems().isEmpty());
    host.kill();
    managed.setStranger(host, false);
    host.start();
    script.pass(3 * swarm.leaseNanos);
    if (host.process().network().isConnectedWithAny()) {
      fabric
          .judge()
          .fail("one cluster", "host %d is connected with a node of another cluster", host.id());
    }
  }
}
