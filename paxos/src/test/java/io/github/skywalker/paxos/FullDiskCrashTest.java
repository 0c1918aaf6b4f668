package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes crash on full disks. No record shows that the last value of each group is chosen, and the
 * free space is too small to write these values again. Rule A12.
 */
@Tag("extended")
@VirtualTime
final class FullDiskCrashTest {

  private static final int GROUPS = 30;
  private static final int SEGMENT_BYTES = 2 << 20;
  private static final long RESERVE_BYTES = 4L * SEGMENT_BYTES;
  private static final int VALUE_BYTES = 400 << 10;

  /** The file of a machine, and the last instance in it. Both survive a crash. */
  private static final class Stored {
    long upTo;
    long bytes;
  }

  /** Appends each value to its file. An empty value deletes the file, and returns its size. */
  private record Store(Stored stored, UsedPages pages, Path file)
      implements StateMachine, StreamCheckpoint {
    @Override
    public byte[] execute(Execution execution) {
      int size = execution.value().remaining();
      String output = Long.toString(stored.bytes);
      stored.upTo = execution.instance();
      if (size == 0) {
        pages.deleted(file);
        stored.bytes = 0;
      } else if (execution.isDiskFull()) {
        output = "refused";
      } else {
        pages.written(file, stored.bytes, size);
        stored.bytes += size;
      }
      return TestCluster.bytes(output);
    }

    @Override
    public long executedUpTo() {
      return stored.upTo;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    /** The checkpoint is as small as one that links the file. */
    @Override
    public StreamWriter captureStream() {
      long bytes = stored.bytes;
      return out -> out.writeLong(bytes);
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      stored.bytes = in.readLong();
      pages.deleted(file);
      pages.written(file, 0, (int) stored.bytes);
    }
  }

  @TempDir Path directory;

  private final Map<Path, Stored> files = new HashMap<>();
  private ManagedCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aSingleNodeDeletesItsDataAfterTheStart() throws IOException {
    found(1);
    fill();

    crash(1);
    start(1);

    assertDeletionsMakeRoom();
  }

  @Test
  void aSingleNodeDecidesTheVotesThatItsLogWritesDuringAPause() throws IOException {
    found(1);
    HookedWorld world = cluster.worlds.get(0);
    world.full = true;
    List<CompletableFuture<ProposeResult>> results =
        IntStream.range(0, GROUPS)
            .mapToObj(number -> group(number).propose(new byte[VALUE_BYTES]))
            .toList();
    Wait.seconds(10).until(() -> !cluster.node(0).health().isReady());

    world.full = false;

    results.forEach(result -> assertEquals(Status.OK, result.join().status()));
    assertEquals(GROUPS, cluster.node(0).statistics().log().writtenBytes() / VALUE_BYTES);
  }

  @Test
  void oneOfThreeNodesLearnsItsValuesAndDeletesItsData() throws IOException {
    found(3);
    fill();

    crash(1);
    cluster.awaitLayout(
        1,
        layout ->
            layout.groups().stream()
                .allMatch(
                    each -> each.master() == cluster.id(1) || each.master() == cluster.id(2)));
    start(1);

    assertDeletionsMakeRoom();
  }

  /** The remedy in the manual. */
  @Test
  void threeNodesContinueWhenTheyGetRoomForACopyOfTheirLogs() throws IOException {
    found(3);
    fill();
    crash(3);
    start(3);
    Wait.seconds(10).until(() -> cluster.node(0).health().toString().contains("is full"));

    cluster.worlds.forEach((place, world) ->
        world.diskBytes =
            world.usedPages.bytes()
                + RESERVE_BYTES
                + cluster.node(place).statistics().log().sizeBytes());

    assertDeletionsMakeRoom();
  }

  private void found(int nodes) throws IOException {
    cluster = new ManagedCluster(directory, nodes);
    cluster.nodeOptions = node -> node.segmentBytes(SEGMENT_BYTES).diskReserveBytes(RESERVE_BYTES);
    start(nodes);
    cluster.awaitLayout(
        0, layout -> layout.nodes().stream().filter(Layout.Host::isUp).count() == nodes);
    IntStream.range(0, GROUPS)
        .mapToObj(number -> group(number).create("store", nodes))
        .toList()
        .forEach(CompletableFuture::join);
    cluster.awaitSettled(0, layout -> true);
  }

  /** The groups that open last have their values in the oldest segments. */
  private void fill() {
    for (int number = GROUPS - 1; number >= 0; number--) {
      assertEquals("0", propose(number, VALUE_BYTES));
    }
  }

  /** Ends the first places without a further write, and leaves them half of the reserve. */
  private void crash(int nodes) {
    for (int place = 0; place < nodes; place++) {
      cluster.worlds.get(place).faults = (operation, file) -> new IOException("crashed");
    }
    for (int place = 0; place < nodes; place++) {
      cluster.stop(place);
      HookedWorld world = cluster.worlds.get(place);
      world.faults = (operation, file) -> null;
      world.diskBytes = world.usedPages.bytes() + RESERVE_BYTES / 2;
    }
  }

  private void assertDeletionsMakeRoom() {
    for (int number = 0; number < GROUPS; number++) {
      assertEquals(Integer.toString(VALUE_BYTES), propose(number, 0));
    }
    Wait.slowly(20, "a write").until(() -> propose(0, 1).equals("0"));
    Wait.slowly(20, "readiness").until(() -> cluster.node(0).health().isReady());
  }

  private GroupHandle group(int number) {
    return cluster.node(0).group("group-" + number).withTimeout(Duration.ofSeconds(30));
  }

  private String propose(int number, int bytes) {
    ProposeResult result = group(number).propose(new byte[bytes]).join();
    assertEquals(Status.OK, result.status(), () -> cluster.node(0).health().toString());
    return ManagedCluster.text(result.output());
  }

  /** Starts the first places. */
  private void start(int nodes) throws IOException {
    for (int place = 0; place < nodes; place++) {
      UsedPages pages = cluster.worlds.computeIfAbsent(place, none -> new HookedWorld()).usedPages;
      Path data = cluster.dataDirectory(place);
      GroupType type =
          group -> {
            Path file = data.resolve("store-" + group.id());
            group
                .machine(new Store(files.computeIfAbsent(file, none -> new Stored()), pages, file))
                .maxValueBytes(VALUE_BYTES + 8192)
                .maxProposalBytes(VALUE_BYTES + 4096)
                .balanceMaster(false);
          };
      cluster.managedOptions = managed -> managed.groupType("store", type);
      cluster.start(place);
    }
  }
}
