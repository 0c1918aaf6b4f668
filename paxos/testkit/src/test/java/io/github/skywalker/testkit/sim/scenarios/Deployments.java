package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.Build;
import io.github.skywalker.testkit.sim.checks.Divergences;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.loads.ReleaseOperator;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The steps of an {@link Orchestrator} in a {@link MixedRun}, under the loads of all its features.
 * Each step is a {@link Feature}, and the seed chooses their order. Rules G24, G25, J9 to J12.
 *
 * <p>No group may lose its majority. A build without a bug must become ready. After each step, all
 * members of each group must serve one state, and have all values. The first build with a bug can
 * get its bad commands before, during or after its rollout.
 */
@NullMarked
final class Deployments implements Orchestrator.Application {
  private static final Address NAME = new Address("instances", 7000);

  /** The longest time for which a replica with a wrong state waits for a decision, in leases. */
  private static final int ABSENT_LEASES = 16;

  /** The time at the begin of each step in which commands may throw and digests may be wrong. */
  private static final int TROUBLED_LEASES = 8;

  /** The time at the begin of each step in which messages have faults, and masters are paused. */
  private static final int FAULTY_LEASES = 16;

  private final Stage stage;
  private final Script script;
  private final Swarm swarm;
  private final ManagedHosts managed;
  private final ReleasedMachines releases;
  private final ReleaseOperator releaseOperator;
  private final RoutedClients clients;
  private final Divergences divergences;

  private final Orchestrator orchestrator;
  private final RolloutFaults faults;

  /** The build whose bug the next proposal triggers; null for an ordinary proposal. */
  private @Nullable Build triggered;

  /** The begin of the present step; empty outside the steps. */
  private OptionalLong stepBegan = OptionalLong.empty();

  private boolean isDeleted;

  /** The instance of the last such proposal in each group that has acknowledged it. */
  private final Map<Integer, Long> triggeredAt = new HashMap<>();

  Deployments(
      Stage stage,
      ManagedHosts managed,
      ReleasedMachines releases,
      ReleaseOperator releaseOperator,
      RoutedClients clients,
      Divergences divergences) {
    this.stage = stage;
    this.script = stage.script();
    this.swarm = script.swarm;
    this.managed = managed;
    this.releases = releases;
    this.releaseOperator = releaseOperator;
    this.clients = clients;
    this.divergences = divergences;

    Build first = new Build(releases.firstVersion(), Build.Bug.NONE);
    this.orchestrator =
        new Orchestrator(script, NAME, script.hosts, managed.fullHosts(), first, this);
    this.faults = new RolloutFaults(stage, orchestrator, managed);
  }

  private boolean isEphemeral() {
    return swarm.has(Feature.EPHEMERAL_NODES);
  }

  /** Adds the options of an ephemeral node, if the run has such nodes. */
  ManagedOptions.Builder configure(ManagedOptions.Builder options) {
    if (isEphemeral()) {
      options.ephemeral(true).join(NAME.toString());
    }
    return options;
  }

  /** Returns the full hosts that run first. The others are left for the steps. */
  List<Host> firstHosts() {
    List<Host> full = managed.fullHosts();
    return isEphemeral() || swarm.has(Feature.SCALING) ? full.subList(0, 3) : full;
  }

  Build build(Host host) {
    return orchestrator.build(host);
  }

  /** Whether a step has lasted so long that it must now end without further bugs. */
  boolean needsCalm() {
    return hasLasted(TROUBLED_LEASES);
  }

  /**
   * Whether a master may be paused. Endless pauses of the only full member would cancel each move.
   */
  boolean allowsPauses() {
    return !hasLasted(FAULTY_LEASES);
  }

  private boolean hasLasted(int leases) {
    long now = script.fabric.scheduler().now();
    return now - stepBegan.orElse(now) > leases * swarm.leaseNanos;
  }

  @Nullable Build triggered() {
    return triggered;
  }

  @Override
  public void install(Host host, Build build) {
    releases.install(host, build.version());
  }

