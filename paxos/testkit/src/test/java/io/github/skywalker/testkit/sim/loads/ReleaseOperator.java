package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.ChosenLog;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution.Command;
import io.github.skywalker.testkit.sim.checks.ReleasedMachine;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.faults.Crashes;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Deploys releases, raises versions, changes the members of static groups, and repairs replicas
 * that have stopped, by the step that their {@link Advice health names}. During the faults of the
 * scenario {@code releases}, it also asks for skips that the library must refuse.
 */
@NullMarked
public final class ReleaseOperator {

  /** After the faults, a process is replaced when it has refused this many skips. */
  private static final int MAX_LATE_REFUSALS = 8;

  /** A call that waits for its result. */
  private record Call(SimProcess process, int group, String name) {}

  private final Script script;
  private final Swarm swarm;
  private final Agenda agenda;
  private final Crashes crashes;
  private final ReleasedMachines releases;
  private final List<Call> calls = new ArrayList<>();
  private final Map<SimProcess, Integer> lateRefusals = new HashMap<>();
  private int newest;

  /** Until then, an orchestrator starts and stops the processes. */
  private boolean mayRestart;

  public ReleaseOperator(Script script, Agenda agenda, Crashes crashes, ReleasedMachines releases) {
    this.script = script;
    this.swarm = script.swarm;
    this.agenda = agenda;
    this.crashes = crashes;
    this.releases = releases;
    this.newest = releases.firstVersion();
  }

  /** Returns the version of the newest release. */
  public int newest() {
    return newest;
  }

  /** Describes a call to a running process that has no result; empty if there is none. */
  public List<String> waitingCalls() {
    return calls.stream()
        .filter(call -> call.process.isAlive())
        .map(call -> call.name + " of group " + call.group + " on host " + call.process.host().id())
        .toList();
  }

  /** Returns the version of the next build, which is higher if the run has versions. */
  public int release() {
    return swarm.has(Feature.VERSIONS) ? ++newest : newest;
  }

  /** Begins to skip commands. */
  public void beginRepairs() {
    agenda.recur("repair", swarm.leaseNanos / 2, this::repair);
  }

  /** Begins to restart nodes with other releases, also for repairs. */
  public void beginDeployments() {
    mayRestart = true;
    if (!swarm.has(Feature.VERSIONS)) {
      return;
    }
    // A mixed run is shorter, and has many other restarts.
    long everyNanos = swarm.runNanos / (swarm.isMixed() ? 2 : 3);
    agenda.recur("roll out", everyNanos, this::rollOut);
    agenda.recur("roll back", everyNanos, this::rollBack);
    agenda.recur(
        "raise",
        releases.risesByItself() ? swarm.runNanos / 4 : swarm.leaseNanos,
        random -> anyGroup(random, group -> raise(anyHost(random), group)));
    if (!swarm.seed.scenario().isManaged()) {
      agenda.recur(
          "change members",
          swarm.runNanos / 16,
          random -> anyGroup(random, group -> changeMembers(random, group)));
    }
  }

  private Host anyHost(SplittableRandom random) {
    return script.hosts.get(random.nextInt(script.hosts.size()));
  }

  private void anyGroup(SplittableRandom random, Consumer<ReferenceExecution> action) {
    List<ReferenceExecution> groups = releases.groups();
    if (!groups.isEmpty()) {
      action.accept(groups.get(random.nextInt(groups.size())));
    }
  }

  /* Releases. */

  private void rollOut(SplittableRandom random) {
    agenda.note("version %d", ++newest);
    for (Host host : script.hosts) {
      deployLater(random.split(), host);
    }
  }

  /** Gives one host an older release for a while, whether or not its groups have risen. */
  private void rollBack(SplittableRandom random) {
    Host host = anyHost(random);
    int version = Math.max(0, newest - 1 - random.nextInt(2));
    agenda.note("host %d, version %d", host.id(), version);
    deploy(random, host, version);
    deployLater(random, host);
  }

