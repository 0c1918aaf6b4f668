package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution.Command;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.ReleaseOperator;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The run of static groups in which commands throw and nodes change their releases, while faults
 * occur. Then the faults end, and the {@link ReleaseOperator} must get all groups to serve in the
 * newest version, with the state of the {@link ReferenceExecution}.
 *
 * <p>Some commands throw after they have changed the state: on all nodes, on one node, on all but
 * one, or until a corrected machine is deployed. The checks are:
 *
 * <ul>
 *   <li>Each execution and each loaded checkpoint agrees with the reference, and a machine that has
 *       thrown is never called again.
 *   <li>No command is skipped that a member had executed before the call, unless the operator has
 *       named that member as down.
 *   <li>A version rises only if each member has had it, and no command is chosen below the version
 *       that it requires.
 *   <li>A replica halts only for too old a machine, or because a skip has left it no usable state.
 *   <li>After the faults, each group that still has a majority serves, and its members have the
 *       state of the reference.
 * </ul>
 *
 * <p>The time of day does not jump. No scenario backs up a group that waits at a command, so none
 * checks rule K6.
 */
@NullMarked
final class ReleasesRun {

  private static final int MAX_BURST = 4;

  private final Script script;
  private final Swarm swarm;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Agenda agenda;
  private final Oracle oracle;
  private final FaultInjector faults;
  private final ReleasedMachines releases;
  private final ReleaseOperator operator;

  /** The process of each query that waits. */
  private final List<SimProcess> asking = new ArrayList<>();

  ReleasesRun(Script script, Agenda agenda, Oracle oracle, FaultInjector faults) {
    this.script = script;
    this.swarm = script.swarm;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.agenda = agenda;
    this.oracle = oracle;
    this.faults = faults;
    this.releases = new ReleasedMachines(script, oracle);
    this.operator = new ReleaseOperator(script, agenda, faults.crashes(), releases);
  }

  /** Adds the machine to the options of a static group. */
  GroupOptions.Builder addMachine(SimProcess process, GroupOptions.Builder group) {
    return releases.addMachine(process, group);
  }

  void play() {
    hosts.forEach(Host::start);
    script.await(
        "the newest format",
        () -> hosts.stream().allMatch(host -> Script.node(host).formats().isFinalized()));
    operator.beginRepairs();
    operator.beginDeployments();
    recur("propose", swarm.proposeEveryNanos, this::proposeSome);
    recur("propose a bad command", swarm.runNanos / 10, this::proposeBad);
    recur("query", 2 * swarm.proposeEveryNanos, (random, host, group) -> query(host, group));
    faults.begin();
    script.pass(swarm.runNanos);
    agenda.stop();
    faults.end();
    endFaults();
    if (hasLostMajority()) {
      fabric.figures().count("runs that no majority survived");
    } else {
      awaitRecovery();
    }
  }

  /* Clients. */

  private interface Request {
    void send(SplittableRandom random, Host host, ReferenceExecution group);
  }

  private void recur(String name, long meanNanos, Request request) {
    agenda.recur(
        name,
        meanNanos,
        random -> {
          Host host = hosts.get(random.nextInt(hosts.size()));
          List<ReferenceExecution> groups = releases.groups();
          if (!groups.isEmpty()) {
            ReferenceExecution group = groups.get(random.nextInt(groups.size()));
            agenda.note("host %d, group %d", host.id(), group.group().group());
            host.call(() -> request.send(random, host, group));
          }
        });
  }

  /** Some proposals require the version of their node, as a new command of its release does. */
  private void proposeSome(SplittableRandom random, Host host, ReferenceExecution group) {
    for (int left = 1 + random.nextInt(MAX_BURST); left > 0; left--) {
      int required = random.nextInt(4) == 0 ? releases.version(host.process()) : 0;
      var _ = propose(host, group, required, process -> false);
    }
  }

  /** Proposes one or two bad commands between others, so that they often share an instance. */
  private void proposeBad(SplittableRandom random, Host host, ReferenceExecution group) {
    for (int left = random.nextInt(6) == 0 ? 2 : 1; left > 0; left--) {
      proposeSome(random, host, group);
      var _ = propose(host, group, 0, releases.drawBug(random, group));
    }
    proposeSome(random, host, group);
    Host other = hosts.get(random.nextInt(hosts.size()));
    if (!other.equals(host) && random.nextInt(2) == 0) {
      // Its next process cannot prove that the command was never acknowledged. Rule K8.
      fabric.scheduler().after(0, () -> faults.crashes().crash(random, other, false));
    }
  }

  private Command propose(
      Host host, ReferenceExecution group, int required, Predicate<SimProcess> throwsIn) {
    Command command = group.propose(host.process(), required, throwsIn);
    Script.node(host)
        .propose(
            group.group().group(),
            Payload.of(command.id, Payload.MIN_BYTES + command.id % swarm.maxPayloadBytes),
            ProposeOptions.DEFAULT.withRequiredVersion(required),
            result -> {
              fabric.figures().count("proposal: " + result.status());
              group.answered(command, result);
            });
    return command;
  }

