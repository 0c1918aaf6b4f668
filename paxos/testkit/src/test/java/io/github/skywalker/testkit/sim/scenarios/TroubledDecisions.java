package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.loads.DisputeOperator;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.loads.SpecialRequests;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The last steps of {@link Deployments}. A decision names a replica whose digest no other one has,
 * and a fault follows before the others have fetched its state. Random faults rarely hit that
 * moment. Rules J16, K3.
 */
@NullMarked
final class TroubledDecisions {
  /** The longest wait for the decision, in quarters of a lease. Each has one proposal. */
  private static final int MAX_QUARTERS = 32;

  private final Script script;
  private final ReleasedMachines releases;
  private final RoutedClients clients;
  private final DisputeOperator disputes;
  private final SpecialRequests requests;

  TroubledDecisions(
      Script script,
      ReleasedMachines releases,
      RoutedClients clients,
      DisputeOperator disputes,
      SpecialRequests requests) {
    this.script = script;
    this.releases = releases;
    this.clients = clients;
    this.disputes = disputes;
    this.requests = requests;
  }

  /** Returns the steps that the features of the run allow. */
  List<Runnable> steps(Orchestrator orchestrator, RolloutFaults faults) {
    List<Runnable> steps = new ArrayList<>();
    if (script.swarm.has(Feature.DISPUTES) && script.swarm.has(Feature.SKIPS)) {
      steps.add(() -> stopNamedMachine(orchestrator, faults));
    }
    if (script.swarm.has(Feature.DISPUTES) && script.swarm.has(Feature.EPHEMERAL_NODES)) {
      steps.add(() -> loseNamedState(orchestrator, faults));
    }
    return steps;
  }

  private ReferenceExecution group() {
    return releases.groups().get(0);
  }

  /** The overruled replicas then need a state beyond a command that only a skip can pass. */
  private void stopNamedMachine(Orchestrator orchestrator, RolloutFaults faults) {
    var _ =
        decide(orchestrator, faults, named -> requests.proposeBad(named, group().group().group()));
  }

  /** The group keeps its majority, so the replacement must wait for it. */
  private void loseNamedState(Orchestrator orchestrator, RolloutFaults faults) {
    int[] lost = new int[1];
    Optional<Host> replaced =
        decide(
            orchestrator,
            faults,
            named -> {
              lost[0] = named.nodeId();
              faults.loseInstance(named);
              named.start();
            });
    if (replaced.isEmpty()) {
      return;
    }
    Host host = replaced.get();
    boolean[] hasWaitedInDispute = new boolean[1]; // A node that has arrived does not wait again.
    orchestrator.await(() -> {
      hasWaitedInDispute[0] |= faults.allWaitInDispute(group().group());
      return Orchestrator.isReady(host) ? null : "the replacement of the keeper";
    });
    if (RolloutFaults.members(group().group()).contains(lost[0]) && !hasWaitedInDispute[0]) {
      script
          .fabric
          .judge()
          .fail(
              "a new instance is ready only when the groups have their members",
              "host %d is ready, and group %d still has the lost node %d",
              host.id(),
              group().group().group(),
              lost[0]);
    }
  }

  /** Returns the named host; empty if no decision has named it in time. */
  private Optional<Host> decide(
      Orchestrator orchestrator, RolloutFaults faults, Consumer<Host> fault) {
    Optional<Host> found =
        releases.soundMembers(group()).stream()
            .filter(orchestrator.instances()::contains)
            .filter(faults::mayStop)
            .findFirst();
    if (found.isEmpty()) {
      return found;
    }
    Host named = found.get();
    int group = group().group().group();
    boolean[] isDecided = new boolean[1];
    disputes.singleOut(
        named,
        group,
        () -> {
          isDecided[0] = true;
          script.fabric.figures().count("faults right after a decision");
          fault.accept(named);
        });
    for (int i = 0; i < MAX_QUARTERS && !isDecided[0]; i++) {
      clients.propose(named, group, 0, result -> {});
      long end = script.fabric.scheduler().now() + script.swarm.leaseNanos / 4;
      orchestrator.await(
          () -> isDecided[0] || script.fabric.scheduler().now() >= end ? null : "a decision");
    }
    disputes.singleOutNone();
    return found.filter(host -> isDecided[0]);
  }
}
