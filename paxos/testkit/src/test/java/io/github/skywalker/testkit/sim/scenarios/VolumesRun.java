package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.loads.TableMachine;
import io.github.skywalker.testkit.sim.loads.TableMachine.Kind;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The script for small volumes, on which a write fails when they are full. Each seed plays one way
 * to fill them. No replica may end, and each refusal must have a remedy. Rules C13 to C18, H5.
 *
 * <p>A state of half a volume must keep working, and a full volume must take deletions.
 */
@NullMarked
final class VolumesRun {

  static final long RESERVE = 2 << 20;
  private static final long VOLUME = 16 << 20;
  private static final int ROW_BYTES = 96 << 10;
  private static final int VOLUME_ROWS = (int) (VOLUME / ROW_BYTES);
  private static final int SMALL_BYTES = 16;

  /** The rows of a second fill half of the reserve, like 128 MiB with the default reserve. */
  private static final long PAUSE_NANOS = 1_000_000_000L * ROW_BYTES / (RESERVE / 2);

  private final Script script;
  private final ManagedScript cluster;
  private final TableCluster table;
  private final Host writer;
  private final Host second;
  private final Host third;

  VolumesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.table = new TableCluster(script, cluster, 1_000_000);
    this.writer = table.hosts.get(0);
    this.second = table.hosts.get(1);
    this.third = table.hosts.get(2);
    table.mayLackRoom = true;
  }

  void play() {
    List<Runnable> ways =
        List.of(
            this::halfIsOverwritten,
            this::eventsGiveWay,
            this::stateFillsTheVolume,
            this::machineIgnoresTheMark,
            this::membersLackRoom,
            this::consumerHoldsEvents,
            this::oneVolumeIsTooSmall);
    table.hosts.forEach(host -> host.storage().setVolume(VOLUME));
    cluster.play(
        List.of(
            table::start,
            ways.get((int) ((script.swarm.seed.number() - 1) % ways.size())),
            table::awaitEqualStates));
  }

  /** Writes a row, unless the group refuses it. */
  private ProposeResult put(Kind kind, int key) {
    script.pass(PAUSE_NANOS);
    ProposeResult result = table.run(writer, kind, key, ROW_BYTES);
    requireNoEnd();
    return result;
  }

  private void requireNoEnd() {
    for (Host host : cluster.running()) {
      cluster.require(
          table.state(host) != State.ENDED, "a full disk ends no replica", "%s", script.healths());
    }
  }

  /** Writes rows in turn, of which none may be refused. */
  private void putAll(Kind kind, int keys, int count) {
    for (int i = 0; i < count; i++) {
      ProposeResult result = put(kind, i % keys);
      cluster.require(
          !TableCluster.isRefusal(result),
          "a state that fits is not refused",
          "write %d of %d keys: %s",
          i,
          keys,
          result.detail());
    }
  }

  /** Writes rows until one is refused, and returns the number of the others. */
  private int fill(Kind kind, int keys, String named) {
    for (int i = 0; ; i++) {
      ProposeResult result = put(kind, i % keys);
      if (TableCluster.isRefusal(result)) {
        cluster.require(
            result.detail().matches(".*is full \\(" + named + ".*"),
            "a refusal names the contents of the disk",
            "%s",
            result.detail());
        return i;
      }
      cluster.require(i < VOLUME_ROWS, "liveness", "no refusal after %d rows", i);
    }
  }

  private void delete(int from, int to) {
    for (int key = from; key < to; key++) {
      table.run(writer, Kind.DELETE, key, SMALL_BYTES);
    }
  }

  private void awaitSpace() {
    cluster.await("space", () -> !TableCluster.isRefusal(put(Kind.PUT, 0)));
  }

  /** The volume has the size that the formula of the manual demands. Rules C13, C14. */
  private void halfIsOverwritten() {
    putAll(Kind.PUT, VOLUME_ROWS / 2, 3 * VOLUME_ROWS / 2);
    table.checkpoint(writer);
    cluster.pass(10);

    long before = freeBytes(writer);
    compact(writer, VOLUME_ROWS / 4);
    cluster.await("the space of compacted files", () -> freeBytes(writer) > before - RESERVE / 2);
  }

  private static long freeBytes(Host host) {
    try {
      return host.disk().usableBytes(Path.of("/data").toAbsolutePath());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Writes some rows again without a command, so that only the checkpoint has their old files. */
  private void compact(Host host, int rows) {
    Path home = TableMachine.homeOf(table.group());
    try {
      for (String name : host.disk().list(home).subList(0, rows)) {
        byte[] row = Objects.requireNonNull(DurableFiles.read(host.disk(), home.resolve(name)));
        host.disk().delete(home.resolve(name));
        DurableFiles.write(host.disk(), home.resolve(name), row);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void eventsGiveWay() {
    putAll(Kind.PUT_AND_EMIT, 4, 3 * VOLUME_ROWS / 2);
  }

  private void consumerHoldsEvents() {
    GroupFeed feed = Script.node(writer).feeds().group(table.group());
    putAll(Kind.PUT_AND_EMIT, 1, 1);
    FeedStatus first = cluster.call("the status", feed::status);
    cluster.call("the commit", () -> feed.commit("slow", first.newest()));
    int rows = fill(Kind.PUT_AND_EMIT, 4, "state [01] MiB, events (\\d+) MiB \\(\\1 MiB held");
    FeedStatus full = cluster.call("the status", feed::status);
    cluster.require(
        full.oldest().number() <= first.newest().number() && rows > VOLUME_ROWS / 2,
        "a consumer loses no events",
        "%s after %d rows",
        full,
        rows);
    cluster.call("the removal", () -> feed.removeConsumer("slow"));
    awaitSpace();
  }

  private void stateFillsTheVolume() {
    int rows = fill(Kind.PUT, VOLUME_ROWS, "state ([89]|1\\d) MiB");
    Host restarted = cluster.anyOf(List.of(second, third));
    script.crash(restarted);
    restarted.start();
    cluster.pass(10);
    delete(0, rows / 2);
    cluster.await(
        "space in an idle group",
        () -> !String.valueOf(script.healths()).contains("no space for a larger"));
    awaitSpace();
  }

  /** The nodes must pause before their disks are full. Rule C16. */
  private void machineIgnoresTheMark() {
    int key = 0;
    while (table.tryOnce(writer, Kind.FORCE, key, ROW_BYTES).status() == Status.OK) {
      requireNoEnd();
      key++;
    }
    cluster.pass(2);
    requireNoEnd();
    table.hosts.forEach(host -> host.storage().setVolume(2 * VOLUME));
    put(Kind.FORCE, key);
  }

  /** Two members have missed a new version of each row, and have no room for both versions. */
  private void membersLackRoom() {
    int keys = VOLUME_ROWS / 2;
    putAll(Kind.PUT, keys, keys);
    table.awaitEqualStates();
    table.hosts.forEach(table::checkpoint);
    script.crash(third);
    putAll(Kind.PUT, keys, keys);
    table.checkpoint(writer);

    // One of the two copies is not available, so the returning member must keep its own.
    script.crash(second);
    third.start();
    cluster.pass(5);
    second.start();
    cluster.await("a repair in place", () -> table.repairs(third, RepairCause.NO_ROOM) > 0);
    if (script.random.nextBoolean()) {
      script.pass(script.random.nextLong(script.swarm.leaseNanos / 4));
      script.crash(third);
      third.start();
    }
    putAll(Kind.PUT, keys, 8);
  }

  /** A majority grows without the small member, which returns after the state has shrunk. */
  private void oneVolumeIsTooSmall() {
    List.of(writer, second).forEach(host -> host.storage().setVolume(4 * VOLUME));
    putAll(Kind.PUT, VOLUME_ROWS, VOLUME_ROWS);
    cluster.await("the pause of the small member", () -> table.state(third) == State.PAUSED);
    delete(VOLUME_ROWS / 4, VOLUME_ROWS);
  }
}
