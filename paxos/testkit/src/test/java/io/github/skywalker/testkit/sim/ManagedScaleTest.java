package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.world.Bias;
import io.github.skywalker.testkit.sim.world.CheckpointForger;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.IdleGroups;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.NetworkConditions;
import io.github.skywalker.testkit.sim.world.Reduction;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a managed cluster with many idle groups, measures its cost, and takes one of its five zones
 * away. {@code -Dnodes=100 -Dgroups=10000} sets the size.
 */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class ManagedScaleTest {

  private static final int NODES = Integer.getInteger("nodes", 10);
  private static final int GROUPS = Integer.getInteger("groups", 100);
  private static final int ZONES = 5;
  private static final int MOVES_PER_NODE = 32;
  private static final int CREATED_AT_ONCE = 2_000;
  private static final int REPLACE_SECONDS = 5;
  private static final int IDLE_SECONDS = 10;

  private final Scheduler scheduler = new Scheduler();
  private final Figures figures = new Figures();
  private final Script script = cluster();

  @Test
  void theClusterConvergesAfterTheLossOfAZone() {
    script.hosts.forEach(Host::start);
    await(() ->
        layout().nodes().stream().filter(Layout.Host::isUp).count() == NODES ? null : "all nodes");
    createGroups();
    await(() -> Evenness.flaw(layout()));
    awaitSilence();
    measureIdleCost();

    Layout before = layout();
    long began = scheduler.now();
    List<Host> zone = script.hosts.stream().filter(host -> host.id() % ZONES == 2).toList();
    zone.forEach(Host::cutPower);
    await(() ->
        layout().nodes().size() == NODES - zone.size()
            ? Evenness.flaw(layout())
            : "the removal of the lost nodes");
    long lost =
        before.groups().stream()
            .map(Evenness::members)
            .flatMap(List::stream)
            .filter(node -> zone.stream().anyMatch(host -> host.nodeId() == node))
            .count();
    report(
        "converged %.1f s after the loss of %d replicas; %d are on other nodes than before",
        (scheduler.now() - began) / 1e9, lost, moved(before, layout()));

    assertEquals(GROUPS + 1, layout().groups().size());
    await(() ->
        openReplicas() == 3L * GROUPS
            ? null
            : "three open replicas of each group, not " + openReplicas());
    awaitSilence();
    int running = NODES - zone.size();
    report(
        "a node with %d replicas needs %.1f MiB of heap",
        3 * GROUPS / running, endAll() / (running * 1048576.0));
  }

  /** A cluster without faults, whose nodes have the default options. */
  private Script cluster() {
    Draws draws = new Draws(1);
    Experiment size =
        new Experiment(
            List.of(),
            NODES,
            0,
            null,
            1,
            0,
            true,
            Scheduler.SECONDS,
            (command, output) -> {},
            null);
    Swarm swarm =
        new Swarm(
            draws, new Seed(Scenario.MANAGED, 1), Bias.ofExperiment(true), Reduction.NOTHING, size);
    Trace trace = new Trace(scheduler, false, false);
    Judge judge = new Judge(trace);
    NetworkConditions conditions = new NetworkConditions(swarm, draws);
    conditions.calm();
    Fabric fabric =
        new Fabric(
            scheduler,
            conditions,
            trace,
            figures,
            judge,
            new CheckpointForger(conditions, draws.of("forged names"), figures));
    List<Host> hosts =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(id ->
                new Host(
                    id,
                    swarm,
                    fabric,
                    judge,
                    draws,
                    ManagedScaleTest::options,
                    process -> StepObserver.NONE))
            .toList();
    report(
        "%d nodes, %d groups; messages take %d µs, and syncs up to %d µs",
        NODES, GROUPS, swarm.meanDelayNanos / 1_000, swarm.diskNanos / 1_000);
    return new Script(swarm, fabric, hosts, draws.of("script"), scheduler::step);
  }

  private static NodeOptions options(SimProcess process) {
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(ManagedHosts.address(process.host()))
            .zone("zone-" + process.host().id() % ZONES)
            .join("node1:7001", "node2:7002", "node3:7003")
            .replaceAfter(Duration.ofSeconds(REPLACE_SECONDS))
            .maxMovesPerNode(MOVES_PER_NODE)
            .groupType(ManagedHosts.TYPE, group -> group.machine(execution -> null))
            .build();
    return NodeOptions.builder()
        .mayFound(true)
        .managed(managed)
        .dataDirectory(Path.of("/data").toAbsolutePath())
        .groupLoops(1)
        .diskReserveBytes(0)
        .build();
  }

  private Layout layout() {
    return ManagedHosts.layout(script.hosts.get(0));
  }

  private void await(Supplier<String> goal) {
    script.await(() -> {
      script.pass(Scheduler.SECONDS / 4); // Large layouts take long to judge.
      return goal.get();
    });
    assertNull(script.fabric.judge().failure());
  }

  private void createGroups() {
    long began = scheduler.now();
    Catalog catalog = Script.node(script.hosts.get(0)).control().catalog();
    for (List<Integer> some :
        Lists.partition(IntStream.range(0, GROUPS).boxed().toList(), CREATED_AT_ONCE)) {
      CompletableFuture<Void> all =
          CompletableFuture.allOf(
              some.stream()
                  .map(number -> catalog.createGroup("group-" + number, ManagedHosts.TYPE, 3))
                  .toArray(CompletableFuture<?>[]::new));
      await(() -> all.isDone() ? null : "new groups");
      all.join();
    }
    report("created in %.1f s", (scheduler.now() - began) / 1e9);
  }

  private void awaitSilence() {
    IdleGroups idle = script.fabric.idleGroups();
    idle.watch((node, group) -> true);
    await(() ->
        idle.silentNanos() > 2 * Scheduler.SECONDS
            ? null
            : "silence, after " + idle.lastActivity());
    idle.watch((node, group) -> false);
  }

  private void measureIdleCost() {
    long messages = figures.of("messages");
    long bytes = script.fabric.sentBytes();
    script.pass(IDLE_SECONDS * Scheduler.SECONDS);
    double nodeSeconds = NODES * IDLE_SECONDS;
    report(
        "an idle node sends %.0f messages with %.1f kB in a second",
        (figures.of("messages") - messages) / nodeSeconds,
        (script.fabric.sentBytes() - bytes) / nodeSeconds / 1_000);
  }

  private long openReplicas() {
    return script.hosts.stream()
        .filter(Host::isOpen)
        .mapToLong(host -> Script.node(host).groups().size() - 1L)
        .sum();
  }

  private static long moved(Layout before, Layout after) {
    return Streams.zip(
            before.groups().stream(),
            after.groups().stream(),
            (was, is) ->
                Sets.difference(
                    Set.copyOf(Evenness.members(is)), Set.copyOf(Evenness.members(was))))
        .mapToLong(Set::size)
        .sum();
  }

  /** Ends all processes, and returns by how much the heap shrinks. The simulated disks stay. */
  private long endAll() {
    long before = usedHeap();
    script.hosts.forEach(Host::kill);
    while (scheduler.next() != Long.MAX_VALUE) {
      scheduler.step();
    }
    script.fabric.connections().clear();
    return before - usedHeap();
  }

  private static long usedHeap() {
    for (int i = 0;
        i < 4;
        i++) { // Only every fourth collection of the serial collector frees everything.
      ManagementFactory.getMemoryMXBean().gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void report(String format, Object... arguments) {
    System.out.println("  " + String.format(Locale.ROOT, format, arguments));
  }
}
