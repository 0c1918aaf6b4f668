package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.IdleTimedMachine;
import io.github.skywalker.testkit.sim.checks.LatencyCheck;
import io.github.skywalker.testkit.sim.checks.Machines;
import io.github.skywalker.testkit.sim.checks.Operations;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.checks.RecordingMachine;
import io.github.skywalker.testkit.sim.checks.ResultChecker;
import io.github.skywalker.testkit.sim.checks.RightStates;
import io.github.skywalker.testkit.sim.checks.SecondRun;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.BulkyMachine;
import io.github.skywalker.testkit.sim.loads.Clients;
import io.github.skywalker.testkit.sim.loads.Deployment;
import io.github.skywalker.testkit.sim.loads.Operator;
import io.github.skywalker.testkit.sim.loads.Questions;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.CheckpointForger;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.ListMachine;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.NetworkConditions;
import io.github.skywalker.testkit.sim.world.Reduction;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** One run of the simulator: a cluster with its clients and faults, all determined by one seed. */
public final class SimulatedRun {

  /** The number of instances between two comparisons of the states of nodes. */
  private static final int DIGEST_INSTANCES = 8;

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
      SortedMap<String, Long> figures) {

    /** The result of a run in which the simulator itself has thrown an exception. */
    public static Result broken(Seed seed, Throwable fault) {
      return new Result(
          seed,
          new Swarm(new Draws(seed.number()), seed, Reduction.NOTHING, null).toString(),
          "the simulator failed: " + fault,
          0,
          "",
          new TreeMap<>());
    }
  }

  private final Swarm swarm;
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace;
  private final Judge judge;
  private final Figures figures = new Figures();
  private final Operations operations = new Operations();
  private final Machines machines;

  /** The machines of a user; null in the tests of the protocol. */
  private final HostedMachines hosted;

  private final List<Host> hosts = new ArrayList<>();
  private final Fabric fabric;
  private final Oracle oracle;
  private final Clients clients;
  private final FaultInjector faultInjector;
  private final Operator operator;
  private final LatencyCheck latencyCheck;
  private final Draws draws;
  private final Agenda agenda;
  private final Script script;

  /** Null unless the cluster is managed. */
  private final ManagedRun managed;

  /** Null in all other scenarios. */
  private final SendersRun senders;

  /** Null unless {@link Scenario#hasManagedScript}. */
  private final ManagedScript scripted;

  /** Null unless {@link Scenario#hasReleases}. */
  private final ReleasesRun releases;

  /** Null in all other scenarios. */
  private final SharedFiles files;

  /** Null in all other scenarios. */
  private final MixedRun mixed;

  private SimulatedRun(Seed seed, boolean keepsLines, Reduction reduction, Experiment experiment) {
    draws = new Draws(seed.number());
    swarm = new Swarm(draws, seed, reduction, experiment);
    agenda = new Agenda(scheduler, draws, reduction);
    machines = new Machines(swarm, draws);
    trace = new Trace(scheduler, keepsLines, experiment != null);
    judge = new Judge(trace);
    NetworkConditions conditions = new NetworkConditions(swarm, draws);
    CheckpointForger forger = new CheckpointForger(conditions, draws.of("forged names"), figures);
    fabric = new Fabric(scheduler, conditions, trace, figures, judge, forger);
    TreeSet<Integer> founders = new TreeSet<>();
    for (int id = 1; id <= swarm.founders; id++) {
      founders.add(id);
    }
    oracle = new Oracle(swarm, founders, judge, operations, figures, trace, scheduler);
    hosted =
        experiment == null ? null : new HostedMachines(experiment, oracle, machines, judge, trace);
    for (int id = 1; id <= swarm.allNodes(); id++) {
      hosts.add(new Host(id, swarm, fabric, judge, draws, this::options, oracle::watch));
    }
    script = new Script(swarm, fabric, hosts, draws.of("script"), this::step);
    senders = seed.scenario() == Scenario.SENDERS ? new SendersRun(script) : null;
    files = seed.scenario() == Scenario.FILES ? new SharedFiles(script) : null;
    scripted = seed.scenario().hasManagedScript() ? new ManagedScript(script) : null;
    if (!seed.scenario().isScripted() && !seed.scenario().isManaged()) {
      hosts.forEach(oracle::watchDisk);
    }
    latencyCheck =
        new LatencyCheck(swarm, scheduler, agenda, fabric, hosts, oracle, judge, figures);
    ResultChecker results = new ResultChecker(judge, oracle, figures, trace, machines, hosted);
    clients =
        new Clients(
            swarm, agenda, hosts, oracle, operations, results, figures, latencyCheck, hosted);
    operator =
        new Operator(
            swarm,
            scheduler,
            agenda,
            hosts,
            oracle,
            this::options,
            fabric.exclusions(),
            judge,
            figures);
    faultInjector =
        new FaultInjector(swarm, scheduler, agenda, fabric, hosts, oracle, figures, trace);
    releases =
        seed.scenario().hasReleases()
            ? new ReleasesRun(script, agenda, oracle, faultInjector)
            : null;
    mixed = swarm.isMixed() ? new MixedRun(script, agenda, oracle, faultInjector) : null;
    managed =
        seed.scenario().isManaged() && releases == null && mixed == null
            ? new ManagedRun(script, agenda, oracle, faultInjector, hosted)
            : null;
  }

  /**
   * Runs a seed.
   *
   * @param keepsLines whether to record timelines
   */
  public static Result run(Seed seed, boolean keepsLines) {
    return run(seed, keepsLines, Reduction.NOTHING).result();
  }

  /** Runs a seed without the parts that a reduction leaves out. */
  public static SimulatedRun run(Seed seed, boolean keepsLines, Reduction reduction) {
    SimulatedRun simulation = new SimulatedRun(seed, keepsLines, reduction, null);
    simulation.play();
    return simulation;
  }

  /** Runs a seed with the machines of a user. */
  static SimulatedRun run(Seed seed, Experiment experiment, Reduction reduction) {
    SimulatedRun simulation = new SimulatedRun(seed, false, reduction, experiment);
    try (HostedMachines hosted = simulation.hosted) {
      simulation.play();
      hosted.count(simulation.figures);
      if (!simulation.judge.hasFailed()) {
        new SecondRun(hosted, simulation.judge, simulation.draws.of("replay")).run();
      }
    }
    return simulation;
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

  /**
   * Shrinks a failing seed, and describes the rest of the run. {@code MutantLoader} calls this
   * method by reflection.
   */
  public static List<String> shrunk(String seed) {
    return new Shrinker(Seed.parse(seed)).shrink().lines();
  }

  /**
   * Runs a seed and returns its failure, or null. {@code MutantLoader} calls this method by
   * reflection.
   */
  public static String failureOf(String seed) {
    return run(Seed.parse(seed), false).failure();
  }

  private void play() {
    if (hosted != null) {
      new Questions(script, agenda, hosted).begin();
    }
    switch (swarm.seed.scenario()) {
      case FOUNDERS -> new LostFounder(script).play();
      case BRIDGES -> new PartialPartition(script).play();
      case STRAGGLERS -> new SlowMaster(script).play();
      case FORKS -> new Fork(script).play();
      case NAMESAKES -> new Namesakes(script).play();
      case SENDERS -> senders.play();
      case FILES -> files.play();
      case CATALOGS -> new CatalogRun(script, scripted).play();
      case REPAIRS -> new RepairsRun(script, scripted).play();
      case SIZES -> new SizesRun(script, scripted).play();
      case BUGS -> new BugsRun(script, scripted).play();
      case ORCHESTRATORS -> new OrchestratorRun(script, scripted).play();
      case REBUILDS -> new RebuildsRun(script, scripted).play();
      case PROMISES -> new PromisesRun(script, scripted).play();
      case OUTAGES -> new OutagesRun(script, scripted).play();
      case COORDINATION -> new CoordinationRun(script, scripted).play();
      case VOLUMES -> new VolumesRun(script, scripted).play();
      case ZONES -> new ZonesRun(script, scripted).play();
      case LINKS -> new SlowLink(script).play();
      case SITES -> new Sites(script).play();
      case MANAGED, RETURNS, FEEDS, MANAGED_WITNESSES -> managed.play();
      case RELEASES, ROLLOUTS -> releases.play();
      case MIXED -> mixed.play();
      default -> playRandomly();
    }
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

  private void playRandomly() {
    for (Host host : hosts) {
      long first = draws.of("first start", host.id()).nextLong(swarm.retryNanos);
      scheduler.at(first, host::start);
    }
    clients.begin();
    faultInjector.begin();
    operator.begin();
    Deployment deployment =
        hosted == null ? null : new Deployment(script, draws, faultInjector.crashes(), hosted);
    if (deployment != null) {
      deployment.begin();
    }
    playUntil(swarm.runNanos);
    agenda.stop();
    faultInjector.end();
    if (!judge.hasFailed()) {
      new LivenessPhase(
              swarm,
              scheduler,
              fabric,
              draws.of("settling"),
              hosts,
              oracle,
              operations,
              machines,
              clients,
              judge,
              figures,
              trace,
              this::step)
          .run(
              () -> deployment == null ? null : deployment.missing(),
              core -> new ServiceCheck(script).checkReadiness(core));
    }
  }

  private void playUntil(long time) {
    while (!judge.hasFailed() && scheduler.next() <= time) {
      step();
    }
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

  /* The options of nodes and groups. */

  private final NodeObserver observer =
      new NodeObserver() {
        @Override
        public void refused(String peer, String reason) {
          if (reason.contains(" bytes wait for ")) {
            figures.count("messages dropped by full mailboxes");
          }
        }

        @Override
        public void statesDiffer(int group, long instance, Set<Integer> nodes) {
          figures.count(RightStates.DIFFERENCES);
          if (swarm.seed.scenario() == Scenario.REBUILDS
              || swarm.seed.scenario() == Scenario.BUGS
              || swarm.has(Feature.DISPUTES)) {
            return; // These runs give machines a bug, and compare the states themselves.
          }
          judge.fail(
              "equal states at equal instances",
              "the digests of nodes %s differ in group %d, after instance %d",
              nodes,
              group,
              instance);
        }
      };

  private NodeOptions options(SimProcess process) {
    NodeOptions.Builder node =
        NodeOptions.builder()
            .dataDirectory(Path.of("/data").toAbsolutePath())
            .lease(Duration.ofNanos(swarm.leaseNanos))
            .groupLoops(swarm.groupLoops)
            .maxIncomingBytes(swarm.maxIncoming)
            .maxContendingGroups(swarm.maxContending)
            .observer(observer)
            .catchUpPieceBytes(swarm.pieceBytes)
            .catchUpBytesPerSecond(swarm.catchUpBytesPerSecond)
            .diskReserveBytes(
                swarm.seed.scenario() == Scenario.VOLUMES ? VolumesRun.RESERVE : 1 << 20);
    if (swarm.has(Feature.MESSAGES)) {
      node.maxBacklogBytes(2 << 10); // A few transfers fill a target.
    }
    if (mixed != null) {
      return mixed.options(process, node, this::limit);
    }
    if (managed != null) {
      return node.witness(managed.isWitness(process.host()))
          .managed(managed.options(process, this::limit))
          .build();
    }
    if (releases != null && swarm.seed.scenario().isManaged()) {
      return node.managed(releases.options(process, this::limit)).build();
    }
    if (scripted != null) {
      if (scripted.witnesses.contains(process.host())) {
        node.witness(true).segmentBytes(1 << 20).maxLogBytes(OutagesRun.WITNESS_LOG_BYTES);
      }
      node.masterPriority(scripted.priorities.getOrDefault(process.host(), 0));
      return node.managed(scripted.options(process.host(), this::limit)).build();
    }
    if (senders != null) {
      return senders.options(process.host(), node, this::limit);
    }
    if (files != null) {
      node.fileCheckPause(Duration.ofNanos(swarm.leaseNanos));
    }
    node.self(process.host().member()).seeds(seeds(process.host().id()));
    if (swarm.isWitness(process.host().id())) {
      return node.witness(true).build();
    }
    for (int group : process.host().groups()) {
      node.group(options(process, group));
    }
    return node.build();
  }

  private List<Member> founders() {
    return hostsUpTo(swarm.founders);
  }

  private static List<Member> hostsUpTo(int last) {
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= last; id++) {
      members.add(Host.member(id));
    }
    return members;
  }

  /** Followers have no seeds, as they know the nodes that they follow. */
  private List<Member> seeds(int node) {
    return swarm.isFollower(node) ? List.of() : founders();
  }

  private List<Member> followedBy(int node) {
    return swarm.isFollower(node - 1)
        ? List.of(Host.member(node - 1))
        : hostsUpTo(swarm.allMembers());
  }

  /** Sets the limits and periods of the run in the options of a group. */
  private GroupOptions.Builder limit(GroupOptions.Builder group) {
    return group
        .windowInstances(swarm.window)
        .maxValueBytes(swarm.maxValueBytes)
        .maxProposalBytes(swarm.maxProposalBytes())
        .maxPendingProposals(swarm.maxPending)
        .maxPendingBytes(swarm.maxPendingBytes)
        .maxPendingReads(swarm.maxReads)
        .maxUnappliedBytes(swarm.maxUnapplied)
        .proposeTimeout(Duration.ofNanos(swarm.timeoutNanos))
        .checkpointInstances(swarm.checkpointInstances)
        .keptCheckpoints(swarm.keptCheckpoints)
        .keptInstances(swarm.keptInstances)
        .digestInstances(DIGEST_INSTANCES)
        .retryPeriod(Duration.ofNanos(swarm.retryNanos))
        .maxElectionDelay(Duration.ofNanos(swarm.electionNanos));
  }

  private GroupOptions options(SimProcess process, int group) {
    GroupOptions.Builder options =
        limit(GroupOptions.builder(group))
            .useMaster(group >= swarm.groupsWithoutMaster)
            .forwardToMaster(swarm.forwards)
            .followersPropose(swarm.followersPropose())
            .fastFailover(swarm.hasFastFailover(process.host().id()));
    if (swarm.seed.scenario() == Scenario.NAMESAKES) {
      options.membership(Membership.founding(List.of(process.host().member())));
    } else if (process.host().id() <= swarm.founders) {
      options.membership(Membership.founding(founders()));
    } else if (swarm.isFollower(process.host().id())) {
      options.follow(followedBy(process.host().id()));
    }
    if (releases != null) {
      return releases.addMachine(process, options).build();
    }
    if (swarm.seed.scenario() == Scenario.LINKS) {
      return options.machine(new BulkyMachine(process.host().disk())).build();
    }
    if (files != null && group == 0) {
      return options.machine(files.machine(process.host())).build();
    }
    if (swarm.seed.scenario().isScripted()) {
      return options
          .machine(
              group == 0
                  ? script.machine(process.host())
                  : new ListMachine(new ListMachine.Stored(), process.host().disk()))
          .build();
    }
    if (hosted != null) {
      hosted.addTo(options, process);
      return options.build();
    }
    for (int i = 0; i < swarm.machines; i++) {
      int id = swarm.machineId(i);
      MachineDisk held = machines.disk(process.host(), group, id);
      RecordingMachine machine = oracle.group(group).machine(id, process.host(), held);
      machines.add(process, group, machine);
      options.machine(machine);
    }
    if (swarm.timedMachine && group >= swarm.groupsWithoutMaster) {
      MachineDisk held = machines.disk(process.host(), group, IdleTimedMachine.ID);
      options.machine(
          new IdleTimedMachine(
              process.host(), held != null ? held : MachineDisk.holding(0, 0), judge));
    }
    return options.build();
  }
}