  @Override
  public void wipe(Host host) {
    managed.renewDisk(host);
  }

  @Override
  public void meanwhile() {
    if (hasLasted(FAULTY_LEASES)) {
      script.fabric.conditions().calm(); // Only finite faults let a copy end.
    }
    if (!isDeleted) {
      faults.look();
    }
  }

  @Override
  public boolean needsManualRestart() {
    return faults.needsManualRestart();
  }

  /** Plays the steps of the run, and leaves only instances without a bug. */
  void play(TroubledDecisions decisions) {
    Map<Feature, Runnable> all = new LinkedHashMap<>();
    all.put(Feature.ROLLOUTS, () -> faults.during(this::rollOut));
    all.put(Feature.WIPES, this::wipeAll);
    all.put(Feature.SCALING, this::scale);
    all.put(Feature.THROWING_RELEASES, () -> release(Build.Bug.THROWS));
    all.put(Feature.DIVERGING_RELEASES, () -> release(Build.Bug.DIVERGES));
    all.put(Feature.NEIGHBOURS, new Neighbour(stage, orchestrator, this)::play);
    List<Runnable> steps = new ArrayList<>();
    all.keySet().stream().filter(swarm::has).map(all::get).forEach(steps::add);
    if (!steps.isEmpty()) {
      Collections.shuffle(steps, new Random(script.random.nextLong()));
    }
    steps.addAll(decisions.steps(orchestrator, faults));
    if (steps.isEmpty()) {
      return;
    }
    orchestrator.adopt(orchestrator.wanted());
    new ManagedScript(script).play(steps.stream().<Runnable>map(step -> () -> play(step)).toList());
    stepBegan = OptionalLong.empty();
    orchestrator.adopt(orchestrator.wanted());
  }

  private void play(Runnable step) {
    stepBegan = OptionalLong.of(script.fabric.scheduler().now());
    step.run();
    settle();
    script.fabric.conditions().resumeFaults();
  }

  private void count(Feature feature) {
    script.fabric.figures().count(feature.figure());
  }

  /* Steps without a bug. */

  private void rollOut() {
    orchestrator.rollOut(nextBuild(), orchestrator.instances().size());
    count(Feature.ROLLOUTS);
  }

  private Build nextBuild() {
    return new Build(releaseOperator.release(), Build.Bug.NONE);
  }

  private void wipeAll() {
    faults.during(() -> {
      for (Host host : orchestrator.instances()) {
        if (managed.mayLoseDisk(host)) {
          orchestrator.restart(host, true);
          count(Feature.WIPES);
        }
      }
    });
  }

  /** Nodes with fixed names only grow. A single instance bears no fault. */
  private void scale() {
    faults.during(() -> orchestrator.scale(Math.min(5, managed.fullHosts().size())));
    if (isEphemeral()) {
      faults.during(() -> orchestrator.scale(3));
      orchestrator.await(() -> areAllInCluster() ? null : "each instance in the cluster");
      orchestrator.scale(1);
      faults.during(() -> orchestrator.scale(3));
    }
    count(Feature.SCALING);
  }

  /** An instance that was cut off for long is ready until it hears of its own removal. */
  private boolean areAllInCluster() {
    List<Host> all = orchestrator.instances();
    return all.stream().allMatch(Orchestrator::isReady)
        && all.stream()
            .map(host ->
                ManagedHosts.layout(host).nodes().stream()
                    .map(node -> node.member().nodeId())
                    .toList())
            .allMatch(ids -> all.stream().allMatch(host -> ids.contains(host.nodeId())));
  }

  /* Faulty releases. */

