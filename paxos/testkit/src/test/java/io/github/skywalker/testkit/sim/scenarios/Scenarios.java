package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.loads.BulkyMachine;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ListMachine;
import io.github.skywalker.testkit.sim.world.Reduction;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Subjects;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Runs the seeds of the library's own scenarios, each with the script of its scenario. */
public final class Scenarios {

  /**
   * The limit for the work of a shrinker, in simulated events, so that its result does not depend
   * on the speed of the machine.
   */
  private static final long MAX_SHRINKING_EVENTS = 60_000_000;

  private static final int MAX_SHRINKING_RUNS = 1_500;

  private final Stage stage;
  private final Script script;
  private final RunOptions options;

  private Scenarios(Stage stage) {
    this.stage = stage;
    this.script = stage.script();
    this.options = stage.options();
  }

  /**
   * Runs a seed.
   *
   * @param keepsLines whether to record timelines
   */
  public static SimulatedRun.Result run(Seed seed, boolean keepsLines) {
    return run(seed, keepsLines, Reduction.NOTHING).result();
  }

  /** Runs a seed without the parts that a reduction leaves out. */
  public static SimulatedRun run(Seed seed, boolean keepsLines, Reduction reduction) {
    return SimulatedRun.play(
        seed,
        Subjects.biasOf(seed.scenario()),
        keepsLines,
        reduction,
        stage -> new Scenarios(stage).scriptOf(seed.scenario()));
  }

  /** Runs a seed, which must fail, and returns a shrinker for it. */
  public static Shrinker shrinker(Seed seed) {
    return new Shrinker(
        run(seed, false, Reduction.NOTHING),
        reduction -> run(seed, false, reduction),
        MAX_SHRINKING_EVENTS,
        MAX_SHRINKING_RUNS);
  }

  /**
   * Shrinks a failing seed, and describes the rest of the run. {@code MutantLoader} calls this
   * method by reflection.
   */
  public static List<String> shrunk(String seed) {
    return shrinker(Seed.parse(seed)).shrink().lines();
  }

  /**
   * Runs a seed and returns its failure, or null. {@code MutantLoader} calls this method by
   * reflection.
   */
  public static String failureOf(String seed) {
    return run(Seed.parse(seed), false).failure();
  }

  private ScenarioScript scriptOf(Scenario scenario) {
    return switch (scenario) {
      case FOUNDERS -> withLists(new LostFounder(script)::play);
      case BRIDGES -> withLists(new PartialPartition(script)::play);
      case STRAGGLERS -> withLists(new SlowMaster(script)::play);
      case FORKS -> withLists(new Fork(script)::play);
      case NAMESAKES -> withLists(new Namesakes(script)::play);
      case SITES -> withLists(new Sites(script)::play);
      case LINKS -> links();
      case FILES -> files();
      case SENDERS -> senders();
      case BALANCERS -> scripted(cluster -> new BalancersRun(script, cluster).play());
      case CATALOGS -> scripted(cluster -> new CatalogRun(script, cluster).play());
      case REPAIRS -> scripted(cluster -> new RepairsRun(script, cluster).play());
      case SIZES -> scripted(cluster -> new SizesRun(script, cluster).play());
      case BUGS -> scripted(cluster -> new BugsRun(script, cluster).play());

      case REBUILDS -> scripted(cluster -> new RebuildsRun(script, cluster).play());
      case PROMISES -> scripted(cluster -> new PromisesRun(script, cluster).play());
      case OUTAGES -> scripted(cluster -> new OutagesRun(script, cluster).play());
      case COORDINATION -> scripted(cluster -> new CoordinationRun(script, cluster).play());
      case SILENCES -> scripted(cluster -> new SilencesRun(script, cluster).play());
      case LOSSES -> scripted(cluster -> new LossesRun(script, cluster).play());
      case ZONES -> scripted(cluster -> new ZonesRun(script, cluster).play());
      case VOLUMES -> volumes();
      case MANAGED, RETURNS, FEEDS, MANAGED_WITNESSES -> managed();
      case RELEASES -> releases();
      case MIXED -> mixed();
      default -> RandomRun.scriptOn(stage);
    };
  }

  /* Static groups. */

  private ScenarioScript withLists(Runnable steps) {
    return withStaticGroups(
        (process, group) -> group.machine(machine(process.host(), group.id(), script::machine)),
        steps);
  }

  /** Returns the machine of the scenario for group 0, and a new list for each other group. */
  private static StateMachine machine(Host host, int group, Function<Host, StateMachine> first) {
    return group == 0 ? first.apply(host) : new ListMachine(new ListMachine.Stored(), host.disk());
  }

  private ScenarioScript links() {
    return withStaticGroups(
        (process, group) -> group.machine(new BulkyMachine(process.host().disk())),
        new SlowLink(script)::play);
  }

  private ScenarioScript files() {
    SharedFiles run = new SharedFiles(script);
    ScenarioScript files =
        withStaticGroups(
            (process, group) -> group.machine(machine(process.host(), group.id(), run::machine)),
            run::play);
    return changing(files, node -> node.fileCheckPause(Duration.ofNanos(script.swarm.leaseNanos)));
  }

  private ScenarioScript releases() {
    ReleasesRun run = new ReleasesRun(script, stage.agenda(), stage.oracle(), stage.faults());
    return withStaticGroups(run::addMachine, run::play);
  }

  private ScenarioScript withStaticGroups(
      BiFunction<SimProcess, GroupOptions.Builder, GroupOptions.Builder> addMachine,
      Runnable steps) {
    BiFunction<SimProcess, Integer, GroupOptions> groups =
        (process, id) -> addMachine.apply(process, options.staticGroup(process, id)).build();
    return new ScenarioScript((process, node) -> options.staticNode(process, node, groups), steps);
  }

  /* Managed clusters. */

  private ScenarioScript senders() {
    SendersRun run = new SendersRun(script);
    return new ScenarioScript(
        (process, node) -> run.options(process.host(), node, options::limit), run::play);
  }

  private ScenarioScript scripted(Consumer<ManagedScript> steps) {
    ManagedScript cluster = new ManagedScript(script);
    return new ScenarioScript(
        (process, node) -> {
          Host host = process.host();
          if (cluster.witnesses.contains(host)) {
            node.witness(true).segmentBytes(1 << 20).maxLogBytes(OutagesRun.WITNESS_LOG_BYTES);
          }
          node.masterPriority(cluster.priorities.getOrDefault(host, 0));
          return node.managed(cluster.options(host, options::limit)).build();
        },
        () -> steps.accept(cluster));
  }

  private ScenarioScript volumes() {
    return changing(
        scripted(cluster -> new VolumesRun(script, cluster).play()),
        node -> node.diskReserveBytes(VolumesRun.RESERVE));
  }

  private ScenarioScript managed() {
    ManagedRun run = new ManagedRun(script, stage.agenda(), stage.oracle(), stage.faults());
    return new ScenarioScript(
        (process, node) ->
            node.witness(run.isWitness(process.host()))
                .managed(run.options(process, options::limit))
                .build(),
        run::play);
  }

  private ScenarioScript mixed() {
    MixedRun run = new MixedRun(stage);
    return new ScenarioScript(
        (process, node) -> run.options(process, node, options::limit), run::play);
  }

  /** Returns a script whose nodes have some other options. */
  private static ScenarioScript changing(
      ScenarioScript original, UnaryOperator<NodeOptions.Builder> change) {
    return new ScenarioScript(
        (process, node) -> original.nodes().apply(process, change.apply(node)), original.steps());
  }
}
