package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.ListMachine;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Makes two majorities choose different values. The first one consists of some witnesses and one
 * more node. The directory of that node is put back while the witnesses are down, and it forms the
 * second majority with the nodes that were absent. Then the witnesses return.
 *
 * <p>In the end, all nodes that are ready must have the same state, no node may wait for answers,
 * and a cluster without a majority must say how to recover. Rules V1, V3, V6.
 */
@NullMarked
final class Fork {

  /** Longer than the time after which heartbeats repeat the state of all groups. */
  private static final long SETTLING_NANOS = 20 * Scheduler.SECONDS;

  private final Script script;
  private final List<Host> witnesses;
  private final Host rolledBack;
  private final List<Host> absent;

  Fork(Script script) {
    this.script = script;
    List<Host> hosts = new ArrayList<>(script.hosts);
    Collections.shuffle(hosts, new Random(script.random.nextLong()));
    int middle = hosts.size() / 2;
    this.witnesses = hosts.subList(0, middle);
    this.rolledBack = hosts.get(middle);
    this.absent = hosts.subList(middle + 1, hosts.size());
  }

  void play() {
    SplittableRandom random = script.random;
    script.hosts.forEach(Host::start);
    script.awaitReady(script.hosts);
    script.write(rolledBack, 1 + random.nextInt(5));
    absent.forEach(script::crash);
    script.write(rolledBack, random.nextInt(3));

    // The witnesses can refuse a copy that lacks a later start, and may not notice another one.
    if (random.nextBoolean()) {
      rolledBack.kill();
    }
    CrashDisk copy = rolledBack.copyFiles();
    ListMachine.Stored machineCopy = script.stored(rolledBack).copy();
    rolledBack.start();
    loseValues(random);
    witnesses.forEach(script::crash);
    rolledBack.putBack(copy);
    script.setStored(rolledBack, machineCopy);

    rolledBack.start();
    absent.forEach(Host::start);
    script.awaitReady(absent);
    script.write(absent.get(0), random.nextInt(12));
    witnesses.forEach(Host::start);
    script.pass(script.swarm.longestNanos());
    script.fabric.conditions().calm();
    script.pass(SETTLING_NANOS);
    if (!script.hasFailed()) {
      check();
    }
  }

  /** Has the values acknowledged that the rollback loses. Sometimes a checkpoint covers them. */
  private void loseValues(SplittableRandom random) {
    Host writer = witnesses.get(0);
    int count = random.nextBoolean() ? 1 : 2 + random.nextInt(10);
    script.write(writer, count);
    script.fabric.figures().add("acknowledged values lost", count);
    if (random.nextInt(3) == 0) {
      CompletableFuture<Long> taken = Script.node(writer).control().local().checkpoint(0);
      script.await("a checkpoint", taken::isDone);
    }
  }

  private void check() {
    Judge judge = script.fabric.judge();
    List<String> healths = script.healths();
    List<Host> ready =
        script.hosts.stream().filter(host -> Script.node(host).health().isReady()).toList();
    if (ready.stream().map(host -> script.stored(host).items).distinct().count() > 1) {
      judge.fail(
          "no silent difference",
          "nodes that are ready have different states: %s",
          ready.stream().map(host -> host.id() + "=" + script.stored(host).items).toList());
    }
    if (healths.stream()
        .anyMatch(health -> health.contains("waits for the values") || health.contains("null"))) {
      judge.fail("each difference is settled", "%s", healths);
    }
    List<Host> halted = script.hosts.stream().filter(Script::hasHalted).toList();
    script.fabric.figures().add("nodes halted after a fork", halted.size());
    if (ready.isEmpty()) {
      script.fabric.figures().count("forks that need a recovery");
      if (halted.isEmpty() || !halted.stream().allMatch(Fork::advisesRecovery)) {
        judge.fail("advice that works", "no node is ready: %s", healths);
      }
    }
  }

  private static boolean advisesRecovery(Host host) {
    return LocalReplica.of(Script.node(host), 0)
        .report()
        .haltReason()
        .orElse("")
        .contains("fromSurvivors");
  }
}
