package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Master;
import io.github.skywalker.testkit.sim.loads.Masters;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Links are cut for a long time, while at least one node reaches all others. The masters must move
 * to such nodes and stay there, and all nodes must serve all groups. In some runs, nodes follow the
 * groups, or one member that reaches all others has not opened them. Rules N1, N3.
 */
@NullMarked
final class PartialPartition {

  private final Script script;
  private final Masters masters;
  private final long leaseNanos;

  /** The warning of each cut link. */
  private final List<String> warnings = new ArrayList<>();

  /** The nodes that reach all others. */
  private final Set<Integer> bridges = new TreeSet<>();

  /** The nodes that have opened the groups. */
  private final List<Host> serving;

  PartialPartition(Script script) {
    this.script = script;
    this.masters = new Masters(script);
    this.leaseNanos = script.swarm.leaseNanos;
    this.serving = new ArrayList<>(script.hosts);
  }

  void play() {
    script.fabric.conditions().calm();
    script.hosts.forEach(Host::start);
    masters.awaitBalance();
    boolean lacksMember = script.swarm.founders > 3 && script.random.nextInt(3) == 0;
    if (lacksMember) {
      restartWithoutGroups(serving.remove(0));
    }
    cutLinks();
    // A master that has lost its majority is replaced by an election, whose winner may hand over.
    script.pass(3 * leaseNanos + 2 * script.swarm.electionNanos + 4 * script.swarm.retryNanos);
    for (Master master : masters.all()) {
      expect(bridges.contains(master.member().nodeId()), master + " does not reach all nodes");
    }
    masters.expectNoChange("while the links were cut", this::expectService);
    if (lacksMember) {
      return;
    }
    script.fabric.conditions().healAll();
    masters.expectNoChange("right after the links were mended", () -> script.pass(8 * leaseNanos));
    masters.awaitBalance();
    script.hosts.forEach(
        host -> expect(Script.node(host).health().warnings().isEmpty(), "a warning stays"));
  }

  private void restartWithoutGroups(Host host) {
    host.kill();
    host.groups().clear();
    host.start();
    script.pass(15 * leaseNanos);
  }

  private void cutLinks() {
    serving.forEach(host -> bridges.add(host.id()));
    int first = serving.get(0).id();
    int spared = script.random.nextInt(first, script.swarm.founders + 1);
    while (warnings.isEmpty()) {
      for (int low = first; low <= script.swarm.founders; low++) {
        for (int high = low + 1; high <= script.hosts.size(); high++) {
          if (low != spared && high != spared && script.random.nextBoolean()) {
            cut(low, high);
          }
        }
      }
    }
    if (script.random.nextBoolean()) {
      for (SimConnection connection : List.copyOf(script.fabric.connections())) {
        if (script.fabric.conditions().isCut(connection.from().id(), connection.toNode())) {
          connection.end();
        }
      }
    }
    script
        .fabric
        .figures()
        .add(
            "masters behind cut links",
            masters.all().size() - bridges.stream().mapToLong(masters::ledBy).sum());
  }

  /** Cuts a link in one direction or in both. */
  private void cut(int low, int high) {
    int directions = script.random.nextInt(4);
    if (directions != 0) {
      script.fabric.conditions().cut(low, high);
    }
    if (directions != 1) {
      script.fabric.conditions().cut(high, low);
    }
    bridges.removeAll(List.of(low, high));
    warnings.add("the link between node " + low + " and node " + high + " is cut");
  }

  private void expectService() {
    List<AtomicInteger> writes =
        serving.stream()
            .filter(masters.members()::contains)
            .map(host -> masters.propose(host, Payload.MIN_BYTES))
            .toList();
    script.pass(20 * leaseNanos);
    expect(
        writes.stream().allMatch(count -> count.get() == script.swarm.groups),
        "acknowledged: " + writes);
    for (Host host : serving) {
      Health health = Script.node(host).health();
      expect(health.problems().isEmpty(), "node " + host.id() + " is not ready");
      if (bridges.contains(host.id()) && masters.members().contains(host)) {
        expect(
            health.warnings().size() == warnings.size() + script.hosts.size() - serving.size()
                && warnings.stream().allMatch(health.toString()::contains),
            "node " + host.id() + " lacks a warning");
        script
            .call("the check of a stop", () -> Script.node(host).control().checkStop(host.id()))
            .ifPresent(stop ->
                expect(
                    script.hosts.size() > 3 || !stop.isSafe(), "the only bridge may be stopped"));
      }
    }
  }

  private void expect(boolean holds, String otherwise) {
    if (!holds) {
      script
          .fabric
          .judge()
          .fail(
              "service in a partial partition",
              "%s; %s; %s",
              otherwise,
              warnings,
              script.healths());
    }
  }
}
