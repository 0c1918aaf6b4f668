package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.checks.Build;
import io.github.skywalker.testkit.sim.checks.Divergences;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.checks.TransferMachine;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.BusyOperator;
import io.github.skywalker.testkit.sim.loads.CheckpointBugs;
import io.github.skywalker.testkit.sim.loads.DisputeOperator;
import io.github.skywalker.testkit.sim.loads.MixedMachine;
import io.github.skywalker.testkit.sim.loads.ReleaseOperator;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.loads.SpecialRequests;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.HostDisk;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Sender;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * The run of a managed cluster in which the seed chooses each {@link Feature} and each kind of
 * fault independently. It finds the errors that need two features in one instance, checkpoint or
 * start.
 *
 * <ol>
 *   <li>The cluster is founded, and gets groups with a {@link MixedMachine}.
 *   <li>The loads of the chosen features begin, and an orchestrator plays the chosen {@link
 *       Deployments}.
 *   <li>The loads continue on all hosts, while the operator acts and the chosen faults occur.
 *   <li>The faults end. The operator skips commands, completes the rollout and finalizes the
 *       format. The cluster must converge, deliver everything, and become silent.
 *   <li>A backup replaces the cluster, and all its instances are deleted.
 * </ol>
 *
 * <p>The checks are those of {@link ManagedRun}, {@link FeedsRun}, {@link ReleasesRun} and {@link
 * SplitsRun} together. A command that throws on only some replicas has no effects, because a skip
 * recalls none. {@link Pairs} counts the combinations that have happened.
 *
 * <p>The cluster has four to six hosts. Each step of the orchestrator has only the faults of
 * messages, slow machines, and {@link RolloutFaults}, so that it must keep each majority. The run
 * has no static groups, no deletion or recovery of groups, no silent damage of disks, and no jumps
 * of the time of day.
 */
@NullMarked
final class MixedRun {

  private static final Path SEGMENTS = Path.of("/data/segments").toAbsolutePath();

  /** The files of the machine of a group. */
  private record Place(HostDisk disk, int group) {}

  private final Script script;
  private final Swarm swarm;
  private final Fabric fabric;
  private final Agenda agenda;
  private final Oracle oracle;
  private final FaultInjector faults;
  private final ManagedHosts managed;
  private final ReleasedMachines releases;
  private final RoutedClients clients;
  private final BusyOperator operator;
  private final ReleaseOperator releaseOperator;
  private final DisputeOperator disputes;
  private final SpecialRequests requests;
  private final FeedsRun feeds;
  private final SplitsRun splits;
  private final OlderFormat format;
  private final Divergences divergences;
  private final Deployments deployments;
  private final Convergence convergence;
  private final Pairs pairs;
  private final CheckpointBugs checkpointBugs;
  private final Map<Place, MachineDisk> stored = new HashMap<>();
  private final SplittableRandom storedStates;

  /** The number of directories that machines have used for immutable files. */
  private int directories;

  /** Whether the oracle no longer observes the logs, because the cluster is being replaced. */
  private boolean isReplaced;

  MixedRun(Stage stage) {
    this.script = stage.script();
    this.swarm = script.swarm;
    this.fabric = script.fabric;
    this.agenda = stage.agenda();
    this.oracle = stage.oracle();
    this.faults = stage.faults();
    this.managed = new ManagedHosts(script);
    this.releases = new ReleasedMachines(script, oracle);
    this.clients = new RoutedClients(script, agenda, null, this::proposed);
    this.operator = new BusyOperator(script, agenda, oracle, faults.crashes(), managed);
    this.releaseOperator = new ReleaseOperator(script, agenda, faults.crashes(), releases);
    this.divergences = new Divergences(script);
    this.format = new OlderFormat(script, operator);
    this.disputes = new DisputeOperator(script, agenda, divergences, format::tryToFinalize);
    this.requests = new SpecialRequests(script, agenda, clients, operator, releases);
    this.feeds = new FeedsRun(script, agenda, oracle, faults, managed, operator, clients);
    this.splits = new SplitsRun(stage, managed);
    this.deployments =
        new Deployments(stage, managed, releases, releaseOperator, clients, divergences);
    this.convergence = new Convergence(script, oracle, managed, operator, clients);
    this.pairs = new Pairs(fabric.figures());
    this.checkpointBugs = new CheckpointBugs(script, agenda);
    this.storedStates = agenda.draws().of("stored states");
  }