  private void deployLater(SplittableRandom random, Host host) {
    script
        .fabric
        .scheduler()
        .after(
            random.nextLong(4 * swarm.leaseNanos),
            () -> {
              if (!agenda.hasStopped()) {
                deploy(random, host, newest);
              }
            });
  }

  /** Restarts a host with a release. A host that is down or paused gets it at its next start. */
  void deploy(SplittableRandom random, Host host, int version) {
    if (!mayRestart) {
      return;
    }
    script.fabric.trace().event(host.id(), "gets version %d", version);
    releases.install(host, version);
    crashes.restart(random, host);
  }

  /** Asks a node to raise the version, unless it would pass the call on to another node. */
  public void raise(Host host, ReferenceExecution group) {
    if (swarm.seed.scenario().isManaged() && !isMember(host, group.group().group())) {
      return;
    }
    group.allowRaises();
    call(host, group, "raise", control -> control.raiseVersions(group.group().group()), ok -> {});
  }

  private static boolean isMember(Host host, int group) {
    return host.isOpen()
        && !host.isWitness()
        && Script.node(host).groups().contains(group)
        && LocalReplica.of(Script.node(host), group).report().membership().contains(host.nodeId());
  }

  /** Adds, removes or replaces a member. Sometimes another node raises the version meanwhile. */
  private void changeMembers(SplittableRandom random, ReferenceExecution group) {
    ChosenLog log = group.group().chosen();
    List<Integer> members = List.copyOf(log.members(log.version()));
    Host target = anyHost(random);
    int leaving = members.get(random.nextInt(members.size()));
    MembershipChange change;
    if (members.contains(target.id())) {
      if (members.size() <= 3) {
        return;
      }
      change = new MembershipChange.Remove(target.id());
    } else {
      change =
          random.nextBoolean()
              ? new MembershipChange.Add(target.member())
              : new MembershipChange.Replace(leaving, target.member());
    }
    agenda.note("group %d, %s", group.group().group(), change);
    call(
        script.hosts.get(members.get(random.nextInt(members.size())) - 1),
        group,
        "change",
        control -> control.changeMembership(group.group().group(), log.version(), List.of(change)),
        result -> {});
    if (random.nextBoolean()) {
      raise(script.hosts.get(leaving - 1), group);
    }
  }

  /* Repairs. */

  /** Looks at some of the replicas that have stopped. */
  public void repair(SplittableRandom random) {
    for (ReferenceExecution group : releases.groups()) {
      int id = group.group().group();
      for (Host host : script.hosts) {
        if (host.isOpen()
            && Script.node(host).groups().contains(id)
            && LocalReplica.of(Script.node(host), id).report().phase() == GroupReport.Phase.HALTED
            && random.nextBoolean()) {
          repair(random.split(), host, group);
        }
      }
    }
  }

  /** After a skip, only static groups get a restart: managed ones must continue without it. */
  private void repair(SplittableRandom random, Host host, ReferenceExecution group) {
    int id = group.group().group();
    boolean isManaged = swarm.seed.scenario().isManaged();
    String halt = releases.haltReason(host, id);
    ReleasedMachine machine = releases.machine(host, id);
    Command command = machine == null ? null : machine.thrownAt();
    if (command != null && command.triggers != null) {
      return; // Another build executes the command.
    }
    if (halt != null) {
      if (halt.contains("Delete the files of the machines")) {
        releases.deleteFiles(host, id);
      }
      if (!isManaged || random.nextInt(4) == 0) { // Otherwise the cluster may replace the replica.
        deploy(random, host, newest);
      }
      return;
    }
    Set<Advice> named = Advice.of(host, id);
    boolean isCareless = !swarm.isMixed() && !agenda.hasStopped();
    if (named.contains(Advice.RESTART) && !isManaged) {
      deploy(random, host, newest);
    } else if (command != null && (named.contains(Advice.SKIP_COMMAND) || isCareless)) {
      call(
          host,
          group,
          "describe",
          control -> control.failedCommand(id),
          failed -> skip(random, host, group, command, failed));
    } else if (named.contains(Advice.CORRECT_MACHINE)) {
      correctSometimes(random, host);
    }
  }

