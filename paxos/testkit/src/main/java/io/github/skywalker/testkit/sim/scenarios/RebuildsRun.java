package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.FailedCommand;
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
 * The script for the faults of single replicas in a cluster without a spare node. Each one must be
 * repaired without an operator, under load, also if the node crashes during the repair. Rules H1 to
 * H7.
 *
 * <p>No replica may delete a state that the others lack, and a fault that recurs must end the
 * replica.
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
                this::repairsFail,
                this::masterIsRebuilt));
    Collections.rotate(faults, (int) (1 - script.swarm.seed.number() % faults.size()));
    List<Runnable> steps = new ArrayList<>(List.of(table::start));
    for (Runnable fault : faults.subList(0, 3)) {
      steps.addAll(List.of(this::prepare, fault, table::awaitEqualStates));
    }
    cluster.play(steps);
  }

  /** Restarts the nodes, so that the repairs of earlier steps do not count as failed. */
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

  /** If two of three machines throw, only the third one has the acknowledged command. */
  private void machinesThrow() {
    Host healthy = cluster.anyOf(table.hosts);
    List<Host> victims = others(healthy).subList(0, 1 + script.random.nextInt(2));
    strike(victims, Bug.THROWS);
    write(healthy, 1);
    victims.forEach(victim -> awaitRepair(victim, RepairCause.FAILED_MACHINE, healthy));
    requireSuspect(victims.get(0));
    strike(victims, Bug.THROWS);
    write(healthy, 1);
    disturb(victims.get(0), healthy);
  }

  /** The others are too busy for a checkpoint, so the repair takes many leases. */
  private void masterIsRebuilt() {
    long lease = script.swarm.leaseNanos;
    cluster.await("a master", () -> table.hosts.stream().anyMatch(this::leads));
    Host master = table.hosts.stream().filter(this::leads).findFirst().orElseThrow();
    strike(List.of(master), Bug.THROWS);
    master.occupyMachines(lease);
    write(others(master).get(0), 1);
    others(master).forEach(host -> host.occupyMachines(10 * lease));
    cluster.await("the repair", () -> table.state(master) == State.REBUILDING);
    cluster.pass(1);
    cluster.require(
        others(master).stream().anyMatch(this::leads),
        "a rebuilding master hands over",
        "host %d",
        master.id());
  }

  private boolean leads(Host host) {
    return table.report(host).isMaster();
  }

  private void stateDiffers() {
    Host victim = cluster.anyOf(table.hosts);
    Host writer = cluster.anyOf(others(victim));
    strike(List.of(victim), Bug.DIVERGES);
    awaitRepair(victim, RepairCause.DIFFERENT_STATE, writer);
    requireSuspect(victim);
    for (Host other : others(victim)) {
      cluster.require(
          table.repairs(other, RepairCause.DIFFERENT_STATE) == 0,
          "only the replica that differs is rebuilt",
          "host %d",
          other.id());
    }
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
    // Slow machines keep the two from failing while they could still fetch the state.
    fragile.forEach(host -> host.occupyMachines(30 * script.swarm.leaseNanos));
    long before = table.report(robust).appliedUpTo();
    var unused = table.propose(robust, Kind.PUT, KEYS, ROW_BYTES);
    cluster.await("the bad command", () -> table.report(robust).appliedUpTo() > before);
    cluster.pass(2);
    table.checkpoint(robust);
    cluster.pass(1);
    script.crash(robust);
    fragile.forEach(this::restart);
    cluster.await(
        "waiting replicas",
        () -> fragile.stream().allMatch(host -> table.state(host) == State.WAITING));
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

  /** A machine throws at every command, so that each repair is followed by a further fault. */
  private void repairsFail() {
    Host victim = cluster.anyOf(table.hosts);
    Host writer = cluster.anyOf(others(victim));
    table.bugs = (host, version) -> host == victim ? Bug.THROWS : Bug.NONE;
    cluster.await(
        "the end of the replica",
        () -> {
          write(writer, 1);
          return table.state(victim) == State.ENDED;
        });
    long repairs = table.repairs(victim, RepairCause.FAILED_MACHINE);
    cluster.require(repairs == 2, "a replica ends after two repairs", "it has begun %d", repairs);

    // The second replica also gives up, but the group needs its vote.
    Host needed = cluster.anyOf(cluster.runningExcept(List.of(victim, writer)));
    table.bugs = (host, version) -> host == writer ? Bug.NONE : Bug.THROWS;
    cluster.await(
        "the last repair of a needed replica",
        () -> {
          write(writer, 1);
          return table.report(needed).needsRestart();
        });
    cluster.pass(3);
    write(writer, 2);
    table.bugs = (host, version) -> Bug.NONE;
    List.of(victim, needed).forEach(this::restart);
  }
}
