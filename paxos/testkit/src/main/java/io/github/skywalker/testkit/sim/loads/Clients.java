package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.LatencyCheck;
import io.github.skywalker.testkit.sim.checks.Operation;
import io.github.skywalker.testkit.sim.checks.Operations;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.checks.Releases;
import io.github.skywalker.testkit.sim.checks.ResultChecker;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Bounds;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Simulated clients of all nodes. They propose, read, change memberships and ask masters to retire.
 * {@link ResultChecker} checks the results.
 */
public final class Clients {

  private final Swarm swarm;
  private final Agenda agenda;
  private final Scheduler scheduler;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Operations operations;
  private final ResultChecker results;
  private final Figures figures;
  private final LatencyCheck latencyCheck;

  /** The machines of a user; null in the tests of the protocol. */
  private final HostedMachines hosted;

  public Clients(
      Script script,
      Agenda agenda,
      Oracle oracle,
      Operations operations,
      ResultChecker results,
      LatencyCheck latencyCheck,
      HostedMachines hosted) {
    this.hosted = hosted;
    this.latencyCheck = latencyCheck;
    this.swarm = script.swarm;
    this.agenda = agenda;
    this.scheduler = script.fabric.scheduler();
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.operations = operations;
    this.results = results;
    this.figures = script.fabric.figures();
  }

  public void begin() {
    long every = swarm.proposeEveryNanos;
    recur("propose", every, this::proposeSome);
    recur("read", swarm.readEveryNanos, this::read);
    if (swarm.has(Fault.CHANGES)) {
      recur("change the membership", swarm.changeEveryNanos, this::change);
    }
    if (swarm.has(Fault.RETIREMENTS)) {
      recur("retire", every * 100, this::retire);
    }
  }

  /** An operation that a client starts at a node. */
  private interface Call {
    void at(SplittableRandom random, Host host, int group);
  }

  private void recur(String name, long meanNanos, Call call) {
    agenda.recur(
        name,
        meanNanos,
        random -> {
          int group = random.nextInt(swarm.allGroups());
          Host host = pick(random, group);
          agenda.note("node %d, group %d", host.id(), group);
          if (!host.mustNotVote() && !swarm.isWitness(host.id())) {
            host.call(() -> {
              // A paused process may resume only after the faults have ended. Its clients then
              // start nothing new: a membership change could take the majority away from the
              // nodes that were picked to survive.
              if (!agenda.hasStopped() && host.process().api().groups().contains(group)) {
                call.at(random, host, group);
              }
            });
          }
        });
  }

  /**
   * Picks any node, or, in half of the cases, one that believes that it leads. Most clients know a
   * present or former master.
   */
  private Host pick(SplittableRandom random, int group) {
    Host any = hosts.get(random.nextInt(hosts.size()));
    List<Host> leaders = oracle.group(group).leaders();
    boolean toLeader = random.nextBoolean() && !leaders.isEmpty();
    return toLeader ? leaders.get(random.nextInt(leaders.size())) : any;
  }

  private void proposeSome(SplittableRandom random, Host host, int group) {
    int burst = random.nextInt(40) == 0 ? 1 + random.nextInt(60) : 1;
    for (int i = 0; i < burst; i++) {
      propose(random.split(), host, group);
    }
  }

  private void propose(SplittableRandom random, Host host, int group) {
    propose(random, host, group, options(random, host, group));
  }

  private ProposeOptions options(SplittableRandom random, Host host, int group) {
    ProposeOptions options =
        ProposeOptions.DEFAULT.withMachine(swarm.machineId(random.nextInt(swarm.machines)));
    if (random.nextInt(10) == 0) {
      options =
          options.withTimeout(Duration.ofNanos(1_000_000 + random.nextLong(4 * swarm.retryNanos)));
    }
    if (random.nextInt(20) == 0) {
      Optional<Master> master = LocalReplica.of(host.process().api(), group).master();
      if (master.isPresent()) {
        options = options.withMasterVersion(master.get().version());
      }
    }
    return options;
  }

  /** Proposes a value and checks the result. */
  public Operation propose(SplittableRandom random, Host host, int group, ProposeOptions options) {
    int machine = options.machineId().getAsInt();
    Conversation conversation =
        hosted == null
            ? null
            : new Conversation(
                hosted,
                scheduler,
                agenda,
                host.process(),
                new HostedMachines.Key(group, machine),
                random);
    return propose(random, host, group, options, conversation);
  }

  /**
   * Proposes the next value of a client.
   *
   * @param conversation has the command of a user; null in the tests of the protocol
   */
  private Operation propose(
      SplittableRandom random,
      Host host,
      int group,
      ProposeOptions options,
      Conversation conversation) {
    int machine = options.machineId().getAsInt();
    Releases.Drawn drawn = conversation == null ? null : conversation.command();
    Operation operation = operations.add(Operation.Kind.PROPOSAL, host.process(), group, machine);
    byte[] payload =
        drawn == null
            ? Payload.of(operation.number, 8 + random.nextInt(swarm.maxPayloadBytes))
            : Payload.carrying(operation.number, drawn.command());
    int length = payload.length;
    latencyCheck.asked(operation, length);
    results.calling(operation);
    Bounds bounds = host.process().bounds();
    bounds.proposing(group, length);
    host.process()
        .api()
        .propose(
            group,
            payload,
            drawn == null ? options : drawn.addTo(options),
            result -> {
              Payload.reuse(payload);
              bounds.proposalAnswered(group, length);
              results.proposal(operation, result);
              latencyCheck.answered(operation);
              boolean isAllowed =
                  !agenda.hasStopped() && host.process().api().groups().contains(group);
              if (result.status() == Status.OK && isAllowed && conversation != null) {
                ProposeOptions next = ProposeOptions.DEFAULT.withMachine(machine);
                conversation.answered(
                    operation.number, () -> propose(random, host, group, next, conversation));
              }
              if (result.status() == Status.OK && isAllowed && random.nextInt(30) == 0) {
                propose(random.split(), host, group); // From within the callback.
              }
            });
    results.called();
    operation.process.called(group);
    return operation;
  }