  /** Rolls out a faulty build to some or all instances, and then undoes or corrects it. */
  private void release(Build.Bug bug) {

    Build good = orchestrator.wanted();
    Build faulty = new Build(good.version(), bug);
    int count = orchestrator.instances().size();
    boolean diverges = bug == Build.Bug.DIVERGES;
    boolean hasAbsence = diverges && swarm.has(Feature.ABSENT_REPLICAS);
    // A checkpoint often covers an old command, which then causes no dispute.
    boolean isOld = script.random.nextInt(diverges ? 4 : 2) == 0;
    boolean isInAllGroups = isOld && trigger(faulty);
    // Two replicas must differ while the third one is absent.
    int members = hasAbsence ? 2 : 1 + script.random.nextInt(diverges ? 3 : 5);
    for (int i = 0;
        i < count && faultyMembers(faulty) < members && orchestrator.rollOut(faulty, 1);
        i++) {
      if (i == 0 && isInAllGroups && isEphemeral()) {
        checkTrial(orchestrator.instances().get(count - 1), faulty);
      }
    }
    if (!isOld && (hasAbsence || script.random.nextBoolean())) {
      orchestrator.awaitTerminations();
    }
    Optional<Host> early = hasAbsence && !isOld ? spareFaultyMember(faulty) : Optional.empty();
    if (early.isPresent()) {
      missDecision(early.get(), () -> trigger(faulty));
    } else {
      if (!isOld) {
        trigger(faulty);
      }
      if (hasAbsence) {
        missDispute();
      }
    }
    pass(script.random.nextInt(8), () -> false);
    repair(good, count);
  }

  /** Counts the members of the first group with a build. Each ephemeral instance becomes one. */
  private long faultyMembers(Build faulty) {
    Set<Integer> members = releases.groups().get(0).members();
    return orchestrator.instances().stream()
        .filter(host -> build(host) == faulty && (isEphemeral() || members.contains(host.nodeId())))
        .count();
  }

  /** An instance is ready only if it has passed the old commands of one group. Rule J13. */
  private void checkTrial(Host ready, Build faulty) {
    if (triggeredAt.entrySet().stream()
        .allMatch(each -> ready.process().applying(each.getKey()) <= each.getValue())) {
      script
          .fabric
          .judge()
          .fail(
              "a new instance is ready only after a trial",
              "host %d has %s, and has passed none of the instances %s",
              ready.id(),
              faulty,
              triggeredAt);
    }
  }

  /**
   * Proposes a command that triggers the bug of a build in one group, or in all.
   *
   * @return whether all groups have acknowledged one
   */
  private boolean trigger(Build faulty) {
    List<ReferenceExecution> groups = releases.groups();
    int[] waiting = {script.random.nextBoolean() ? 1 : groups.size()};
    orchestrator.await(() -> openInstances().isEmpty() ? "an instance that runs" : null);
    Host host = openInstances().get(0);
    triggeredAt.clear();
    for (ReferenceExecution group : groups.subList(0, waiting[0])) {
      triggered = faulty;
      clients.propose(
          host,
          group.group().group(),
          0,
          result -> {
            waiting[0]--;
            if (result.status() == Status.OK) {
              triggeredAt.put(group.group().group(), result.instance());
            }
          });
      triggered = null;
    }
    pass(2, () -> waiting[0] == 0);
    return triggeredAt.size() == groups.size();
  }

  private List<Host> openInstances() {
    return orchestrator.instances().stream().filter(Host::isOpen).toList();
  }

  /** Keeps an instance with a wrong state down until the operator has named the right one. */
  private void missDispute() {
    int group = releases.groups().get(0).group().group();
    if (divergences.holders(group, true).size() == 1) { // The others would see no difference.
      pass(
          ABSENT_LEASES,
          () ->
              divergences.holders(group, true).stream()
                  .allMatch(host ->
                      LocalReplica.of(Script.node(host), group).report().dispute().isPresent()));
    }
    divergences.holders(group, true).stream()
        .filter(orchestrator.instances()::contains)
        .filter(faults::mayStop)
        .findFirst()
        .ifPresent(absent -> missDecision(absent, () -> {}));
  }

  /** Returns one of two members with a build, if it may stop. It then never sees the dispute. */
  private Optional<Host> spareFaultyMember(Build faulty) {
    List<Host> members =
        releases.soundMembers(releases.groups().get(0)).stream()
            .filter(host -> orchestrator.instances().contains(host) && build(host) == faulty)
            .toList();
    return members.stream().skip(1).filter(faults::mayStop).findFirst();
  }

