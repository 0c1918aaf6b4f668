package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A member catches up over links with limited bandwidth and endless queues. That must take little
 * more time and bytes than the data needs, and all groups must keep their masters. Then the member
 * proposes a burst of values, none of which may be sent twice. Rules A6, A9, C8, C9, L10 and N5.
 *
 * <p>A run fails if catching up takes more than {@link #MAX_TIME_FACTOR} times the time that the
 * link needs for the data, or more than {@link #MAX_BYTES_FACTOR} times its bytes.
 */
@NullMarked
final class SlowLink {
  private static final String INVARIANT = "slow links carry each byte once";

  private static final double MAX_TIME_FACTOR = 1.3;
  private static final double MAX_BYTES_FACTOR = 1.1;

  /** The time that the link needs for the data that the member lacks. */
  private static final int DATA_SECONDS = 12;

  /** The time that the link needs for the burst. */
  private static final long BURST_MILLIS = 600;

  /** The time after which the nodes have forgotten the round trips of the former links. */
  private static final long MEASURING_NANOS = 125 * Scheduler.SECONDS;

  private static final int VALUE_BYTES = 10_000;

  /** The number of values that are proposed together, so that they form large batches. */
  private static final int VALUES_AT_ONCE = 100;

  /**
   * The parameters of a run.
   *
   * @param byCheckpoint whether the other members have deleted their logs
   * @param limitsMasters whether the links of the other members are the slow ones, so that the
   *     heartbeats between them share the queues with the data
   */
  record Setting(int mbit, int roundTripMillis, boolean byCheckpoint, boolean limitsMasters) {
    private static final int[] MBIT = {1, 3, 10};
    private static final int[] ROUND_TRIP_MILLIS = {300, 50, 2};

    /** Returns the setting of a seed. Any 36 consecutive seeds cover all settings. */
    static Setting of(long seed) {
      int cell = Math.floorMod(seed - 1, 36);
      return new Setting(
          MBIT[cell / 12], ROUND_TRIP_MILLIS[cell / 4 % 3], cell % 2 == 1, cell / 2 % 2 == 1);
    }

    /** Whether the member needs much longer to reach a majority than the other two. */
    boolean isMemberDistant() {
      return !limitsMasters && roundTripMillis >= 50;
    }

    long bytesPerSecond() {
      return mbit * 125_000L;
    }
  }

  private final Script script;
  private final Setting setting;
  private final Scheduler scheduler;
  private final Host writer;
  private final Host lagging;
  private final List<Host> others;
  private final int groups;

  SlowLink(Script script) {
    this.script = script;
    this.setting = Setting.of(script.swarm.seed.number());
    this.scheduler = script.fabric.scheduler();
    this.writer = script.hosts.get(0);
    this.others = script.hosts.subList(0, 2);
    this.lagging = script.hosts.get(2);
    this.groups = script.swarm.groups;
  }

  void play() {
    script.hosts.forEach(Host::start);
    script.awaitReady(script.hosts);
    lagging.kill();
    script.pass(2 * script.swarm.leaseNanos);
    script.awaitReady(others);
    int values = (int) (DATA_SECONDS * setting.bytesPerSecond() / VALUE_BYTES / groups);
    for (int group = 0; group < groups; group++) {
      for (int left = values; left > 0; left -= VALUES_AT_ONCE) {
        write(writer, group, Math.min(left, VALUES_AT_ONCE), VALUE_BYTES);
      }
      write(writer, group, 1, Payload.MIN_BYTES); // Rule V1 has the last value sent again.
      if (setting.byCheckpoint) {
        deleteLogs(group);
      }
    }
    awaitBalance();
    for (Host host : setting.limitsMasters ? others : List.of(lagging)) {
      long delay = setting.roundTripMillis * Scheduler.MILLIS / 2;
      script.fabric.conditions().narrow(host.id(), setting.bytesPerSecond(), delay);
    }
    catchUp((long) values * groups * VALUE_BYTES);
    script.pass(MEASURING_NANOS);
    awaitBalance();
    checkBalance();
    burst();
    if (!script.hasFailed()) {
      handOver();
    }
  }

  private void awaitBalance() {
    script.pass((4 + 2L * groups) * script.swarm.leaseNanos);
  }

  /** The member leads no group if it is distant, and otherwise its share. */
  private void checkBalance() {
    long led =
        IntStream.range(0, groups)
            .filter(each -> LocalReplica.of(Script.node(lagging), each).isMaster())
            .count();
    boolean isShare = led >= groups / 3 && led <= (groups + 2) / 3;
    if (setting.isMemberDistant() ? led > 0 : !isShare) {
      script.fabric.judge().fail(INVARIANT, "%s: the member leads %d groups", setting, led);
    }
  }

  /** A hand-over to the member must succeed, although the others could win sooner. */
  private void handOver() {
    script.pass(2 * script.swarm.leaseNanos);
    Node node = Script.node(writer);
    int group = groupOfAnotherMaster();
    Master before = LocalReplica.of(node, group).master().orElseThrow();
    Host master = script.hosts.get(before.member().nodeId() - 1);
    var _ = Script.node(master).control().local().moveMaster(group, lagging.id());
    script.await(
        "another master",
        () -> LocalReplica.of(node, group).master().filter(now -> !now.equals(before)).isPresent());
    Optional<Master> next = LocalReplica.of(node, group).master();
    if (next.filter(now -> now.member().nodeId() == lagging.id()).isEmpty()) {
      script
          .fabric
          .judge()
          .fail("the successor leads", "%s: group %d has %s", setting, group, next);
    }
  }

  private int groupOfAnotherMaster() {
    return IntStream.range(0, groups)
        .filter(each -> !LocalReplica.of(Script.node(lagging), each).isMaster())
        .findFirst()
        .orElse(0);
  }

  private void write(Host host, int group, int count, int bytes) {
    int[] acknowledged = new int[1];
    for (int i = 0; i < count; i++) {
      script.propose(
          host, group, bytes, result -> acknowledged[0] += result.status() == Status.OK ? 1 : 0);
    }
    script.await(count + " acknowledged values", () -> acknowledged[0] == count);
  }

  /** Replaces the values in memory by small ones, and those in the logs by checkpoints. */
  private void deleteLogs(int group) {
    for (int i = 0; i <= 2 * script.swarm.window; i++) {
      write(writer, group, 1, Payload.MIN_BYTES);
    }
    for (Host host : others) {
      CompletableFuture<?> taken = Script.node(host).control().local().checkpoint(group);
      script.await("a checkpoint", taken::isDone);
    }
    script.pass(script.swarm.leaseNanos);
  }

  private void catchUp(long dataBytes) {
    List<Optional<Master>> masters = masters();
    lagging.start();
    script.await("a connection", () -> lagging.process().network().isConnectedWithAny());
    long start = scheduler.now();
    long needed = dataBytes * Scheduler.SECONDS / setting.bytesPerSecond();
    while (!script.hasFailed() && !hasCaughtUp() && scheduler.now() - start < 4 * needed) {
      script.pass(script.swarm.retryNanos / 2);
      if (!masters().equals(masters)) {
        script
            .fabric
            .judge()
            .fail(INVARIANT, "%s: masters %s were %s", setting, masters(), masters);
      }
    }
    long sent = script.fabric.conditions().narrowBytes();
    check("time of catching up", scheduler.now() - start, needed, MAX_TIME_FACTOR);
    check("bytes of catching up", sent, dataBytes, MAX_BYTES_FACTOR);
    script.fabric.figures().add("kilobytes caught up over slow links", dataBytes / 1000);
    for (int group = 0; group < groups && setting.byCheckpoint; group++) {
      if (LocalReplica.of(Script.node(lagging), group).report().checkpointInstance() == 0) {
        script.fabric.judge().fail(INVARIANT, "%s: group %d has no checkpoint", setting, group);
      }
    }
  }

  /** The master of each group, if its lease is live. */
  private List<Optional<Master>> masters() {
    return IntStream.range(0, groups)
        .mapToObj(group ->
            others.stream()
                .map(Script::node)
                .filter(node -> LocalReplica.of(node, group).isMaster())
                .findAny()
                .flatMap(node -> LocalReplica.of(node, group).master()))
        .toList();
  }

  private boolean hasCaughtUp() {
    return IntStream.range(0, groups)
        .allMatch(group ->
            LocalReplica.of(Script.node(lagging), group).report().appliedUpTo()
                >= LocalReplica.of(Script.node(writer), group).report().appliedUpTo());
  }

  /** Each value is forwarded, and sent to each member behind a slow link. */
  private void burst() {
    int group = groupOfAnotherMaster();
    write(lagging, group, 1, Payload.MIN_BYTES);
    int acceptors = setting.limitsMasters ? 2 : 1;
    int count = (int) (BURST_MILLIS * setting.bytesPerSecond() / 1000 / VALUE_BYTES / acceptors);
    long before = script.fabric.conditions().narrowBytes();
    write(lagging, group, count, VALUE_BYTES);
    long sent = script.fabric.conditions().narrowBytes() - before;
    check("bytes of a burst", sent, (1L + acceptors) * count * VALUE_BYTES, MAX_BYTES_FACTOR);
  }

  private void check(String what, long actual, long needed, double maxFactor) {
    double factor = (double) actual / needed;
    script.fabric.figures().add(what + ", per mille", Math.round(1000 * factor));
    if (factor > maxFactor) {
      script.fabric.judge().fail(INVARIANT, "%s: %s is %.2f times the need", setting, what, factor);
    }
  }
}
