package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.CheckpointForger;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.NetworkConditions;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Subjects;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cluster in which {@link ClockJumps} plays. It has the sizes and network faults of a scripted
 * seed.
 */
@NullMarked
public final class ClockJumpsRun {

  private final Scheduler scheduler = new Scheduler();
  private final Trace trace = new Trace(scheduler, true, false);
  private final Judge judge = new Judge(trace);
  private final Figures figures = new Figures();
  private final Swarm swarm;
  private final Script script;
  private final ClockJumps jumps;

  public ClockJumpsRun(long number) {
    Draws draws = new Draws(number);
    swarm = Subjects.swarmOf(draws, new Seed(Scenario.FORKS, number));
    NetworkConditions conditions = new NetworkConditions(swarm, draws);
    CheckpointForger forger = new CheckpointForger(conditions, draws.of("forged names"), figures);
    Fabric fabric = new Fabric(scheduler, conditions, trace, figures, judge, forger);
    List<Host> hosts = new ArrayList<>();
    for (int id = 1; id <= swarm.founders; id++) {
      hosts.add(
          new Host(id, swarm, fabric, judge, draws, this::options, process -> StepObserver.NONE));
    }
    script = new Script(swarm, fabric, hosts, draws.of("script"), scheduler::step);
    jumps = new ClockJumps(script);
  }

  /** Runs a seed and returns its failure, or null. Broken variants are run by reflection. */
  public static @Nullable String failureOf(long number) {
    return new ClockJumpsRun(number).play().failure();
  }

  public SimulatedRun.Result play() {
    jumps.play();
    return new SimulatedRun.Result(
        swarm.seed,
        swarm.toString(),
        judge.failure(),
        trace.hash(),
        trace.timelines(),
        figures.counts());
  }

  private NodeOptions options(SimProcess process) {
    GroupOptions group =
        GroupOptions.builder(0)
            .foundingMembers(script.hosts.stream().map(Host::member).toList())
            .machine(new Observed(script.machine(process.host())))
            .windowInstances(swarm.window)
            .maxValueBytes(swarm.maxValueBytes)
            .maxProposalBytes(swarm.maxProposalBytes())
            .maxPendingProposals(swarm.maxPending)
            .maxPendingBytes(swarm.maxPendingBytes)
            .proposeTimeout(Duration.ofNanos(swarm.timeoutNanos))
            .checkpointInstances(swarm.checkpointInstances)
            .keptCheckpoints(swarm.keptCheckpoints)
            .keptInstances(swarm.keptInstances)
            .retryPeriod(Duration.ofNanos(swarm.retryNanos))
            .maxElectionDelay(Duration.ofNanos(swarm.electionNanos))
            .build();
    return NodeOptions.builder()
        .mayFound(true)
        .self(process.host().member())
        .dataDirectory(Path.of("/data").toAbsolutePath())
        .lease(Duration.ofNanos(swarm.leaseNanos))
        .groupLoops(swarm.groupLoops)
        .maxIncomingBytes(swarm.maxIncoming)
        .diskReserveBytes(1 << 20)
        .group(group)
        .build();
  }

  /** Shows each execution of a machine to the checks. */
  private final class Observed implements StateMachine {
    private final StateMachine machine;

    Observed(StateMachine machine) {
      this.machine = machine;
    }

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      jumps.executed(execution);
      return machine.execute(execution);
    }

    @Override
    public long executedUpTo() {
      return machine.executedUpTo();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return machine.checkpoint();
    }
  }
}