  /** Keeps a host down during an action and the decision that follows, and queries it at once. */
  private void missDecision(Host absent, Runnable action) {
    int group = releases.groups().get(0).group().group();
    script.fabric.trace().event(absent.id(), "is killed before a decision");
    absent.kill();
    action.run();
    pass(ABSENT_LEASES, () -> divergences.isCorrected(group));
    absent.start();
    if (divergences.isCorrected(group)) {
      count(Feature.ABSENT_REPLICAS);
      BooleanSupplier isOpen =
          () -> absent.isOpen() && Script.node(absent).groups().contains(group);
      pass(ABSENT_LEASES, isOpen);
      if (isOpen.getAsBoolean()) {
        divergences.query(absent, group);
      }
    }
  }

  /** A rollout that is stuck has one instance too many, or one that is not ready. */
  private void repair(Build good, int count) {
    List<Host> instances = orchestrator.instances();
    if (instances.size() > count) {
      orchestrator.terminate(instances.get(count));
    }
    boolean undoes = swarm.has(Feature.UNDOING);
    orchestrator.rollOut(undoes ? good : nextBuild(), count);
    script.fabric.figures().add(Feature.UNDOING.figure(), undoes ? 1 : 0);
  }

  /** Lets some leases pass, unless a condition holds before. */
  private void pass(int leases, BooleanSupplier isOver) {
    long end = script.fabric.scheduler().now() + leases * swarm.leaseNanos;
    orchestrator.await(
        () -> isOver.getAsBoolean() || script.fabric.scheduler().now() >= end ? null : "time");
  }

  /* The end of a step. */

  private void settle() {
    orchestrator.awaitTerminations();
    for (ReferenceExecution group : releases.groups()) {
      long chosen = group.group().chosen().size();
      orchestrator.await(() -> missingService(group, chosen));
    }
    orchestrator.awaitReady();
  }

  private @Nullable String missingService(ReferenceExecution group, long chosen) {
    int id = group.group().group();
    List<Host> members = releases.soundMembers(group);
    if (members.size() != 3 || group.members().size() != 3) {
      return "three members of group " + id + " in place of " + group.members();
    }
    List<Host> full = members.stream().filter(host -> !host.isWitness()).toList();
    for (Host host : full) {
      if (!host.isOpen()
          || !Script.node(host).groups().contains(id)
          || LocalReplica.of(Script.node(host), id).report().state() != GroupReport.State.SERVING
          || group.group().observed(host).appliedUpTo() < chosen) {
        return "the service of host " + host.id() + " in group " + id;
      }
    }
    boolean hasOneState =
        full.stream().map(host -> divergences.mark(host, id).isWrong()).distinct().count() == 1;
    return hasOneState ? null : "one state in group " + id;
  }

  /* The end of the run. */

  /**
   * Closes all instances at once, at about the start of the first replacement. The new instances
   * must take the cluster over, or found an empty one. Rule J12.
   */
  void deleteAll() {
    new ManagedScript(script).play(List.of(this::replaceAllAtOnce));
  }

  private void replaceAllAtOnce() {
    isDeleted = true;
    orchestrator.adopt(new Build(releaseOperator.newest(), Build.Bug.NONE));
    orchestrator.scale(3);
    long gap = script.random.nextLong(16 * (swarm.meanDelayNanos + swarm.diskNanos));
    long lead = script.random.nextBoolean() ? gap : 0;
    orchestrator.instances().forEach(host -> orchestrator.terminate(host, lead));
    script.hosts.stream()
        .filter(managed::isWitness)
        .forEach(host -> orchestrator.terminate(host, lead));
    script.pass((gap - lead) / 4);
    orchestrator.add();
    orchestrator.awaitTerminations();
    managed.replaceCluster("");
    orchestrator.scale(3);
    count(Feature.DELETED_DEPLOYMENTS);
  }
}
