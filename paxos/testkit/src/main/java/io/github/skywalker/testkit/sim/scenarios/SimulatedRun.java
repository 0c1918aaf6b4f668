package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.Machines;
import io.github.skywalker.testkit.sim.checks.Operations;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.checks.SecondRun;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.QueryClients;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Bias;
import io.github.skywalker.testkit.sim.world.CheckpointForger;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.NetworkConditions;
import io.github.skywalker.testkit.sim.world.Reduction;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import io.github.skywalker.util.Rare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;

/** One run of the simulator: a cluster with its clients and faults, all determined by one seed. */
public final class SimulatedRun {

  /** More events than any run needs. A run that exceeds this limit is in an endless loop. */
  private static final long MAX_EVENTS = 20_000_000;

  /**
   * The result of a run.
   *
   * @param failure the broken invariant, with details; null if none was broken
   * @param hash a hash of all events, which is the same for each run of the seed
   * @param timelines the last events of each node; empty unless they were recorded
   */
  public record Result(
      Seed seed,
      String configuration,
      String failure,
      long hash,
      String timelines,
      SortedMap<String, Long> figures) {}

  private final Swarm swarm;
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace;
  private final Judge judge;
  private final Figures figures = new Figures();

  /** The machines of a user; null in the tests of the protocol. */
  private final HostedMachines hosted;

  private final Oracle oracle;
  private final Draws draws;
  private final Agenda agenda;
  private final Script script;
  private final RunOptions options;
  private final ScenarioScript scenario;

  private SimulatedRun(
      Seed seed,
      Bias bias,
      boolean keepsLines,
      Reduction reduction,
      Experiment experiment,
      Function<Stage, ScenarioScript> scripts) {
    draws = new Draws(seed.number());
    swarm = new Swarm(draws, seed, bias, reduction, experiment);
    agenda = new Agenda(scheduler, draws, reduction);
    Machines machines = new Machines(swarm, draws);
    trace = new Trace(scheduler, keepsLines, experiment != null);
    judge = new Judge(trace);
    NetworkConditions conditions = new NetworkConditions(swarm, draws);
    CheckpointForger forger = new CheckpointForger(conditions, draws.of("forged names"), figures);
    Fabric fabric = new Fabric(scheduler, conditions, trace, figures, judge, forger);
    TreeSet<Integer> founders = new TreeSet<>();
    for (int id = 1; id <= swarm.founders; id++) {
      founders.add(id);
    }
    Operations operations = new Operations();
    oracle = new Oracle(swarm, founders, judge, operations, figures, trace, scheduler);
    hosted =
        experiment == null ? null : new HostedMachines(experiment, oracle, machines, judge, trace);
    options = new RunOptions(swarm, judge, figures);
    List<Host> hosts = new ArrayList<>();
    for (int id = 1; id <= swarm.allNodes(); id++) {
      hosts.add(new Host(id, swarm, fabric, judge, draws, this::nodeOptions, oracle::watch));
    }
    script = new Script(swarm, fabric, hosts, draws.of("script"), this::step);
    if (!seed.scenario().isScripted() && !seed.scenario().isManaged()) {
      hosts.forEach(oracle::watchDisk);
    }
    FaultInjector faults = new FaultInjector(script, agenda, oracle);
    scenario =
        scripts.apply(
            new Stage(
                script, agenda, oracle, faults, operations, machines, hosted, options, this::step));
  }

  /**
   * Runs a seed without the parts that a reduction leaves out.
   *
   * @param keepsLines whether to record timelines
   * @param scripts creates the script for the scenario of the seed
   */
  static SimulatedRun play(
      Seed seed,
      Bias bias,
      boolean keepsLines,
      Reduction reduction,
      Function<Stage, ScenarioScript> scripts) {
    SimulatedRun simulation = new SimulatedRun(seed, bias, keepsLines, reduction, null, scripts);
    simulation.play();
    return simulation;
  }

  /** Runs a seed with the machines of a user. */
  static SimulatedRun play(
      Seed seed,
      Experiment experiment,
      Reduction reduction,
      Function<Stage, ScenarioScript> scripts) {
    Bias bias = Bias.ofExperiment(seed.scenario().isManaged());
    SimulatedRun simulation = new SimulatedRun(seed, bias, false, reduction, experiment, scripts);
    try (HostedMachines hosted = simulation.hosted) {
      simulation.play();
      hosted.count(simulation.figures);
      if (!simulation.judge.hasFailed()) {
        new SecondRun(hosted, simulation.judge, simulation.draws.of("replay")).run();
      }
    }
    return simulation;
  }

  /** Describes a run in which the commands of a user had no effect; null for any other. */
  String missingEffect() {
    return hosted.outputs().missingEffect();
  }

  /** The events that users of the library understand. */
  List<String> events() {
    return trace.events();
  }

  /** The kinds of faults in the run. */
  Set<Fault> faults() {
    return swarm.faults;
  }

  /** The names of the random draws for the configuration. */
  public Set<String> draws() {
    return swarm.drawn();
  }

  /** The acts of the run, each with a note. */
  Map<Agenda.ActionId, String> acts() {
    return agenda.played();
  }

  private NodeOptions nodeOptions(SimProcess process) {
    return scenario.nodes().apply(process, options.node());
  }

  private void play() {
    if (hosted != null) {
      new QueryClients(script, agenda, hosted).begin();
    }
    Rare.listen(mark -> figures.count(Figures.RARE + mark), scenario.steps());
    if (hosted == null && !judge.hasFailed()) {
      new ServiceCheck(script).addOutage(draws.of("last outage"));
    }
    figures.count("seeds");
    figures.count("seeds with " + swarm.founders + " founders");
    if (swarm.faults.isEmpty()) {
      figures.count("seeds without faults");
    }
    swarm.faults.forEach(fault -> figures.count("seeds with " + fault));
    figures.add("simulated milliseconds", scheduler.now() / 1_000_000);
    figures.add("events", scheduler.events());
  }

  private void step() {
    scheduler.step();
    oracle.afterEvent();
    if (scheduler.events() > MAX_EVENTS) {
      judge.fail("liveness", "%d events, and no end", scheduler.events());
    }
  }

  public Result result() {
    return new Result(
        swarm.seed,
        swarm.toString(),
        judge.failure(),
        trace.hash(),
        trace.timelines(),
        figures.counts());
  }
}
