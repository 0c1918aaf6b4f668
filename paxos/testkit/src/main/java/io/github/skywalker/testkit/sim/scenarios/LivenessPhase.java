package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Machines;
import io.github.skywalker.testkit.sim.checks.Operation;
import io.github.skywalker.testkit.sim.checks.Operations;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.loads.Clients;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The liveness phase at the end of a run. It picks a core of nodes that holds a majority of each
 * membership, and removes all faults from the core. The other nodes stay cut off. Then all waiting
 * operations and some new ones must complete in time, and idle groups must become silent. Finally,
 * the nodes of the core close, and must answer all operations that are still waiting.
 */
final class LivenessPhase {

  /** The time limit of each step, in multiples of {@link Swarm#longestNanos}. */
  private static final int LIMIT_FACTOR = 30;

  /** Twice the period at which a node checks whether its disk answers. */
  private static final long NOTICE_NANOS = 500 * Scheduler.MILLIS;

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Fabric fabric;
  private final SplittableRandom random;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Operations operations;
  private final Machines machines;
  private final Clients clients;
  private final Judge judge;
  private final Figures figures;
  private final Trace trace;
  private final Runnable step;
  private final RunningTimers timers;
  private final List<Host> core = new ArrayList<>();
  private final List<Operation> finalOperations = new ArrayList<>();
  private boolean checkDue;
  private String missing = "everything";

