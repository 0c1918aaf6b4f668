package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.testkit.sim.loads.SegmentMachine;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Machines share immutable files with their checkpoints. Members lag and receive checkpoints, and
 * shared files are damaged, while their nodes crash and the group is idle or busy. Each time, all
 * replicas must become ready and equal without an operator. Rules C10, C11 and C12.
 */
@NullMarked
final class SharedFiles {
  private static final String INVARIANT = "a damaged file is repaired from another replica";
  private static final int ROUNDS = 3;

  private final Script script;
  private final Map<Host, SegmentMachine> machines = new HashMap<>();

  /** The state after the last round. */
  private List<Long> settled = List.of();

  /** The number of values that were acknowledged. */
  private int acknowledged;

  SharedFiles(Script script) {
    this.script = script;
  }

  /** Creates the machine for a new process of a host. */
  StateMachine machine(Host host) {
    SegmentMachine machine = new SegmentMachine(host.disk(), script.fabric.figures());
    machines.put(host, machine);
    return machine;
  }

  void play() {
    List<Host> members = script.hosts.subList(0, script.swarm.founders);
    members.forEach(Host::start);
    script.awaitReady(members);
    for (int round = 0; round < ROUNDS && !script.hasFailed(); round++) {
      Host victim = members.get(script.random.nextInt(members.size()));
      List<Host> others = members.stream().filter(host -> host != victim).toList();
      if (script.random.nextBoolean()) {
        script.crash(victim);
        advance(others);
        victim.start();
        disturb(victim, others.get(0));
        settle(members);
      }
      advance(members);
      if (!script.hasFailed()) {
        damage(victim);
        disturb(victim, others.get(0));
        settle(members);
      }
    }
  }

  /** Makes hosts take checkpoints, at the same instance or at different ones. */
  private void advance(List<Host> hosts) {
    for (int i = 0; i <= script.swarm.keptCheckpoints; i++) {
      for (Host host : hosts) {
        if (host == hosts.get(0) || script.random.nextBoolean()) {
          int count = 1 + script.random.nextInt(4);
          script.write(host, count);
          acknowledged += count;
        }
        var _ =
            script.call("a checkpoint", () -> Script.node(host).control().local().checkpoint(0));
      }
    }
  }

  /** Flips a bit in the value of a file that a machine shares with its newest checkpoint. */
  private void damage(Host host) {
    long newest = LocalReplica.of(Script.node(host), 0).report().checkpointInstance();
    Path checkpoint =
        SegmentMachine.DIRECTORY
            .resolveSibling(GroupCheckpoints.relativeDirectory(0))
            .resolve("checkpoint-" + newest);
    Path directory =
        GroupCheckpoints.machineDirectory(checkpoint, StateMachine.FIRST_USER_MACHINE_ID);
    try {
      List<String> names = host.disk().list(directory);
      if (names.isEmpty()) {
        return;
      }
      Path path = directory.resolve(names.get(script.random.nextInt(names.size())));
      try (Disk.DiskFile file = host.disk().open(path)) {
        ByteBuffer first = ByteBuffer.allocate(1);
        file.read(first, SegmentMachine.HEADER_BYTES);
        file.write(first.put(0, (byte) (first.get(0) ^ 1)).flip(), SegmentMachine.HEADER_BYTES);
        file.force();
      }
      script.fabric.figures().count("shared files damaged");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Proposes and crashes a host at random moments, or does neither. */
  private void disturb(Host victim, Host writer) {
    boolean isBusy = script.random.nextBoolean();
    for (int steps = script.random.nextInt(30); steps > 0 && !script.hasFailed(); steps--) {
      script.pass(script.random.nextLong(script.swarm.leaseNanos / 4));
      if (isBusy && script.random.nextBoolean()) {
        script.propose(writer, result -> acknowledged += result.status() == Status.OK ? 1 : 0);
      }
      if (script.random.nextInt(12) == 0) {
        script.crash(victim);
        victim.start();
      }
    }
  }

  private void settle(List<Host> members) {
    script.await(
        "equal states on members that vote",
        () -> members.stream().allMatch(host -> isSound(host, members.get(0))));
    script.awaitReady(members);
    List<Long> state = values(members.get(0));
    if (state.size() < acknowledged || !state.subList(0, settled.size()).equals(settled)) {
      script
          .fabric
          .judge()
          .fail(
              INVARIANT,
              "%d values were acknowledged, and the state %s has become %s",
              acknowledged,
              settled,
              state);
    }
    settled = new ArrayList<>(state);
  }

  private boolean isSound(Host host, Host reference) {
    GroupReport report = LocalReplica.of(Script.node(host), 0).report();
    return report.phase() != GroupReport.Phase.LEARNING
        && Script.node(host).health().problems().isEmpty()
        && values(host).size() >= acknowledged
        && values(host).equals(values(reference));
  }

  private List<Long> values(Host host) {
    try {
      return Objects.requireNonNull(machines.get(host)).values();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
