package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.testkit.sim.loads.TableMachine;
import io.github.skywalker.testkit.sim.loads.TableMachine.Bug;
import io.github.skywalker.testkit.sim.loads.TableMachine.Kind;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The script for the faults of replicas in a cluster without a spare node, under load, and with
 * crashes during the repairs. Rules H1 to H10, K2.
 *
 * <p>Proven damage must be repaired without an operator. After an exception or different digests,
 * each replica must keep its state and its vote until an operator decides.
 */
@NullMarked
final class RebuildsRun {

  private static final int KEYS = 6;
  private static final int ROW_BYTES = 200;

  private final Script script;
  private final ManagedScript cluster;
  private final TableCluster table;

  RebuildsRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.table = new TableCluster(script, cluster, 0);
  }

  void play() {
    List<Runnable> faults =
        new ArrayList<>(
            List.of(
                this::machinesThrow,
                this::stateDiffers,
                this::fileIsDamaged,
                this::manifestIsDamaged,
                this::onlyCheckpointHasSkippedCommand,
                this::faultRecurs,
                this::masterHandsOver));
    Collections.rotate(faults, (int) (1 - script.swarm.seed.number() % faults.size()));
    List<Runnable> steps = new ArrayList<>(List.of(table::start));
    for (Runnable fault : faults.subList(0, 3)) {
      steps.addAll(List.of(this::prepare, fault, table::awaitEqualStates));
    }
    if (script.swarm.seed.number() % 2 == 1) {
      steps.addAll(List.of(this::prepare, this::disputeIsMissed, table::awaitEqualStates));
    }
    cluster.play(steps);
  }

  /** Restarts the nodes, so that they count only the repairs of the next step. */
  private void prepare() {
    table.bugs = (host, version) -> Bug.NONE;
    table.hosts.forEach(this::restart);
    table.isSkipping = false;
    cluster.settle();
    write(cluster.anyOf(table.hosts), KEYS);
    table.awaitEqualStates();
    table.hosts.forEach(table::checkpoint);
  }

  private void restart(Host host) {
    script.crash(host);
    table.noteCrash(host);
    host.start();
  }

  private void write(Host host, int count) {
    for (int i = 0; i < count; i++) {
      table.run(host, Kind.PUT_AND_EMIT, script.random.nextInt(KEYS), ROW_BYTES);
    }
  }

  private List<Host> others(Host host) {
    return cluster.runningExcept(List.of(host));
  }

  /** Gives the next command a bug on some hosts. */
  private void strike(List<Host> victims, Bug bug) {
    long bad = table.nextVersion();
    table.bugs = (host, version) -> version == bad && victims.contains(host) ? bug : Bug.NONE;
  }

  /** Waits until a host has counted a repair, and writes meanwhile. */
  private void awaitRepair(Host victim, RepairCause cause, Host writer) {
    cluster.await(
        "a repair of host " + victim.id() + " for " + cause,
        () -> {
          write(writer, 1);
          return table.repairs(victim, cause) > 0;
        });
  }

  /** Writes, and may crash a host while it repairs its replica. */
  private void disturb(Host victim, Host writer) {
    for (int left = script.random.nextInt(8); left > 0; left--) {
      write(writer, 1);
      if (script.random.nextInt(6) == 0) {
        restart(victim);
      }
    }
  }

  private void requireSuspect(Host host) {
    table.awaitEqualStates();
    cluster.require(
        table.exists(host, "suspect/manifest"),
        "a state that was in question is kept",
        "host %d",
        host.id());
  }

  private void awaitState(List<Host> hosts, State state) {
    cluster.await(
        "replicas that are " + state,
        () -> hosts.stream().allMatch(host -> table.state(host) == state));
  }

  private void requireNoRepair(List<Host> hosts) {
    for (Host host : hosts) {
      for (RepairCause cause : RepairCause.values()) {
        cluster.require(
            table.repairs(host, cause) == 0,
            "a repair needs proof or a decision",
            "host %d has begun one for %s",
            host.id(),
            cause);
      }
    }
  }

  /** Asks for a single replica for a while. Rule I4. */
  private void requireNoRemoval(Host observer) {
    Catalog catalog = ManagedScript.catalog(observer);
    cluster.call("fewer replicas", () -> catalog.setReplicas(TableCluster.NAME, 1));
    cluster.pass(2);
    cluster.require(
        cluster.members(observer, TableCluster.NAME).equals(table.hosts),
        "a state that may be the right one stays",
        "%s",
        script.healths());
    cluster.call("three replicas", () -> catalog.setReplicas(TableCluster.NAME, 3));
  }

  /** Names the right state, at any node. */
  private void decide(Host right) {
    ClusterControl control = Script.node(cluster.anyOf(cluster.running())).control();
    cluster.await(
        "the decision",
        () ->
            cluster
                    .call(
                        "the decision", () -> control.resolveDispute(table.group(), right.nodeId()))
                    .status()
                == Status.OK);
  }

  /** If two of three machines throw, only the third one has the acknowledged command. */
  private void machinesThrow() {
    Host healthy = cluster.anyOf(table.hosts);
    List<Host> victims = others(healthy).subList(0, 1 + script.random.nextInt(2));
    throwOn(victims, healthy);
    cluster.pass(1 + script.random.nextInt(4));
    requireNoRemoval(healthy);
    table.bugs = (host, version) -> Bug.NONE;
    table.awaitEqualStates();
    requireNoRepair(table.hosts);

    throwOn(victims, healthy);
    decide(healthy);
    victims.forEach(victim -> awaitRepair(victim, RepairCause.FAILED_MACHINE, healthy));
    disturb(victims.get(0), healthy);
    requireSuspect(victims.get(0));
  }

  private void throwOn(List<Host> victims, Host writer) {
    strike(victims, Bug.THROWS);
    write(writer, 1);
    awaitState(victims, State.WAITING);
  }

  private void masterHandsOver() {
    cluster.await("a master", () -> table.hosts.stream().anyMatch(this::leads));
    Host master = table.hosts.stream().filter(this::leads).findFirst().orElseThrow();
    Host other = others(master).get(0);
    throwOn(List.of(master), other);
    cluster.pass(1);
    cluster.require(
        others(master).stream().anyMatch(this::leads),
        "a master that serves nothing hands over",
        "host %d",
        master.id());
    decide(other);
  }

  private boolean leads(Host host) {
    return table.report(host).isMaster();
  }

  /** The minority has the right state in half of the runs. */
  private void stateDiffers() {
    Host minority = cluster.anyOf(table.hosts);
    List<Host> majority = others(minority);
    List<Host> wrong = script.random.nextBoolean() ? majority : List.of(minority);
    List<Host> right = cluster.runningExcept(wrong);
    Host writer = majority.get(0);
    long before = table.report(writer).chosenUpTo();
    strike(wrong, Bug.DIVERGES);
    cluster.await(
        "a dispute",
        () -> {
          write(writer, 1);
          return table.state(minority) == State.DISPUTED;
        });
    cluster.pass(1);
    table.hosts.forEach(table::checkpoint);
    table.hosts.forEach(this::restart);
    cluster.pass(3);
    for (Host host : table.hosts) {
      GroupReport report = table.report(host);
      cluster.require(
          report.dispute().isPresent()
              && report.state() == (host == minority ? State.DISPUTED : State.SERVING),
          "a dispute outlasts restarts",
          "%s",
          report);
      cluster.require(
          host.process().logged(table.group(), before + 1) != null,
          "a dispute keeps the log",
          "%s",
          report);
      cluster.require(
          Script.node(host).health().isReady(),
          "a dispute makes no node unready",
          "%s",
          script.healths());
    }
    script.crash(majority.get(1));
    write(writer, 2); // This needs the vote of the minority.
    majority.get(1).start();
    cluster.pass(2);
    requireNoRemoval(writer);
    requireNoRepair(table.hosts);

    Host named = cluster.anyOf(right);
    decide(named);
    wrong.forEach(victim -> awaitRepair(victim, RepairCause.DIFFERENT_STATE, right.get(0)));
    disturb(wrong.get(0), right.get(0));
    wrong.forEach(this::requireSuspect);
    requireNoRepair(List.of(named));
  }

  /** Two states go wrong, and one of their hosts is down until the other one is repaired. */
  private void disputeIsMissed() {
    Host right = cluster.anyOf(table.hosts);
    Host absent = cluster.anyOf(others(right));
    Host present = cluster.runningExcept(List.of(right, absent)).get(0);
    strike(List.of(absent, present), Bug.DIVERGES);
    write(absent, 1);
    table.checkpoint(absent);
    script.crash(absent);
    table.noteCrash(absent);
    // No further write is needed. Rules H8, H23.
    awaitState(List.of(right), State.DISPUTED);
    ClusterControl control = Script.node(right).control();
    Dispute found = cluster.call("the dispute", () -> control.dispute(table.group())).orElseThrow();
    if (found.replicas().size() == 2) { // A regular round may have had the third digest too.
      awaitState(List.of(present), State.DISPUTED);
    }
    decide(right);
    awaitRepair(present, RepairCause.DIFFERENT_STATE, right);
    absent.start();
    cluster.await(
        "a repair of the replica that has missed the dispute",
        () -> table.repairs(absent, RepairCause.DIFFERENT_STATE) > 0);
    disturb(absent, right);
    requireNoRepair(List.of(right));
  }

  private void fileIsDamaged() {
    Host victim = cluster.anyOf(table.hosts);
    Host writer = cluster.anyOf(others(victim));
    Path home = TableMachine.homeOf(table.group());
    try {
      flipBit(victim, home.resolve(victim.disk().list(home).get(0)));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    cluster.part(List.of(victim), others(victim)); // So that the repair cannot end.
    restart(victim);
    cluster.await("the mark of the repair", () -> table.exists(victim, "damaged"));
    restart(victim);
    cluster.await("the repair after a restart", () -> table.state(victim) == State.REBUILDING);
    script.fabric.conditions().healAll();
    disturb(victim, writer);
  }

  /** The replica loses its built-in state too, but no vote. */
  private void manifestIsDamaged() {
    Host victim = cluster.anyOf(table.hosts);
    Host writer = cluster.anyOf(others(victim));
    cleanLog(victim);
    script.crash(victim);
    for (long instance : victim.storage().checkpoints(table.group())) {
      flipBit(victim, table.file("checkpoint-" + instance + "/manifest"));
    }
    victim.start();
    awaitRepair(victim, RepairCause.DAMAGED_FILE, writer);
    disturb(victim, writer);
  }

  private static void flipBit(Host host, Path path) {
    try (Disk.DiskFile file = host.disk().open(path)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      file.read(last, file.size() - 1);
      file.write(last.put(0, (byte) (last.get(0) ^ 1)).flip(), file.size() - 1);
      file.force();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Takes checkpoints until the log of a host holds nothing older than the present instance. */
  private void cleanLog(Host host) {
    long upTo = table.report(host).chosenUpTo();
    cluster.await(
        "a cleaned log",
        () -> {
          write(host, 1);
          table.checkpoint(host);
          return table.report(host).chosenUpTo() - table.report(host).logInstances() >= upTo;
        });
  }

  /** One member executes a command, and is down when the two others skip it. */
  private void onlyCheckpointHasSkippedCommand() {
    Host robust = cluster.anyOf(table.hosts);
    List<Host> fragile = others(robust);
    strike(fragile, Bug.THROWS);
    table.isSkipping = true;

    long before = table.report(robust).appliedUpTo();
    var _ = table.propose(robust, Kind.PUT, KEYS, ROW_BYTES);
    cluster.await("the bad command", () -> table.report(robust).appliedUpTo() > before);
    cluster.pass(2);
    table.checkpoint(robust);
    cluster.pass(1);
    script.crash(robust);
    awaitState(fragile, State.WAITING);
    cluster.pass(2);
    for (Host host : fragile) {
      State state = table.state(host);
      cluster.require(state == State.WAITING, "a fault of a command is no repair", "%s", state);
    }

    ClusterControl control = Script.node(fragile.get(0)).control();
    FailedCommand failed = cluster.call("the report", () -> control.failedCommand(table.group()));
    int number = failed.commands().get(0).number();
    cluster.await(
        "the skip",
        () ->
            cluster
                    .call(
                        "the skip",
                        () ->
                            control.skipCommand(
                                table.group(), failed.instance(), number, Set.of(robust.nodeId())))
                    .status()
                == Status.OK);
    write(fragile.get(0), 2);
    robust.start();
    awaitRepair(robust, RepairCause.SKIPPED_COMMAND, fragile.get(0));
    disturb(robust, fragile.get(0));
  }

  /**
   * Two machines throw at each attempt. One also misses values that only a checkpoint still has,
   * because its node has crashed before it reached the command.
   */
  private void faultRecurs() {
    Host writer = cluster.anyOf(table.hosts);
    Host absent = others(writer).get(0);
    Host needed = others(writer).get(1);
    absent.occupyMachines(100 * script.swarm.leaseNanos);
    strike(List.of(absent), Bug.THROWS);
    write(writer, 3);
    script.crash(absent);
    write(writer, 2);
    List.of(writer, needed).forEach(this::cleanLog);
    List.of(writer, needed).forEach(this::restart); // They also hold recent values in memory.
    write(writer, 1);
    absent.occupyMachines(2 * script.swarm.leaseNanos);
    absent.start();
    var first = table.bugs;
    table.bugs = (host, version) -> host == needed ? Bug.THROWS : first.apply(host, version);
    cluster.pass(4);
    for (int i = 0; i < 10; i++) {
      write(writer, 1);
      cluster.pass(1);
    }
    for (Host host : others(writer)) {
      cluster.require(
          table.state(host) == State.WAITING && !Script.node(host).health().isReady(),
          "no foreign state passes a failed command",
          "%s",
          table.report(host));
    }
    requireNoRepair(table.hosts);
    table.bugs = (host, version) -> Bug.NONE;
  }
}
