package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.testkit.sim.checks.ChosenLog;
import io.github.skywalker.testkit.sim.checks.CountingMachine;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.CatalogOperator;
import io.github.skywalker.testkit.sim.loads.Deployment;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;

/**
 * The run of the machines of a user in a managed cluster. Groups move while clients send requests
 * and faults occur. Then the faults end, and the cluster must converge.
 */
final class ManagedExperiment {

  private final Script script;
  private final Agenda agenda;
  private final Oracle oracle;
  private final FaultInjector faults;
  private final HostedMachines hosted;
  private final RunOptions options;
  private final ManagedHosts managed;
  private final RoutedClients clients;
  private final CatalogOperator operator;
  private final Convergence convergence;

  private ManagedExperiment(Stage stage) {
    script = stage.script();
    agenda = stage.agenda();
    oracle = stage.oracle();
    faults = stage.faults();
    hosted = stage.hosted();
    options = stage.options();
    managed = new ManagedHosts(script);
    clients = new RoutedClients(script, agenda, hosted);
    operator = new CatalogOperator(script, agenda, oracle, managed);
    convergence = new Convergence(script, oracle, managed, operator, clients);
  }

  static ScenarioScript scriptOn(Stage stage) {
    ManagedExperiment run = new ManagedExperiment(stage);
    return new ScenarioScript(run::node, run::play);
  }

  private NodeOptions node(SimProcess process, NodeOptions.Builder node) {
    Host host = process.host();
    GroupType type =
        new GroupType() {
          @Override
          public void configure(GroupOptions.Builder group) {
            addMachines(process, options.limit(group));
          }

          @Override
          public void removed(int group) {
            hosted.removed(process, group);
          }
        };
    return node.witness(managed.isWitness(host)).managed(managed.options(host, type)).build();
  }

  private void addMachines(SimProcess process, GroupOptions.Builder group) {
    Host host = process.host();
    script.fabric.trace().event(host.id(), "opens group %d", group.id());
    hosted.addTo(
        group,
        process,
        (id, durableUpTo) ->
            new CountingMachine(
                id, host, clients.history(group.id(), id), durableUpTo, script.fabric.judge()));
  }

  /** The groups exist before the faults begin, and a last drain moves at least one of them. */
  private void play() {
    script.hosts.forEach(Host::start);
    managed.watch();
    operator.nameGroups();
    if (!convergence.await(0)) {
      return;
    }
    Deployment deployment = new Deployment(script, agenda.draws(), faults.crashes(), hosted);
    deployment.begin();
    operator.beginMoves();
    clients.begin(operator);
    faults.begin();
    script.pass(script.swarm.runNanos);
    agenda.stop();
    if (!convergence.endFaults()) {
      return;
    }
    script.await(deployment::missing);
    if (convergence.await(0)) {
      ChosenLog log = oracle.group(operator.groups().get(0).id).chosen();
      convergence.await(log.members(log.version()).first());
    }
  }
}
