package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.controllers.disk.LogWatch;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes on small disks. The state is small and the log grows quickly, so the log must be cleaned
 * long before the next regular checkpoint.
 */
@VirtualTime
@Tag("extended")
final class DiskSpaceTest {

  private static final int SEGMENT_BYTES = 2 << 20;
  private static final long RESERVE_BYTES = 4 << 20;
  private static final long SMALL_DISK_BYTES = 32 << 20;
  private static final int LARGE_STATE_BYTES = 12 << 20;
  private static final int VALUE_BYTES = 4 << 10;
  private static final int IN_FLIGHT = 1_024;

  /**
   * Limits a batch to an eighth of a segment. A segment ends with a hole if the next batch does not
   * fit, so the space that the log needs would otherwise depend on the timing of the batches.
   */
  private static final int FEW_IN_FLIGHT = SEGMENT_BYTES / 8 / VALUE_BYTES;

  private static final int COUNTER = StateMachine.FIRST_USER_MACHINE_ID + 1;

  /** A machine whose state is the number of executed proposals. */
  private static final class Counter implements StateMachine {
    private final AtomicLong executed = new AtomicLong();

    /** The disk on which each checkpoint gets a large file; null for small checkpoints. */
    private volatile Disk ballast;

    /** Whether the state grows by each value, until the disk is full. An empty value clears it. */
    private boolean grows;

    @Override
    public int machineId() {
      return COUNTER;
    }