  private void read(SplittableRandom random, Host host, int group) {
    ReadConsistency consistency =
        random.nextInt(8) == 0
            ? ReadConsistency.LOCAL
            : random.nextInt(swarm.readsForOneByLease()) == 0
                ? ReadConsistency.LEASE
                : ReadConsistency.LINEARIZABLE;
    read(host, group, consistency);
    if (swarm.seed.scenario() == Scenario.READS) { // Their confirmations share messages. Rule R8.
      for (int other : List.copyOf(host.process().api().groups())) {
        if (other != group) {
          read(host, other, consistency);
        }
      }
    }
  }

  public Operation read(Host host, int group, ReadConsistency consistency) {
    Operation operation = operations.add(Operation.Kind.READ, host.process(), group, 0);
    boolean asserted = consistency != ReadConsistency.LEASE || swarm.keepsClocks();
    if (consistency != ReadConsistency.LOCAL && asserted) {
      if (oracle.group(group).isDeposed(host)) {
        figures.count("reads at a leader who is deposed");
      }
      operation.required = oracle.group(group).appliedAnywhere();
    }
    Bounds bounds = host.process().bounds();
    bounds.reading(group);
    var _ =
        LocalReplica.of(host.process().api(), group)
            .readBarrier(consistency)
            .whenComplete((instance, fault) -> {
              bounds.readAnswered(group);
              results.read(operation, instance, fault);
            });
    host.process().called(group);
    return operation;
  }

  private void change(SplittableRandom random, Host host, int group) {
    Node node = host.process().api();
    Membership seen = LocalReplica.of(node, group).membership();
    List<MembershipChange> steps = steps(random, seen);
    boolean asked =
        operations.all().stream()
            .anyMatch(each ->
                each.process == host.process()
                    && each.group == group
                    && each.status == null
                    && each.steps.equals(steps));
    // If two equal changes waited, their results could not be told apart.
    if (!steps.isEmpty() && !asked) {
      Operation operation = operations.add(Operation.Kind.CHANGE, host.process(), group, 0);
      operation.expectedVersion = seen.version();
      operation.steps = steps;
      boolean force = random.nextInt(8) == 0;
      var _ =
          node.control()
              .changeMembership(group, seen.version(), steps, force)
              .thenAccept(result -> results.change(operation, result.toProposeResult()));
    }
  }

  /** Draws one to three steps, each about other nodes. At least one member is always left. */
  private List<MembershipChange> steps(SplittableRandom random, Membership seen) {
    TreeSet<Integer> members = new TreeSet<>();
    seen.members().forEach(member -> members.add(member.nodeId()));
    TreeMap<Integer, Host> outside = new TreeMap<>();
    for (Host host : hosts) {
      boolean isAllowed = !host.mustNotVote() && !swarm.isFollower(host.id());
      if (!members.contains(host.id()) && isAllowed) {
        outside.put(host.id(), host);
      }
    }
    List<MembershipChange> steps = new ArrayList<>();
    int many = random.nextInt(2) == 0 ? 1 + random.nextInt(3) : 1;
    for (int i = 0; i < many; i++) {
      int dice = random.nextInt(3);
      if (dice == 0 && !outside.isEmpty()) {
        steps.add(new MembershipChange.Add(take(random, outside).member()));
      } else if (dice == 1 && members.size() > 1) {
        steps.add(new MembershipChange.Remove(take(random, members)));
      } else if (!outside.isEmpty() && !members.isEmpty()) {
        steps.add(
            new MembershipChange.Replace(take(random, members), take(random, outside).member()));
      }
    }
    return steps;
  }

  private int take(SplittableRandom random, SortedSet<Integer> from) {
    int taken = List.copyOf(from).get(random.nextInt(from.size()));
    from.remove(taken);
    return taken;
  }

  private Host take(SplittableRandom random, Map<Integer, Host> from) {
    int taken = List.copyOf(from.keySet()).get(random.nextInt(from.size()));
    return from.remove(taken);
  }

  /**
   * Asks the master to hand over, in some cases twice. In one of eight cases, asks any node
   * instead. In half of the cases, names any node as the next master.
   */
  private void retire(SplittableRandom random, Host any, int group) {
    int dice = random.nextInt(8);
    int successor = random.nextBoolean() ? hosts.get(random.nextInt(hosts.size())).id() : 0;
    if (dice == 0) {
      retire(any.process(), group, successor);
      return;
    }
    for (Host host : hosts) {
      boolean isAllowed = host.isOpen() && !host.mustNotVote();
      Node node = isAllowed ? host.process().api() : null;
      if (isAllowed && node.groups().contains(group) && LocalReplica.of(node, group).isMaster()) {
        retire(host.process(), group, successor);
        if (dice == 1) {
          retire(host.process(), group, successor);
        }
        return;
      }
    }
  }

  private void retire(SimProcess process, int group, int successor) {
    Operation operation = operations.add(Operation.Kind.RETIREMENT, process, group, 0);
    figures.count("retirements asked");
    Node node = process.api();
    var _ =
        (successor == 0
                ? node.control().local().retireMaster(group)
                : node.control().local().moveMaster(group, successor))
            .thenAccept(result -> results.retirement(operation, result.toProposeResult()));
  }
}
