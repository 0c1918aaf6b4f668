package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.FaultyMachine;
import io.github.skywalker.testkit.sim.checks.FaultyMachine.Bug;
import io.github.skywalker.testkit.sim.checks.RightStates;
import io.github.skywalker.testkit.sim.loads.Advice;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The script for faulty machines on any subset of the replicas of a managed group, under load. Each
 * round has these steps:
 *
 * <ol>
 *   <li>Some hosts get a {@link Bug}, machines that hang, or damaged checkpoints.
 *   <li>An operator changes the number of replicas, moves them, drains, stops and restarts nodes,
 *       skips commands and ends disputes, in any order. Further machines hang or are damaged.
 *   <li>The bug is corrected, and the operator names a right state. All members must then serve,
 *       with all acknowledged rows.
 * </ol>
 *
 * <p>{@link RightStates} checks throughout that the right state keeps a copy, and no replica may
 * end. The script never destroys the last copy itself, and names only right states. Disks have
 * room.
 */
@NullMarked
final class BugsRun {

  private static final String NAME = "rows";
  private static final int KEPT_INSTANCES = 16;
  private static final int WRITES_PER_LEASE = 4;

  /** Longer than two of the longest pauses between the attempts of a replica. */
  private static final int RECOVERY_LEASES = 100;

  private static final int KINDS = Bug.values().length + 2;

  /** The time in which the replicas of an idle group find different states. */
  private static final long COMPARISON_NANOS = 10_000_000_000L;

  private final Script script;
  private final ManagedScript cluster;
  private final SplittableRandom random;
  private final RightStates states;
  private final BitSet acknowledged = new BitSet();
  private int group;
  private int lastRow;
  private @Nullable Bug bug;

  BugsRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.random = script.random;
    this.states = new RightStates(script, random.nextBoolean());
    script.hosts.forEach(host -> cluster.zones.put(host, "zone"));
    cluster.machines =
        (place, options) ->
            options
                .machine(states.machine(place.host(), place.group()))
                .checkpointInstances(12)
                .keptInstances(KEPT_INSTANCES);
    cluster.onRemoved = place -> states.deleteFiles(place.host());
  }

  void play() {
    cluster.play(
        List.of(
            this::start,
            () -> round(Math.floorMod(script.swarm.seed.number(), KINDS)),
            () -> round(random.nextInt(KINDS))));
  }

  private void start() {
    cluster.start(script.hosts);
    script.awaitReady(script.hosts);
    group = cluster.call("the creation", () -> ManagedScript.create(script.hosts.get(0), NAME, 3));
    cluster.settle();
    for (int i = 0; i < 3 * KEPT_INSTANCES; i++) {
      write();
      script.pass(script.swarm.retryNanos);
    }
  }

  private void round(int kind) {
    states.reset();
    strike(kind);
    for (int left = 4 + random.nextInt(8); left > 0; left--) {
      act();
      work(random.nextInt(2 * WRITES_PER_LEASE));
    }
    recover();
  }

  /* The load. */

  private void write() {
    int row = ++lastRow;
    Script.node(cluster.anyOf(cluster.running()))
        .propose(
            group,
            FaultyMachine.command(row),
            result -> acknowledged.set(row, result.status() == Status.OK));
  }

  /** Writes some rows, and lets time pass. */
  private void work(int rows) {
    for (int i = 0; i < rows; i++) {
      write();
      script.pass(script.swarm.leaseNanos / WRITES_PER_LEASE);
      states.check();
      cluster.endIfFailed();
      cluster.endIf(states.isLost());
      for (Host host : members(report -> report.state() == State.ENDED)) {
        cluster.require(false, "a faulty machine costs no vote", "%s", report(host));
      }
    }
  }

  private void workUntil(String goal, BooleanSupplier condition) {
    cluster.await(
        RECOVERY_LEASES,
        goal,
        () -> {
          work(2);
          return condition.getAsBoolean();
        });
  }

  private Optional<GroupReport> report(Host host) {
    return host.isUp() && Script.node(host).groups().contains(group)
        ? Optional.of(LocalReplica.of(Script.node(host), group).report())
        : Optional.empty();
  }

  /** Returns the running members of the newest membership whose reports match. */
  private List<Host> members(Predicate<GroupReport> matches) {
    var newest =
        script.hosts.stream()
            .flatMap(host -> report(host).stream())
            .map(GroupReport::membership)
            .max(Comparator.comparingLong(each -> each.version()));
    return script.hosts.stream()
        .filter(host ->
            report(host)
                    .filter(its -> its.membership().contains(host.nodeId()))
                    .filter(matches)
                    .isPresent()
                && newest.orElseThrow().contains(host.nodeId()))
        .toList();
  }

  private List<Host> members() {
    return members(report -> true);
  }

  /** Returns the hosts whose replicas run, and have reached the present with a right state. */
  private List<Host> rightHosts() {
    return script.hosts.stream()
        .filter(host ->
            report(host)
                .filter(its -> its.state() == State.SERVING || its.state() == State.DISPUTED)
                .isPresent())
        .filter(host -> states.runsRight(host, acknowledged))
        .toList();
  }

  private List<Host> rightMembers() {
    return members().stream().filter(rightHosts()::contains).toList();
  }

  private void withAny(List<Host> hosts, Consumer<Host> action) {
    if (!hosts.isEmpty()) {
      action.accept(cluster.anyOf(hosts));
    }
  }

  /* Faults. */

  private void strike(int kind) {
    List<Host> members = members();
    int subset = 1 + random.nextInt((1 << members.size()) - 1);
    List<Host> victims =
        script.hosts.stream()
            .filter(host ->
                members.contains(host)
                    ? (subset >> members.indexOf(host) & 1) == 1
                    : random.nextBoolean())
            .toList();
    script
        .fabric
        .figures()
        .add("faults on a majority", 2 * Integer.bitCount(subset) > members.size() ? 1 : 0);
    if (kind >= Bug.values().length) {
      victims.forEach(kind == Bug.values().length ? this::hang : this::damage);
      return;
    }
    Bug next = List.of(Bug.values()).get(kind);
    bug = next;
    victims.forEach(host -> note(host, "gets the bug " + next));
    states.strike(next, victims, lastRow + 1);
    if (next.isOfCheckpoints()) {
      work(1);
      members.forEach(this::checkpoint);
      victims.forEach(this::restart);
    }
    if (Math.floorDiv(script.swarm.seed.number(), KINDS) % 2 != 0) {
      awaitComparison();
    }
    for (int left = random.nextInt(4) == 0 ? 1 : 20; left > 0 && !states.hasSign(); left--) {
      work(1);
    }
  }

  /** The group falls idle after the bad command, so it reaches no further round. Rules H8, H23. */
  private void awaitComparison() {
    work(1);
    script.pass(script.swarm.leaseNanos);
    cluster.await(
        (int) Math.ceilDiv(COMPARISON_NANOS, script.swarm.leaseNanos),
        "only equal states that serve",
        () ->
            members(report -> report.state() == State.SERVING).stream()
                    .map(host -> states.runsRight(host, new BitSet()))
                    .distinct()
                    .count()
                < 2);
    script.fabric.figures().count("idle groups after a bug");
  }

  private void hang(Host host) {
    note(host, "has machines that hang");
    host.occupyMachines((1 + random.nextInt(12)) * script.swarm.leaseNanos);
  }

  /** Whether another member has the right state, and no move is about to remove it. */
  private boolean isDispensable(Host host) {
    return rightMembers().stream().anyMatch(other -> other != host)
        && cluster.running().stream()
            .flatMap(each -> ManagedHosts.layout(each).group(NAME).stream())
            .allMatch(row -> row.move().isEmpty());
  }

  private void damage(Host host) {
    if (host.isUp() && isDispensable(host)) {
      crash(host);
      note(host, "has damaged checkpoints");
      states.damage(host);
      host.start();
    }
  }

  private void crash(Host host) {
    note(host, "crashes");
    states.stopping(host);
    script.crash(host);
  }

  private void stop(Host host) {
    boolean losesNothing = !states.runsRight(host, new BitSet()) || states.startsRight(host);
    if (host.isUp() && (losesNothing || isDispensable(host))) {
      crash(host);
    }
  }

  private void restart(Host host) {
    stop(host);
    host.start();
  }

  /* The operator. */

  private void act() {
    Host any = cluster.anyOf(script.hosts);
    Catalog catalog = ManagedScript.catalog(cluster.anyOf(script.hosts));
    switch (random.nextInt(12)) {
      case 0 -> call(any, "one replica", catalog.setReplicas(NAME, 1));
      case 1 -> call(any, "other replicas", catalog.setReplicas(NAME, 2 + random.nextInt(4)));
      case 2 ->
          withAny(
              members(),
              from ->
                  withAny(
                      cluster.runningExcept(members()),
                      to ->
                          call(
                              from,
                              "move",
                              catalog.moveReplica(NAME, from.nodeId(), to.nodeId()))));
      case 3 -> withAny(members(), host -> call(host, "drain", catalog.drain(host.nodeId())));
      case 4 -> restart(any);
      case 5 -> members().forEach(this::restart);
      case 6 -> withAny(members(), this::outage);
      case 7 -> withAny(members(report -> report.state() == State.WAITING), this::skip);
      case 8 -> decide();
      case 9 ->
          withAny(
              members(), host -> call(host, "checkpoint", control(host).local().checkpoint(group)));
      case 10 -> withAny(members(), this::hang);
      default -> withAny(members(), this::damage);
    }
  }

  /** Stops a host, often until it is replaced, or the logs of the others have moved on. */
  private void outage(Host host) {
    stop(host);
    work(random.nextInt(3 * KEPT_INSTANCES));
    host.start();
  }

  private static ClusterControl control(Host host) {
    return Script.node(host).control();
  }

  private void checkpoint(Host host) {
    cluster.call("a checkpoint", () -> control(host).local().checkpoint(group));
  }

  private void skip(Host host) {
    ClusterControl control = control(host);
    states.allowPassing();
    call(
        host,
        "skip",
        control
            .failedCommand(group)
            .thenCompose(failed ->
                control.skipCommand(
                    group, failed.instance(), failed.commands().get(0).number(), Set.of())));
  }

  /** The named state travels in a checkpoint, so a bug of the checkpoints is corrected first. */
  private void decide() {
    if (bug != null && bug.isOfCheckpoints()) {
      correct();
    }
    if (!members(report -> report.dispute().isPresent() || report.state() == State.WAITING)
        .isEmpty()) {
      withAny(rightHosts(), right -> name(right, cluster.anyOf(members())));
    }
  }

  private void name(Host right, Host asked) {
    states.allowPassing();
    call(right, "decision", control(asked).resolveDispute(group, right.nodeId()));
  }

  private void correct() {
    script.fabric.trace().event(0, "has corrected machines");
    bug = null;
    states.correct();
    work(1);
    rightHosts().forEach(host -> call(host, "checkpoint", control(host).local().checkpoint(group)));
    work(1);
  }

  /** Counts the result of a call about a host. The cluster may refuse each one. */
  private void call(Host host, String name, CompletableFuture<?> call) {
    note(host, "is the subject of: " + name);
    var _ =
        call.whenComplete((result, failure) -> {
          Object status = result instanceof ControlResult told ? told.status() : Status.OK;
          script.fabric.figures().count(name + ": " + (failure == null ? status : "failed"));
          note(host, name + ": " + (failure == null ? result : failure));
        });
  }

  private void note(Host host, String event) {
    script.fabric.trace().event(host.id(), "%s", event);
  }

  /* The end of a round. */

  private void recover() {
    correct();
    workUntil("right states on all members", this::decideUntilRight);
    Catalog catalog = ManagedScript.catalog(cluster.anyOf(script.hosts));
    script.hosts.forEach(
        host -> cluster.call("the end of a drain", () -> catalog.undrain(host.nodeId())));
    cluster.call("three replicas", () -> catalog.setReplicas(NAME, 3));
    int before = lastRow;
    workUntil(
        "three right replicas that serve",
        () ->
            decideUntilRight()
                && acknowledged.length() > before + 1
                && members().size() == 3
                && script.hosts.stream().filter(host -> report(host).isPresent()).count() == 3
                && members().stream().allMatch(states::startsRight));
    cluster.settle();
    script.fabric.figures().count("faults of machines overcome");
  }

  /** Waiting replicas must recover by themselves, so only the health asks for a decision. */
  private boolean decideUntilRight() {
    if (isAdvised(Advice.NAME_STATE)) {
      decide();
    }
    if (!members(report -> report.dispute().isPresent()).isEmpty()) {
      return false;
    }
    if (isAdvised(Advice.NAME_OTHER_STATE)) {
      // The keepers may be damaged, while a restart has left an overruled member with their state.
      withAny(members().stream().filter(states::startsRight).toList(), right -> name(right, right));
    }
    return rightMembers().equals(members());
  }

  private boolean isAdvised(Advice step) {
    return members().stream()
        .filter(Host::isOpen)
        .anyMatch(host -> Advice.of(host, group).contains(step));
  }
}
