package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Drains and outages of the full nodes in a managed cluster with witnesses that has converged.
 *
 * <p>Each membership must have enough full members, also while all full nodes but one are drained.
 * Then a zone fails, and all full members of a group fail.
 */
final class WitnessTasks {
  private static final int DRAIN_LEASES = 4;

  private final Script script;
  private final ManagedHosts managed;
  private final RoutedClients clients;
  private final Convergence convergence;

  WitnessTasks(
      Script script, ManagedHosts managed, RoutedClients clients, Convergence convergence) {
    this.script = script;
    this.managed = managed;
    this.clients = clients;
    this.convergence = convergence;
  }

  /** Returns whether the cluster has converged again. */
  boolean play() {
    return drainFullNodes() && loseZone() && loseFullMembers();
  }

  private Layout layout() {
    return ManagedHosts.layout(script.hosts.get(0));
  }

  private List<Host> members(Layout.Group group) {
    return script.hosts.stream()
        .filter(host -> Evenness.members(group).contains(host.nodeId()))
        .toList();
  }

  private boolean survives(Layout.Group group, List<Host> lost) {
    return 2 * members(group).stream().filter(lost::contains).count() < group.replicas().size();
  }

  /** Only one full node takes replicas for a while, and witnesses must not fill in. Rule W6. */
  private boolean drainFullNodes() {
    Catalog catalog = Script.node(script.hosts.get(0)).control().catalog();
    managed.fullHosts().stream()
        .skip(1)
        .forEach(host -> script.call("the drain", () -> catalog.drain(host.nodeId())));
    script.pass(DRAIN_LEASES * script.swarm.leaseNanos);
    return convergence.await(0);
  }

  /** Each node, also a witness, still writes to the groups that keep a majority. Rule W8. */
  private boolean loseZone() {
    String zone = managed.zone(script.hosts.get(script.random.nextInt(2)));
    List<Host> lost =
        script.hosts.stream().filter(host -> managed.zone(host).equals(zone)).toList();
    Layout layout = layout();
    if (managed.hasThreeZones() && !survives(layout.group("").orElseThrow(), lost)) {
      script.fabric.judge().fail("the catalog survives each zone", "%s in %s", zone, layout);
    }
    lost.forEach(Host::cutPower);
    for (Layout.Group group : layout.groups()) {
      if (group.id() != Catalog.GROUP && survives(group, lost)) {
        script.fabric.figures().count("groups written without a zone");
        script.hosts.stream()
            .filter(Host::isUp)
            .forEach(host -> clients.write(host, group.id(), 1));
      }
    }
    lost.forEach(Host::start);
    return convergence.await(0);
  }

  /** A group of which only witnesses run cannot be recovered. Rule W8. */
  private boolean loseFullMembers() {
    Layout layout = layout();
    for (Layout.Group group : layout.groups()) {
      List<Host> lost = members(group).stream().filter(host -> !managed.isWitness(host)).toList();
      Host witness = members(group).stream().filter(managed::isWitness).findFirst().orElse(null);
      if (witness != null && survives(layout.group("").orElseThrow(), lost)) {
        script.fabric.figures().count("groups with only witnesses left");
        Catalog catalog = Script.node(witness).control().catalog();
        lost.forEach(Host::kill);
        script.pass(2 * script.swarm.leaseNanos);
        script.call("the list of outages", catalog::outages);
        CompletableFuture<Integer> recovery = catalog.recoverGroup(group.id());
        script.await("the end of the recovery", recovery::isDone);
        if (!script.hasFailed() && !recovery.isCompletedExceptionally()) {
          script.fabric.judge().fail("no recovery from a witness", "%s is recovered", group);
        }
        lost.forEach(Host::start);
        return convergence.await(0);
      }
    }
    return true;
  }
}