  private void proposed(int group, Sender sender, int requiredVersion, boolean throwsEverywhere) {
    Build faulty = deployments.triggered();
    Predicate<SimProcess> throwsIn =
        faulty != null && faulty.bug() == Build.Bug.THROWS
            ? process -> deployments.build(process.host()) == faulty
            : process -> throwsEverywhere;
    releases.reference(group).propose(sender, requiredVersion, throwsIn).triggers = faulty;
  }

  /** Completes the options of a process, whose groups get some limits. */
  NodeOptions options(
      SimProcess process, NodeOptions.Builder node, UnaryOperator<GroupOptions.Builder> limits) {
    Host host = process.host();
    releases.starts(process);
    GroupType type =
        new GroupType() {
          @Override
          public void configure(GroupOptions.Builder group) {
            GroupOptions.Builder options =
                limits
                    .apply(group)
                    .autoRaiseVersions(releases.risesByItself())
                    .skipFailedCommands(releases.skipsByItself());
            MixedMachine first = machine(process, group.id());
            if (checkpointBugs.areTried()) {
              options.machine(factory(first, () -> feeds.machine(host, group.id())));
            } else {
              options.machine(first);
            }
          }

          @Override
          public void removed(int group) {
            stored.remove(new Place(host.storage(), group));
          }
        };
    return node.witness(managed.isWitness(host))
        .managed(
            deployments
                .configure(splits.configure(host, managed.builder(host, type), limits))
                .build())
        .build();
  }

  private static MachineSupplier factory(MixedMachine first, Supplier<TransferMachine> transfers) {
    return new MachineSupplier() {
      private boolean hasCreated;

      @Override
      public StateMachine create() {
        StateMachine next = hasCreated ? new MixedMachine(first, transfers.get()) : first;
        hasCreated = true;
        return next;
      }

      @Override
      public Optional<StateMachine> createIn(Path directory) {
        return Optional.of(create());
      }
    };
  }

  private MixedMachine machine(SimProcess process, int group) {
    Host host = process.host();
    MachineDisk disk = null;
    if (swarm.has(Feature.STORED_STATE)) {
      disk =
          stored.computeIfAbsent(
              new Place(host.storage(), group), none -> new MachineDisk(storedStates.split()));
      disk.reopen();
    }
    MixedMachine.Observed observed =
        isReplaced
            ? null
            : new MixedMachine.Observed(
                releases.create(process, group, false),
                () -> releases.reference(group),
                deployments.build(host));
    return new MixedMachine(
        process,
        group,
        checkpointBugs,
        fabric,
        releases.version(process),
        feeds.machine(host, group),
        observed,
        disk,
        divergences.mark(host, group),
        value -> Objects.requireNonNull(releases.reference(group).find(value)).hasNoEffects,
        () ->
            disputes
                .digestError(host)
                .or(() -> Optional.of((byte) 0).filter(_ -> checkpointBugs.areTried())),
        () -> SEGMENTS.resolve(Integer.toString(++directories)));
  }

  void play() {
    if (!found()) {
      return;
    }
    boolean hasBackup = swarm.has(Feature.BACKUPS);
    boolean backsUpFirst = hasBackup && format.isInUse() && script.random.nextBoolean();
    try (SimulatedBackup early = backsUpFirst ? feeds.backUp() : null) {
      beginLoads();
      deployments.play(new TroubledDecisions(script, releases, clients, disputes, requests));
      playFaults();
      boolean hasRecovered = !script.hasFailed() && recover();
      if (hasRecovered && hasBackup) {
        try (SimulatedBackup late = early == null ? feeds.backUp() : null) {
          feeds.restore(
              feeds.anyName(),
              early != null ? early : Objects.requireNonNull(late),
              () -> isReplaced = true);
        }
        if (early == null) {
          splits.check();
        }
      }
      if (hasRecovered && swarm.has(Feature.DELETED_DEPLOYMENTS)) {
        oracle.ignoreAllGroups();
        isReplaced = true;
        deployments.deleteAll();
      }
    }
    oracle.groups().forEach(convergence::checkWitnesses);
    if (!script.hasFailed()) {
      pairs.count();
    }
  }

  /** Creates the cluster and its groups. */
  private boolean found() {
    format.createDirectories(deployments.firstHosts());
    deployments.firstHosts().forEach(Host::start);
    script.hosts.stream().filter(managed::isWitness).forEach(Host::start);
    fabric
        .figures()
        .add(Feature.EPHEMERAL_NODES.figure(), swarm.has(Feature.EPHEMERAL_NODES) ? 1 : 0);
    managed.watch();
    operator.nameGroups();
    if (!convergence.await(0)) {
      return false;
    }
    watchFormat();
    return true;
  }

