package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.FaultyMachine;
import io.github.skywalker.testkit.sim.checks.RightStates;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * The script for an {@link Orchestrator}, under load. Rules G24, G25, J9, J10.
 *
 * <p>Nodes with fixed addresses are restarted and wiped. Ephemeral nodes are replaced with and
 * without a surge, and scaled to 3, 5, 3, 1 and 3. In each step, an instance may crash or be cut
 * off at a moment at which all groups can bear that beside the step. No group may ever lose its
 * majority or an acknowledged row.
 */
@NullMarked
final class OrchestratorRun {
  private static final int GROUPS = 3;
  private static final int LOOKS_PER_WRITE = 2;

  /** The rows of one group. */
  private record Rows(int group, RightStates states, BitSet acknowledged) {}

  private final Script script;
  private final ManagedScript cluster;
  private final Orchestrator orchestrator;
  private final boolean isEphemeral;
  private final Map<Integer, RightStates> machines = new HashMap<>();
  private final List<Rows> groups = new ArrayList<>();

  /** The newest membership of each group that any replica has executed. */
  private final Map<Integer, Membership> newest = new HashMap<>();

  private int lastRow;

  /** Whether the present step has yet to get its fault. */
  private boolean wantsFault;

  private boolean isCut;

  OrchestratorRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.isEphemeral = script.swarm.seed.number() % 3 != 0;
    this.orchestrator = new Orchestrator(script, cluster, isEphemeral, this::look);
    script.hosts.forEach(host -> cluster.zones.put(host, "zone"));
    cluster.moreOptions =
        options -> {
          options.replaceAfter(Duration.ofMinutes(5));
          if (isEphemeral) {
            options.ephemeral(true).join(Orchestrator.NAME.toString());
          }
        };
    cluster.machines =
        (place, options) ->
            options
                .machine(statesOf(place.group()).machine(place.host(), place.group()))
                .checkpointInstances(12)
                .keptInstances(4);
  }

  private RightStates statesOf(int group) {
    return machines.computeIfAbsent(group, id -> new RightStates(script, false));
  }

  void play() {
    List<Runnable> steps = new ArrayList<>();
    if (isEphemeral) {
      steps.add(() -> orchestrator.replaceAll(true));
      steps.add(() -> orchestrator.replaceAll(false));
      steps.add(this::scale);
    } else {
      steps.add(() -> orchestrator.restartAll(false));
      steps.add(() -> orchestrator.restartAll(true));
      steps.add(() -> orchestrator.scale(orchestrator.instances().size() + 1));
    }
    Collections.shuffle(steps, new Random(script.random.nextLong()));
    steps.replaceAll(step -> () -> withFault(step));
    steps.add(0, this::start);
    cluster.play(steps);
  }

  private void start() {
    orchestrator.scale(script.random.nextInt(4) == 0 ? 5 : 3);
    for (int i = 0; i < GROUPS; i++) {
      String name = "rows-" + i;
      int id =
          cluster.call("a creation", () -> ManagedScript.create(cluster.running().get(0), name, 3));
      groups.add(new Rows(id, statesOf(id), new BitSet()));
    }
    cluster.settle();
    if (isEphemeral) {
      orchestrator.scale(3);
    }
  }

  private void scale() {
    orchestrator.scale(5);
    orchestrator.scale(3);
    boolean keptFault = wantsFault; // A single instance bears none.
    endFault();
    orchestrator.scale(1);
    wantsFault = keptFault;
    orchestrator.scale(3);
  }

  private void endFault() {
    wantsFault = false;
    cluster.await("the end of the cut", () -> !isCut);
    orchestrator.awaitReady();
  }

  private void withFault(Runnable step) {
    wantsFault = true;
    step.run();
    endFault();
    groups.forEach(this::requireRows);
  }

  private void requireRows(Rows rows) {
    BitSet expected = (BitSet) rows.acknowledged.clone();
    cluster.await(
        "all acknowledged rows on three members",
        () -> {
          look();
          List<Host> members = hostsOf(Objects.requireNonNull(newest.get(rows.group)));
          return members.size() == 3
              && members.stream().allMatch(host -> rows.states.runsRight(host, expected));
        });
    script.fabric.figures().add("rows that outlast a rollout", expected.cardinality());
  }

  /** Writes, checks the majorities, and may begin the fault. */
  private void look() {
    List<Host> open = orchestrator.instances().stream().filter(Host::isOpen).toList();
    if (!open.isEmpty() && script.random.nextInt(LOOKS_PER_WRITE) == 0) {
      groups.forEach(rows -> write(cluster.anyOf(open), rows));
    }
    open.forEach(this::readMemberships);
    newest.forEach(
        (group, members) ->
            cluster.require(
                survives(members, List.of()),
                "a rollout keeps each majority",
                "group %d has the members %s; %s",
                group,
                members,
                script.healths()));
    if (wantsFault && !open.isEmpty() && script.random.nextInt(8) == 0) {
      strike(cluster.anyOf(open));
    }
  }

  /** An ephemeral node that terminates keeps its votes until they have moved. */
  private void strike(Host victim) {
    List<Host> instances = orchestrator.instances();
    List<Host> lost = new ArrayList<>(isEphemeral ? List.of() : orchestrator.terminating());
    lost.add(victim);
    if (instances.size() < 3
        || !instances.stream().allMatch(host -> host == victim || Orchestrator.isReady(host))
        || !newest.values().stream().allMatch(members -> survives(members, lost))) {
      return;
    }
    wantsFault = false;
    script.fabric.figures().count("faults in a rollout");
    if (script.random.nextBoolean()) {
      script.fabric.trace().event(victim.id(), "crashes");
      script.crash(victim);
      return;
    }
    script.fabric.trace().event(victim.id(), "is cut off");
    isCut = true;
    cluster.part(List.of(victim), script.hosts.stream().filter(host -> host != victim).toList());
    script
        .fabric
        .scheduler()
        .after(
            script.random.nextLong(5 * script.swarm.leaseNanos),
            () -> {
              script.fabric.conditions().healAll();
              isCut = false;
            });
  }

  private void write(Host host, Rows rows) {
    int row = ++lastRow;
    Script.node(host)
        .propose(
            rows.group,
            FaultyMachine.command(row),
            result -> rows.acknowledged.set(row, result.status() == Status.OK));
  }

  private void readMemberships(Host host) {
    Node node = Script.node(host);
    for (int group : node.groups()) {
      newest.merge(
          group,
          node.membership(group),
          (one, other) -> one.version() >= other.version() ? one : other);
    }
  }

  private List<Host> hostsOf(Membership members) {
    return cluster.running().stream().filter(host -> members.contains(host.nodeId())).toList();
  }

  private boolean survives(Membership members, List<Host> lost) {
    return members.members().isEmpty()
        || hostsOf(members).stream().filter(host -> !lost.contains(host)).count()
            >= members.majority();
  }
}