  /** The new process may have a corrected machine. */
  private void correctSometimes(SplittableRandom random, Host host) {
    if ((random.nextInt(8) == 0 || isRefusedTooOften(host)) && host.isOpen()) {
      deploy(random, host, newest);
    }
  }

  private void skip(
      SplittableRandom random,
      Host host,
      ReferenceExecution group,
      Command command,
      FailedCommand failed) {
    group.update();
    if (command.skippedAt != 0 && !isNamed(group, command, failed)) {
      return; // The replica has gone on to another command.
    }
    if (!isNamed(group, command, failed)) {
      group.fail("the failed command is named", "%s has thrown, not %s", command, failed);
    }
    Set<Integer> down = new TreeSet<>();
    if (random.nextBoolean()) {
      failed.replicas().stream()
          .filter(replica -> replica.state() == FailedCommand.State.DOWN)
          .forEach(replica -> down.add(replica.nodeId()));
    }
    call(
        host,
        group,
        "skip",
        control -> {
          group.skipRequested(host.nodeId(), command, down);
          return control.skipCommand(failed.group(), command.instance, command.number, down);
        },
        result -> {
          group.update();
          if (result.status() == Status.OK && command.skippedAt == 0) {
            group.fail("correct results", "the skip of %s is not in the log", command);
          } else if (result.status() != Status.OK) {
            correctSometimes(random, host);
          }
        });
  }

  private static boolean isNamed(ReferenceExecution group, Command command, FailedCommand failed) {
    return failed.instance() == command.instance
        && failed.commands().stream()
            .anyMatch(
                each -> each.number() == command.number && group.find(each.value()) == command);
  }

  /**
   * Counts a refused skip after the faults. If replicas fail at different commands, only a
   * corrected machine helps, so its deployment must not be left to chance.
   */
  private boolean isRefusedTooOften(Host host) {
    return agenda.hasStopped()
        && host.isOpen()
        && lateRefusals.merge(host.process(), 1, Integer::sum) >= MAX_LATE_REFUSALS;
  }

  /** Calls a node, unless the same call still waits. Any call may fail while faults last. */
  private <T> void call(
      Host host,
      ReferenceExecution group,
      String name,
      Function<ClusterControl, CompletableFuture<T>> action,
      Consumer<T> then) {
    if (!host.isOpen()) {
      return;
    }
    SimProcess process = host.process();
    Call call = new Call(process, group.group().group(), name);
    if (calls.contains(call)) {
      return;
    }
    calls.add(call);
    script.fabric.trace().line(host.id(), "[%d] is called: %s", call.group, name);
    var _ =
        action
            .apply(process.api().control())
            .whenComplete((result, failure) -> {
              calls.remove(call);
              Object status = result instanceof ControlResult told ? told.status() : "OK";
              script.fabric.figures().count(name + ": " + (failure == null ? status : "failed"));
              script
                  .fabric
                  .trace()
                  .line(
                      host.id(),
                      "[%d] %s: %s",
                      call.group,
                      name,
                      failure == null ? result : failure);
              if (failure == null) {
                process.after(0, () -> then.accept(result));
              }
            });
  }

  /**
   * Returns null if a group has the newest version, and otherwise asks for it. A version cannot
   * rise while a member is lost.
   */
  public @Nullable String missingVersion(ReferenceExecution group) {
    List<Host> members = releases.soundMembers(group);
    if (group.version() == newest || members.size() < group.members().size()) {
      return null;
    }
    if (!releases.risesByItself()) {
      members.stream()
          .filter(host -> !host.isWitness())
          .findFirst()
          .ifPresent(host -> raise(host, group));
    }
    return "version " + newest + " in group " + group.group().group();
  }
}