    @Override
    public Object execute(Execution execution) {
      if (grows && !execution.value().hasRemaining()) {
        return executed.getAndSet(0);
      }
      return grows && execution.isDiskFull() ? "refused" : executed.incrementAndGet();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              long now = executed.get();
              return new Snapshot() {
                @Override
                public void writeTo(Path to) throws IOException {
                  Files.writeString(to.resolve("executed"), Long.toString(now));
                  if (ballast != null) {
                    try (Disk.DiskFile file = ballast.open(to.resolve("ballast"))) {
                      file.write(
                          ByteBuffer.allocate(grows ? (int) now * VALUE_BYTES : LARGE_STATE_BYTES),
                          0);
                    }
                  }
                }

                @Override
                public void close() {}
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // Trials have their own tests.
            }

            @Override
            public void restore(long instance, Path from) throws IOException {
              executed.set(Long.parseLong(Files.readString(from.resolve("executed"))));
            }
          });
    }
  }

  @TempDir Path directory;
  private final Map<Status, Integer> statuses = new ConcurrentHashMap<>();
  private TestCluster cluster;

  private void prepare(int nodes) throws IOException {
    cluster = new TestCluster(directory, nodes, nodes);
    cluster.groupOptions =
        group ->
            group
                .machine(new Counter())
                .maxProposalBytes(64 << 10)
                .maxValueBytes(64 << 10)
                .keptInstances(1_000_000);
    cluster.nodeOptions = node -> node.segmentBytes(SEGMENT_BYTES).diskReserveBytes(RESERVE_BYTES);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Proposes values of this total size, and waits for all answers. */
  private void load(int node, long bytes, int inFlight) throws Exception {
    Semaphore places = new Semaphore(inFlight);
    ProposeOptions options = ProposeOptions.DEFAULT.withMachine(COUNTER);
    for (long sent = 0; sent < bytes; sent += VALUE_BYTES) {
      Wait.seconds(60).until(places::tryAcquire);
      cluster
          .node(node)
          .propose(
              0,
              new byte[VALUE_BYTES],
              options,
              result -> {
                statuses.merge(result.status(), 1, Integer::sum);
                places.release();
              });
    }
    Wait.seconds(60).until(() -> places.tryAcquire(inFlight));
  }

  /**
   * The load waits for each cleaning, so that the result does not depend on the speed of the disk.
   */
  @Test
  void aSmallDiskIsCleanedBeforeAnythingPauses() throws Exception {
    prepare(1);
    cluster.world(1).diskBytes = SMALL_DISK_BYTES;
    long cleanedAbove = SMALL_DISK_BYTES - RESERVE_BYTES - 4L * SEGMENT_BYTES;
    try (LogLines log = new LogLines(LogWatch.class.getPackageName())) {
      cluster.startFounders();
      for (int i = 0; i < 50; i++) {
        load(cluster.master(), 2 << 20, FEW_IN_FLIGHT);
        // Free space depends on the written pages, not on the lengths of the sparse files.
        await(() -> cluster.world(1).usedPages.bytes() <= cleanedAbove + SEGMENT_BYTES / 2);
      }
      assertEquals(0, log.count("ERROR", "all groups pause"));
      assertTrue(log.count("WARN", "take checkpoints early") > 0);
    }
    assertEquals(Map.of(Status.OK, (100 << 20) / VALUE_BYTES), statuses);
  }

  /** Three checkpoints leave no room for a fourth, and later the log would take that room. */
  @Test
  void aLargeStateKeepsTheRoomForItsNextCheckpoint() throws Exception {
    prepare(1);
    HookedWorld world = cluster.world(1);
    world.diskBytes = 4L * LARGE_STATE_BYTES;
    Counter counter = new Counter();
    counter.ballast = world.disk();
    cluster.groupOptions =
        group ->
            group
                .machine(counter)
                .maxProposalBytes(64 << 10)
                .maxValueBytes(64 << 10)
                .keptCheckpoints(3);
    cluster.startFounders();
    for (int i = 0; i < 3; i++) {
      load(cluster.master(), VALUE_BYTES, 1);
      cluster.node(1).control().local().checkpoint(0).get(60, TimeUnit.SECONDS);
    }
    statuses.clear();
    load(1, SEGMENT_BYTES, FEW_IN_FLIGHT);
    // The steps are small, so that the last checkpoint still fits when the load begins to wait.
    for (int i = 0; i < 60; i++) {
      load(1, SEGMENT_BYTES / 4, FEW_IN_FLIGHT);
      await(() ->
          world.diskBytes - world.usedPages.bytes() >= LARGE_STATE_BYTES + 3L * SEGMENT_BYTES);
    }
    assertEquals(Map.of(Status.OK, 16 * SEGMENT_BYTES / VALUE_BYTES), statuses);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLargeCheckpointOfABackupIsDroppedAlthoughTheNewestOneIsSmall(boolean restarts)
      throws Exception {
    prepare(1);
    HookedWorld world = cluster.world(1);
    world.diskBytes = 8L * LARGE_STATE_BYTES;
    Counter counter = new Counter();
    counter.ballast = world.disk();
    cluster.groupOptions =
        group ->
            group
                .machine(counter)
                .maxProposalBytes(64 << 10)
                .maxValueBytes(64 << 10)
                .keptCheckpoints(2);
    cluster.startFounders();
    load(cluster.master(), VALUE_BYTES, 1);
    long large = cluster.node(1).control().local().checkpoint(0).get(60, TimeUnit.SECONDS);
    cluster.node(1).control().readCheckpoint(0, large, 0, 0, 1).get(60, TimeUnit.SECONDS);
    counter.ballast = null;
    load(1, VALUE_BYTES, 1);
    cluster.node(1).control().local().checkpoint(0).get(60, TimeUnit.SECONDS);
    assertTrue(world.usedPages.bytes() > LARGE_STATE_BYTES);

    world.diskBytes = world.usedPages.bytes() + RESERVE_BYTES + 3L * SEGMENT_BYTES;
    if (restarts) {
      world.diskBytes = world.usedPages.bytes() + RESERVE_BYTES + SEGMENT_BYTES;
      cluster.stop(1);
      cluster.start(1);
    } else {
      load(1, SEGMENT_BYTES, FEW_IN_FLIGHT); // The log looks at the disk when it begins a segment.
    }

    Wait.seconds(60).until(() -> world.usedPages.bytes() < LARGE_STATE_BYTES);
  }

  /** Rule C15, for a machine that copies its state. */
  @Test
  void aStateThatNoLongerFitsCanBeDeleted() throws Exception {
    prepare(1);
    HookedWorld world = cluster.world(1);
    world.diskBytes = 4L * LARGE_STATE_BYTES;
    Counter counter = new Counter();
    counter.ballast = world.disk();
    counter.grows = true;
    cluster.groupOptions =
        group ->
            group
                .machine(counter)
                .maxProposalBytes(64 << 10)
                .maxValueBytes(64 << 10)
                .checkpointBytes(4 << 20);
    cluster.startFounders();
    load(cluster.master(), LARGE_STATE_BYTES, FEW_IN_FLIGHT);

    // The load is slow, because the reserve is only a sixty-fourth of the default.
    Wait.slowly(120, "a refusal")
        .until(() -> {
          load(1, 16 * VALUE_BYTES, FEW_IN_FLIGHT);
          return "refused".equals(proposeAt(1).output());
        });
    assertTrue(counter.executed.get() * VALUE_BYTES > LARGE_STATE_BYTES);
    var deletion =
        cluster.node(1).propose(0, new byte[0], ProposeOptions.DEFAULT.withMachine(COUNTER));

    assertEquals(Status.OK, deletion.get(60, TimeUnit.SECONDS).status());
    Wait.slowly(60, "space").until(() -> proposeAt(1).output() instanceof Long);
    await(() -> cluster.node(1).health().warnings().isEmpty());
  }

  @Test
  void deletionsInManySmallGroupsEndAFullDisk() throws Exception {
    prepare(1);
    HookedWorld world = cluster.world(1);
    world.diskBytes = 4 * SMALL_DISK_BYTES;
    cluster.groups = 40;
    cluster.groupOptions =
        group -> {
          Counter counter = new Counter();
          counter.ballast = world.disk();
          counter.grows = true;
          counter.executed.set((512 << 10) / VALUE_BYTES);
          return group.machine(counter).maxProposalBytes(64 << 10).maxValueBytes(64 << 10);
        };
    cluster.nodeOptions =
        node -> node.segmentBytes(SEGMENT_BYTES).diskReserveBytes(SMALL_DISK_BYTES);
    cluster.startFounders();
    for (int group = 0; group < cluster.groups; group++) {
      proposeTo(group, new byte[1]);
      cluster.node(1).control().local().checkpoint(group).get(60, TimeUnit.SECONDS);
    }
    world.diskBytes = world.usedPages.bytes() + SMALL_DISK_BYTES + 3L * SEGMENT_BYTES;
    for (int group = 0; group < cluster.groups; group++) {
      proposeTo(group, new byte[60 << 10]); // The log looks at the disk when it begins a segment.
    }
    world.diskBytes = world.usedPages.bytes() + SMALL_DISK_BYTES - 2L * SEGMENT_BYTES;
    Wait.slowly(20, "a refusal").until(() -> "refused".equals(proposeTo(0, new byte[1])));

    for (int group = 0; group < cluster.groups; group++) {
      proposeTo(group, new byte[0]);
    }

    Wait.slowly(20, "space").until(() -> cluster.node(1).health().warnings().isEmpty());
    await(() -> proposeTo(0, new byte[1]) instanceof Long);
  }

  private Object proposeTo(int group, byte[] value) {
    ProposeResult result =
        cluster.node(1).propose(group, value, ProposeOptions.DEFAULT.withMachine(COUNTER)).join();
    assertEquals(Status.OK, result.status(), result::detail);
    return result.output();
  }

  /** This load does not wait, so a node pauses if one of its checkpoints is slow. */
  @Test
  void nodesWithSmallDisksContinueUnderFullLoad() throws Exception {
    prepare(3);
    for (int node = 1; node <= 3; node++) {
      cluster.world(node).diskBytes = SMALL_DISK_BYTES;
    }
    cluster.startFounders();
    for (int i = 0; statuses.getOrDefault(Status.OK, 0) < (100 << 20) / VALUE_BYTES; i++) {
      assertTrue(i < 5, statuses::toString);
      int master = cluster.master();
      await(() -> proposeAt(master).status() == Status.OK);
      load(master, 100 << 20, IN_FLIGHT);
    }
    // The report also names a pause, which can outlast the load. A halt would never end.
    for (int node : List.of(1, 2, 3)) {
      await(() -> LocalReplica.of(cluster.node(node), 0).report().haltReason().isEmpty());
    }
  }

  /**
   * The formula in the section "Disk" of the page on operations. The load pauses while a checkpoint
   * is taken, so that no checkpoint takes longer than writing the last quarter of the log.
   */
  @Test
  void aLogWithAMaximumSizeNeedsNoMoreSpaceThanDocumented() throws Exception {
    prepare(1);
    long maxLogBytes = 32 << 20;
    cluster.nodeOptions =
        node ->
            node.segmentBytes(SEGMENT_BYTES)
                .diskReserveBytes(RESERVE_BYTES)
                .maxLogBytes(maxLogBytes);
    cluster.startFounders();
    int master = cluster.master();
    long most = 0;
    for (int i = 0; i < 25; i++) {
      load(master, 4 << 20, FEW_IN_FLIGHT);
      UsedPages pages = cluster.world(master).usedPages;
      most = Math.max(most, pages.bytes());
      await(() -> pages.bytes() <= maxLogBytes * 3 / 4 + SEGMENT_BYTES);
    }
    assertEquals(Map.of(Status.OK, (100 << 20) / VALUE_BYTES), statuses);
    assertTrue(most <= maxLogBytes, most + " bytes");
    assertTrue(most >= maxLogBytes / 2, most + " bytes");
  }

  @Test
  void groupsPauseBelowTheReserveAndContinueWithoutARestart() throws Exception {
    prepare(3);
    cluster.nodeOptions =
        node ->
            node.segmentBytes(SEGMENT_BYTES)
                .diskReserveBytes(RESERVE_BYTES)
                .lease(Duration.ofSeconds(60));
    try (LogLines log = new LogLines(LogWatch.class)) {
      cluster.startFounders();
      int master = cluster.master();
      cluster.world(master).full = true;
      await(() -> proposeAt(master).status() == Status.UNAVAILABLE);
      ProposeResult refused = proposeAt(master);
      assertTrue(refused.detail().contains("disk"), refused.detail());
      assertEquals(
          GroupReport.Phase.LEARNING, LocalReplica.of(cluster.node(master), 0).report().phase());
      int other = cluster.other(master);
      await(() -> proposeAt(other).status() == Status.OK);
      assertFalse(LocalReplica.of(cluster.node(master), 0).isMaster());
      await(() -> cluster.node(master).health().toString().contains("refuses proposals"));
      String name = cluster.member(master).toString();
      assertEquals(1, log.count("ERROR", name, "all groups pause", "Free some space"));

      cluster.world(master).full = false;
      await(() -> proposeAt(master).status() == Status.OK);
      await(() ->
          LocalReplica.of(cluster.node(master), 0).report().phase() == GroupReport.Phase.IDLE);
      await(() -> cluster.node(master).health().isReady());
      assertEquals(1, log.count("WARN", name, "has space again"));
      assertEquals(1, log.count("ERROR", "all groups pause"));
    }
  }

  @Test
  void proposalsEndIfAllDisksAreFull() throws Exception {
    prepare(3);
    cluster.groupOptions =
        group -> group.machine(new Counter()).proposeTimeout(Duration.ofSeconds(1));
    cluster.nodeOptions = node -> node.diskReserveBytes(RESERVE_BYTES);
    cluster.startFounders();
    int master = cluster.master();
    for (int node = 1; node <= 3; node++) {
      cluster.world(node).full = true;
    }
    load(master, 64 << 20, IN_FLIGHT);
    assertTrue(statuses.containsKey(Status.UNAVAILABLE), statuses.toString());
    for (int node = 1; node <= 3; node++) {
      cluster.world(node).full = false;
    }
    await(() -> proposeAt(master).status() == Status.OK);
  }

  private ProposeResult proposeAt(int node) {
    try {
      return cluster
          .node(node)
          .propose(0, new byte[VALUE_BYTES], ProposeOptions.DEFAULT.withMachine(COUNTER))
          .get(60, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