  /** Notes the figures from time to time, until the first node has finalized the upgrade. */
  private void watchFormat() {
    if (format.isInUse()) {
      Figures figures = fabric.figures();
      String executed = Feature.OLDER_FORMAT.figure();
      figures.add(executed, figures.of("routed proposal: OK") - figures.of(executed));
      pairs.noteOlderFormat();
    }
    if (format.needsFinalization()) {
      fabric.scheduler().after(swarm.leaseNanos / 4, this::watchFormat);
    }
  }

  private void beginLoads() {
    releaseOperator.beginRepairs();
    feeds.begin(deployments::allowsPauses);
    clients.begin(operator);
    BooleanSupplier mayHaveBugs = () -> !deployments.needsCalm();
    requests.begin(mayHaveBugs);
    disputes.begin(mayHaveBugs);
  }

  private void playFaults() {
    if (script.hasFailed()) {
      return;
    }
    script.hosts.forEach(Host::start);
    releases.ignoreLaterGroups();
    splits.begin();
    if (format.needsFinalization()) {
      agenda.recur(
          "finalize",
          swarm.runNanos / 3,
          random -> format.tryToFinalize(script.hosts.get(random.nextInt(script.hosts.size()))));
    }
    operator.beginForFeatures();
    releaseOperator.beginDeployments();
    requests.beginUnevenFailures();
    checkpointBugs.begin(() -> !agenda.hasStopped());
    faults.begin();
    script.pass(swarm.runNanos);
    agenda.stop();
    pairs.noteFaults();
  }

  /** Returns false if the run has failed, or a group has lost its majority with the disks. */
  private boolean recover() {
    releases.releaseCorrections(); // A former member that waits keeps its replica. Rule I4.
    for (Host host : script.hosts) {
      releases.install(host, releaseOperator.newest());
      if (host.isUp()
          && (releases.version(host.process()) != releaseOperator.newest()
              || releases.lacksCorrection(host.process()))) {
        host.kill();
      }
    }
    if (!convergence.endFaults()) {
      return false;
    }
    repair();
    if (!finalizeFormat() || !convergence.await(0)) {
      return false;
    }
    if (swarm.has(Feature.SPLITS)) {
      splits.finish();
      if (!convergence.await(0)) {
        return false;
      }
    }
    for (ReferenceExecution group : releases.groups()) {
      script.await(() -> releaseOperator.missingVersion(group));
    }
    feeds.settle();
    convergence.awaitSilence();
    for (ReferenceExecution group : releases.groups()) {
      script.await(() -> releases.missingState(group));
    }
    fabric.figures().count("managed clusters converged");
    return !script.hasFailed();
  }

  /** A finalization needs all nodes, so the cluster must first replace those that are lost. */
  private boolean finalizeFormat() {
    if (format.needsFinalization()) {
      if (!convergence.await(0)) {
        return false;
      }
      format.finish();
    }
    return !script.hasFailed();
  }

  /** Repairs the replicas that have stopped, until no proposal waits that could stop them again. */
  private void repair() {
    long[] nextRepair = {0};
    script.await(() -> {
      if (fabric.scheduler().now() >= nextRepair[0]) {
        nextRepair[0] = fabric.scheduler().now() + swarm.leaseNanos / 4;
        releaseOperator.repair(script.random);
      }
      if (convergence.hasLostMajority()) {
        return null;
      }
      if (!script.hosts.stream().allMatch(Host::isOpen)) {
        return "running nodes";
      }
      if (requests.isWaiting() || !releaseOperator.waitingCalls().isEmpty()) {
        return "the results of requests with an id, and of " + releaseOperator.waitingCalls();
      }
      String unanswered = clients.unanswered();
      return unanswered != null
          ? unanswered
          : releases.groups().stream()
              .map(group -> hasMaster(group) ? releases.missingState(group) : "a master")
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
    });
  }

  /** Only a master proves that no vote from before a restart waits to be chosen. */
  private boolean hasMaster(ReferenceExecution group) {
    return script.hosts.stream()
        .flatMap(host -> Script.node(host).replica(group.group().group()).stream())
        .anyMatch(LocalReplica::isMaster);
  }
}