  LivenessPhase(
      Script script,
      SplittableRandom random,
      Oracle oracle,
      Operations operations,
      Machines machines,
      Clients clients,
      RunningTimers timers,
      Runnable step) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.fabric = script.fabric;
    this.random = random;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.operations = operations;
    this.machines = machines;
    this.clients = clients;
    this.judge = script.fabric.judge();
    this.figures = script.fabric.figures();
    this.trace = script.fabric.trace();
    this.timers = timers;
    this.step = step;
  }

  /**
   * Runs the phase.
   *
   * @param precondition must be reached without faults, before the last operations
   */
  void run(Goal precondition, Consumer<List<Host>> checkOfCore) {
    pickCore();
    if (core.isEmpty()) {
      figures.count("runs that no majority survived");
      return;
    }
    heal();
    long begin = scheduler.now();
    await(LIMIT_FACTOR * swarm.longestNanos(), () -> missingWork(precondition));
    figures.add("milliseconds to settle", (scheduler.now() - begin) / Scheduler.MILLIS);
    if (!judge.hasFailed()) {
      fabric.idleGroups().watch(this::isIdle);
      await(LIMIT_FACTOR * swarm.longestNanos(), this::missingSilence);
    }
    if (!judge.hasFailed() && !keepsRemovedGroup()) {
      checkOfCore.accept(List.copyOf(core));
    }
    if (!judge.hasFailed()) {
      close();
    }
  }

  /**
   * Whether a former member has kept a group that all members have removed. It refuses the removal
   * if they have chosen no value without it, and is then rightly not ready.
   */
  private boolean keepsRemovedGroup() {
    return oracle.groups().stream()
        .filter(group -> !group.isActive())
        .map(GroupOracle::group)
        .anyMatch(group ->
            core.stream()
                .filter(host -> host.process().api().groups().contains(group))
                .anyMatch(host -> !isMember(host, group)));
  }

  /** The groups that exist and are not being removed. */
  private List<GroupOracle> activeGroups() {
    return oracle.groups().stream().filter(GroupOracle::isActive).toList();
  }

  interface Goal {
    /** Describes what is missing; null if the goal is reached. */
    String missing();
  }

  private void await(long nanos, Goal goal) {
    long deadline = scheduler.now() + nanos;
    missing = "everything";
    checkRegularly(goal);
    while (!judge.hasFailed() && missing != null) {
      if (scheduler.now() > deadline) {
        judge.fail("liveness", "after %d ms still missing: %s", nanos / Scheduler.MILLIS, missing);
        return;
      }
      step.run();
      if (checkDue) {
        checkDue = false;
        missing = goal.missing();
      }
    }
  }

  private void checkRegularly(Goal goal) {
    if (missing != null) {
      checkDue = true;
      scheduler.after(swarm.retryNanos / 2, () -> checkRegularly(goal));
    }
  }

  /* The core. */

  private void pickCore() {
    for (Host host : hosts) {
      if (host.isSound()) {
        core.add(host);
      }
    }
    if (!holdsMajorities()) {
      core.clear();
      return;
    }
    if (swarm.experiment != null) {
      return; // The states of all nodes are compared.
    }
    List<Host> candidates = new ArrayList<>(core);
    Collections.shuffle(candidates, new Random(random.nextLong()));
    for (Host host : candidates) {
      core.remove(host);
      if (random.nextInt(3) == 0 || !holdsMajorities()) {
        core.add(host);
      }
    }
    core.sort((a, b) -> Integer.compare(a.id(), b.id()));
  }

  /**
   * Whether the core holds a majority of each membership that existed, and of each that a pending
   * change may still make.
   */
  private boolean holdsMajorities() {
    for (GroupOracle group : activeGroups()) {
      if (!group.canBeLedBy(core)) {
        return false;
      }
      for (SortedSet<Integer> members : group.chosen().memberships().values()) {
        if (!holdsMajority(members)) {
          return false;
        }
      }
      for (Operation each : operations.all()) {
        boolean open =
            each.kind == Operation.Kind.CHANGE
                && each.group == group.group()
                && each.executedAt == 0
                && (each.status == null || each.status.fate() == Status.Fate.UNKNOWN)
                && each.expectedVersion == group.chosen().version();
        if (open && !holdsMajority(after(group, each))) {
          return false;
        }
      }
    }
    return true;
  }

  private static SortedSet<Integer> after(GroupOracle group, Operation change) {
    TreeSet<Integer> members = new TreeSet<>(group.chosen().members(group.chosen().version()));
    for (MembershipChange each : change.steps) {
      if (each instanceof MembershipChange.Add add) {
        members.add(add.member().nodeId());
      } else if (each instanceof MembershipChange.Remove remove) {
        members.remove(remove.nodeId());
      } else if (each instanceof MembershipChange.Replace replace) {
        members.remove(replace.nodeId());
        members.add(replace.by().nodeId());
      }
    }
    return members;
  }

  private boolean holdsMajority(SortedSet<Integer> members) {
    long held = core.stream().filter(host -> members.contains(host.id())).count();
    boolean hasFull =
        core.stream().anyMatch(host -> members.contains(host.id()) && !swarm.isWitness(host.id()));
    return members.isEmpty() || (held > members.size() / 2 && hasFull);
  }

  private void heal() {
    fabric.conditions().calm();
    fabric.conditions().healAll();
    trace.event(0, "has no more faults");
    trace.line(0, "only nodes %s continue", core.stream().map(Host::id).toList());
    for (Host host : hosts) {
      if (!core.contains(host)) {
        core.forEach(other -> {
          fabric.conditions().cut(host.id(), other.id());
          fabric.conditions().cut(other.id(), host.id());
        });
      }
    }
    for (Host host : core) {
      host.resume();
      host.storage().calm();
      if (host.isUp() && (!host.process().isOpen() || host.storage().mayHalt())) {
        host.kill();
      }
      if (!host.isUp()) {
        scheduler.after(random.nextLong(swarm.retryNanos), () -> start(host));
      }
    }
  }

  /**
   * Starts a host, and repeats that while the start is refused. The options may name a group whose
   * removal was on disk but not reported; the next start omits that group.
   */
  private void start(Host host) {
    host.start();
    if (!host.isUp() && host.wasRefused() && !host.isGivenUp()) {
      scheduler.after(swarm.retryNanos, () -> start(host));
    }
  }

  /* The goals. */

  /** Describes an operation or value that the core has not completed; null if there is none. */
  private String missingWork(Goal precondition) {
    for (Host host : core) {
      if (!host.isOpen()) {
        return "node " + host.id() + " does not run";
      }
      SortedSet<Integer> lacking = new TreeSet<>(host.groups());
      lacking.removeAll(host.process().api().groups());
      if (!lacking.isEmpty()) {
        return "node " + host.id() + " has not opened, or not given up, groups " + lacking;
      }
    }
    for (Operation each : operations.all()) {
      boolean waits = each.status == null && each.process.isAlive();
      if (waits && core.contains(each.process.host()) && mustComplete(each)) {
        return "an answer to " + each;
      }
    }
    for (GroupOracle group : activeGroups()) {
      if (hasElection(group) && !hasMaster(group)) {
        return "a master of group " + group.group();
      }
    }
    if (finalOperations.isEmpty()) {
      String unmet = precondition.missing();
      if (unmet != null) {
        return unmet;
      }
      proposeAll();
      return "the last proposals";
    }
    String left = missingAnswer();
    for (GroupOracle group : activeGroups()) {
      left = left != null ? left : missingValues(group);
    }
    for (Host host : core) {
      if (left == null && host.process().isWriting() && !timers.keepGroupsBusy()) {
        left = "what node " + host.id() + " has still to write";
      }
    }
    if (left == null) {
      activeGroups().forEach(group -> group.checkServed(core));
    }
    return left;
  }

  /**
   * Whether an operation must be answered before its timeout. A node that was removed from a group
   * without election may find no leader for its proposals.
   */
  private boolean mustComplete(Operation each) {
    GroupOracle group = oracle.group(each.group);
    if (!group.isActive()) {
      return false;
    }
    return hasElection(group) || isMember(each.process.host(), each.group);
  }

  private boolean hasElection(GroupOracle group) {
    return group.group() >= swarm.groupsWithoutMaster;
  }

  private boolean hasMaster(GroupOracle group) {
    return core.stream()
        .anyMatch(host -> LocalReplica.of(host.process().api(), group.group()).isMaster());
  }

  /**
   * Whether a group must be silent on a node. A node that was removed from a group without election
   * may still have tombstones to send.
   */
  private boolean isIdle(int node, int group) {
    return oracle.group(group).isActive()
        && core.stream()
            .filter(host -> host.id() == node)
            .anyMatch(host -> hasElection(oracle.group(group)) || isMember(host, group));
  }

  /**
   * Describes the last activity of an idle group, until all idle groups have been silent for more
   * than twice the longest time after which a group may repeat a message. Then returns null.
   */
  private String missingSilence() {
    long period = swarm.leaseNanos + 16 * swarm.retryNanos + swarm.electionNanos;
    return fabric.idleGroups().silentNanos() > 2 * period || timers.keepGroupsBusy()
        ? null
        : "silence of idle groups; last, " + fabric.idleGroups().lastActivity();
  }

  /** Describes a node that has not applied all values of a group; null if there is none. */
  private String missingValues(GroupOracle group) {
    SortedSet<Integer> members = group.chosen().members(group.chosen().version());
    for (Host host : core) {
      if (!members.contains(host.id()) && !mustFollow(host)) {
        continue;
      }
      GroupReport report = LocalReplica.of(host.process().api(), group.group()).report();
      if (report.haltReason().isPresent()) {
        return "group " + group.group() + " on node " + host.id() + ": " + report.haltReason();
      }
      if (report.appliedUpTo() < timers.instanceToApply(group)) {
        return String.format(
            java.util.Locale.ROOT,
            "node %d has applied %d of %d in group %d",
            host.id(),
            report.appliedUpTo(),
            group.chosen().size(),
            group.group());
      }
    }
    return null;
  }

  /**
   * Whether a host is a follower that must learn new values. The first follower learns from
   * members. The second one learns from the first, which must be in the core.
   */
  private boolean mustFollow(Host host) {
    boolean follows = swarm.isFollower(host.id());
    boolean isSecond = swarm.isFollower(host.id() - 1);
    return follows && (!isSecond || core.stream().anyMatch(other -> other.id() == host.id() - 1));
  }

  private boolean mayRead(Host host, int group) {
    return isMember(host, group) || mustFollow(host);
  }

  private void proposeAll() {
    for (GroupOracle group : activeGroups()) {
      for (Host host : core) {
        if (swarm.isWitness(host.id())) {
          continue;
        }
        Node node = host.process().api();
        boolean may = swarm.forwards || !hasElection(group);
        if (isMember(host, group.group())
            && (may || LocalReplica.of(node, group.group()).isMaster())) {
          finalOperations.add(proposeAt(host, group.group()));
          finalOperations.add(readAt(host, group.group()));
        } else if (mustFollow(host)) {
          if (swarm.followersPropose()) {
            finalOperations.add(proposeAt(host, group.group()));
          }
          finalOperations.add(readAt(host, group.group()));
        }
      }
    }
  }

  private Operation proposeAt(Host host, int group) {
    Duration time = Duration.ofNanos(LIMIT_FACTOR * swarm.longestNanos());
    ProposeOptions options =
        ProposeOptions.DEFAULT.withMachine(swarm.machineId(0)).withTimeout(time);
    return clients.propose(random.split(), host, group, options);
  }

  private Operation readAt(Host host, int group) {
    return clients.read(host, group, ReadConsistency.LINEARIZABLE);
  }

  /**
   * Whether a host is a member by its own view. In a group without election, a node may learn the
   * last values only with the next proposal.
   */
  private static boolean isMember(Host host, int group) {
    return LocalReplica.of(host.process().api(), group).membership().contains(host.id());
  }

  /** Returns whether an operation can fail although there are no more faults. */
  private boolean isToBeRepeated(Operation operation) {
    if (operation.status == null) {
      return false;
    }
    return switch (operation.status) {
      // A node that was away may not know yet that it is a member, or may have tombstones to
      // send.
      case INVALID_NODE, OVERLOADED -> true;
      // Reads have the configured timeout, which may be too short. Rule E6 covers the proposals.
      case TIMEOUT ->
          operation.kind == Operation.Kind.READ
              || operation.detail.contains("a checkpoint was loaded");
      // After its start, a node waits until members that are down had time to tell their
      // machines.
      case UNAVAILABLE -> operation.detail.contains("is new in group") || metLastHang(operation);
      default -> false;
    };
  }

  /**
   * A write that hangs outlasts the end of the faults, and the node notices its end later still.
   * Until then, a log that has waited for space cannot find the new space either.
   */
  private boolean metLastHang(Operation operation) {
    String disk = "the disk of node " + operation.process.host().id();
    return (operation.detail.equals(disk + " does not answer")
            || operation.detail.startsWith(disk + " is full"))
        && operation.nanosAfterHang < NOTICE_NANOS + swarm.retryNanos;
  }

  /** Describes a final operation that must be repeated; null if there is none. */
  private String missingAnswer() {
    for (Operation each : List.copyOf(finalOperations)) {
      boolean reads = each.kind == Operation.Kind.READ;
      if (isToBeRepeated(each)) {
        Host host = each.process.host();
        finalOperations.remove(each);
        // A change that was pending may have removed the node.
        boolean followerMay = reads || swarm.followersPropose();
        if (followerMay ? mayRead(host, each.group) : isMember(host, each.group)) {
          finalOperations.add(reads ? readAt(host, each.group) : proposeAt(host, each.group));
        }
        return "an answer at node " + host.id();
      }
      if (each.status == null) {
        continue; // The node was removed in the meantime.
      }
      if (each.status != Status.OK && each.status != Status.NOT_MASTER) {
        judge.fail(
            "liveness",
            "%s was answered %s, with no fault left: %s",
            each,
            each.status,
            each.detail);
      }
    }
    return null;
  }

  /* Closing. */

  private void close() {
    List<SimProcess> processes = new ArrayList<>();
    List<SimProcess> ended = new ArrayList<>();
    for (Host host : core) {
      SimProcess process = host.process();
      processes.add(process);
      var _ = process.closing().close().thenRun(() -> ended.add(process));
    }
    await(
        LIMIT_FACTOR * swarm.longestNanos(),
        () -> ended.size() == processes.size() ? null : "nodes that have closed: " + ended.size());
    for (Operation each : operations.all()) {
      if (each.status == null && processes.contains(each.process) && !judge.hasFailed()) {
        judge.fail(
            "one result for each operation", "%s was never answered, and its node is closed", each);
      }
    }
    for (SimProcess process : processes) {
      if (machines.openCaptures(process) != 0 && !judge.hasFailed()) {
        judge.fail("each capture is closed", "node %d has closed", process.host().id());
      }
    }
  }
}