  private void query(Host host, ReferenceExecution group) {
    SimProcess process = host.process();
    BitSet before = group.acknowledged();
    asking.add(process);
    var _ =
        process
            .api()
            .query(group.group().group(), new byte[0], ReadConsistency.LINEARIZABLE)
            .whenComplete((answer, failure) -> {
              asking.remove(process);
              fabric.figures().count(failure == null ? "query: OK" : "query: failed");
              Command missed =
                  failure == null ? group.missing(BitSet.valueOf(answer), before) : null;
              if (missed != null) {
                group.fail("no read misses a value", "host %d misses %s", host.id(), missed);
              }
            });
  }

  /* After the faults. */

  private List<Host> sound() {
    return hosts.stream().filter(Host::isSound).toList();
  }

  /** Hosts with damaged disks stay down. The others get the newest release. */
  private void endFaults() {
    fabric.conditions().calm();
    fabric.conditions().healAll();
    fabric.trace().event(0, "has no more faults");
    for (Host host : hosts) {
      host.resume();
      host.storage().calm();
      releases.install(host, operator.newest());
      if (!host.isOpen()
          || host.mayHalt()
          || !host.isSound()
          || releases.version(host.process()) != operator.newest()) {
        host.kill();
      }
      if (host.isSound()) {
        host.start();
      } else {
        host.giveUp();
      }
    }
  }

  /** The members before a change are needed until a later value is chosen. */
  private boolean hasLostMajority() {
    Set<Integer> survivors = sound().stream().map(Host::nodeId).collect(Collectors.toSet());
    return oracle.groups().stream()
        .filter(GroupOracle::isActive)
        .map(GroupOracle::chosen)
        .flatMap(log ->
            Stream.of(log.version(), log.versionAfter(Math.max(0, log.size() - 1)))
                .map(log::members))
        .anyMatch(
            members -> 2 * members.stream().filter(survivors::contains).count() <= members.size());
  }

  /** Waits for a goal, while the operator repairs the replicas that stop. */
  private void await(Supplier<@Nullable String> goal) {
    long[] nextRepair = {0};
    script.await(() -> {
      if (fabric.scheduler().now() >= nextRepair[0]) {
        nextRepair[0] = fabric.scheduler().now() + swarm.leaseNanos;
        operator.repair(script.random);
      }
      if (hasLostMajority()) {
        return null;
      }
      return sound().stream().allMatch(Host::isOpen) ? goal.get() : "running nodes";
    });
  }

  private void awaitRecovery() {
    for (ReferenceExecution group : releases.groups()) {
      for (Host host : sound()) {
        awaitService(host, group);
      }
      await(() -> operator.missingVersion(group));
    }
    // Without an election, only a proposal decides a vote that the last restarts have left open.
    for (ReferenceExecution group : releases.groups()) {
      sound().forEach(host -> awaitService(host, group));
    }
    await(() ->
        releases.groups().stream()
            .map(this::missingState)
            .filter(Objects::nonNull)
            .findFirst()
            .orElseGet(this::unanswered));
    fabric.figures().count("clusters recovered");
  }

  /** Waits until a host has acknowledged a command, if it is a member. */
  private void awaitService(Host host, ReferenceExecution group) {
    Command[] last = new Command[1];
    await(() -> {
      Command before = last[0];
      if (!group.members().contains(host.nodeId())
          || (before != null && before.result != null && before.result.status() == Status.OK)) {
        return null;
      }
      if (before == null || before.result != null || !before.proposer.isAlive()) {
        last[0] = propose(proposer(host, before), group, 0, process -> false);
      }
      return "a proposal of host "
          + host.id()
          + " in group "
          + group.group().group()
          + "; it got "
          + (before == null ? null : before.result);
    });
  }

  /** Returns the master that a refusal has named, if nodes do not forward; otherwise the host. */
  private Host proposer(Host host, @Nullable Command before) {
    if (swarm.forwards
        || before == null
        || before.result == null
        || before.result.status() != Status.NOT_MASTER) {
      return host;
    }
    return before
        .result
        .master()
        .map(master -> hosts.get(master.nodeId() - 1))
        .filter(Host::isOpen)
        .orElse(host);
  }

  private @Nullable String missingState(ReferenceExecution group) {
    String missing = releases.missingState(group);
    Command waiting = missing == null ? group.unanswered() : null;
    return waiting == null
        ? missing
        : "the result of " + waiting + " in group " + group.group().group();
  }

  private @Nullable String unanswered() {
    if (asking.stream().anyMatch(SimProcess::isAlive)) {
      return "the answer to a query";
    }
    List<String> calls = operator.waitingCalls();
    return calls.isEmpty() ? null : "the results of " + calls;
  }
}
