package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.testkit.sim.checks.Build;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A second deployment of ephemeral nodes in the same network, with the same cluster name and its
 * own join name. Each deployment gets an address that the name of the other may still list. No node
 * may join the wrong cluster. Rule J11.
 */
@NullMarked
final class Neighbour implements Orchestrator.Application {
  private static final Address NAME = new Address("neighbours", 7000);

  private final Stage stage;
  private final Script script;
  private final Orchestrator own;
  private final Orchestrator.Application ownApplication;
  private final List<Host> hosts = new ArrayList<>();

  /**
   * Creates the neighbour of a deployment.
   *
   * @param own the deployment of the run
   */
  Neighbour(Stage stage, Orchestrator own, Orchestrator.Application ownApplication) {
    this.stage = stage;
    this.script = stage.script();
    this.own = own;
    this.ownApplication = ownApplication;
  }

  void play() {
    Host shared = own.instances().get(script.random.nextInt(own.instances().size()));
    Draws draws = new Draws(script.random.nextLong());
    hosts.add(newHost(shared.id(), draws));
    for (int i = 1; i <= Swarm.HOSTS_OF_NEIGHBOUR; i++) {
      hosts.add(newHost(script.hosts.size() + i, draws));
    }
    Orchestrator other = new Orchestrator(script, NAME, hosts, hosts, own.wanted(), this);

    own.replace(shared);
    own.awaitTerminations();
    other.scale(3);

    other.replace(hosts.get(0));
    other.awaitTerminations();
    own.prefer(shared);
    own.replace(own.instances().get(0));
    other.awaitReady();

    hosts.forEach(Host::kill);
    script.fabric.figures().count(Feature.NEIGHBOURS.figure());
  }

  private Host newHost(int id, Draws draws) {
    Host host =
        new Host(
            id,
            script.swarm,
            script.fabric,
            script.fabric.judge(),
            draws,
            this::options,
            stage.oracle()::watch);
    wipe(host);
    return host;
  }

  private NodeOptions options(SimProcess process) {
    ManagedOptions managed =
        ManagedOptions.builder()
            .ephemeral(true)
            .address(ManagedHosts.address(process.host()))
            .join(NAME.toString())
            .foundingDelay(Duration.ofNanos(2 * script.swarm.leaseNanos))
            .groupType(ManagedHosts.TYPE, group -> group.machine(execution -> null))
            .build();
    return stage.options().node().managed(managed).build();
  }

  @Override
  public void install(Host host, Build build) {}

  @Override
  public void wipe(Host host) {
    host.loseDisk(); // The oracle ignores such a host.
  }

  @Override
  public void meanwhile() {
    ownApplication.meanwhile();
    Set<String> shared = clustersOf(hosts);
    shared.retainAll(clustersOf(script.hosts));
    if (!shared.isEmpty()) {
      script
          .fabric
          .judge()
          .fail("a node joins only its own cluster", "both deployments have nodes of %s", shared);
    }
  }

  private static Set<String> clustersOf(List<Host> hosts) {
    Set<String> ids = new HashSet<>();
    hosts.stream().filter(Host::isOpen).map(ManagedHosts::clusterOf).forEach(ids::add);
    ids.remove("");
    return ids;
  }
}
