package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history beside the other files of a node. */
@VirtualTime
class HistoryOnDiskTest {
  private static final byte[] KEY = {1};
  private static final int NOTE_BYTES = 1 << 20;
  private static final int COMMANDS = 12;

  @TempDir Path directory;

  private ManagedCluster cluster;
  private HookedWorld world;
  private int group;

  /** Has no state, and a large note for each command. Its output tells whether the disk is full. */
  private static final class Talker implements StateMachine, StreamCheckpoint {
    private HistorySource.@Nullable Notes notes;

    @Override
    public Optional<HistorySource> historySource() {
      return Optional.of(next -> notes = next);
    }

    @Override
    public byte[] execute(Execution execution) {
      if (notes != null && execution.value().hasRemaining()) {
        notes.append(KEY, new byte[NOTE_BYTES], NOTE_BYTES);
      }
      return new byte[execution.isDiskFull() ? 1 : 0];
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return _ -> {};
    }

    @Override
    public boolean needsTrial() {
      return false;
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }

  @BeforeEach
  void writeHistory() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions = managed -> managed.groupType("talk", it -> it.machine(Talker::new));
    world = new HookedWorld();
    cluster.worlds.put(0, world);
    group = cluster.startFirst(3).catalog(0).createGroup("a", "talk", 3).join();
    for (int i = 0; i < COMMANDS; i++) {
      assertFalse(isFullAt(KEY));
    }
    Wait.seconds(10).until(() -> historyBytes() > COMMANDS * NOTE_BYTES);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private boolean isFullAt(byte[] command) {
    return cluster.node(0).group("a").propose(command).join().outputBytes().length > 0;
  }

  private long historyBytes() throws IOException {
    try (Stream<Path> files = Files.list(cluster.dataDirectory(0).resolve("history"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void aStartReadsNoHistoryAndKeepsItWithoutAGap() throws IOException {
    var _ = cluster.node(0).control().local().checkpoint(group).join();
    long before = readBytesOfStart();
    try (Stream<Path> files = Files.list(cluster.dataDirectory(0).resolve("history"))) {
      Path first = files.sorted().findFirst().orElseThrow();
      Files.copy(first, first.resolveSibling("100-until-" + Long.MAX_VALUE / 100));
    }

    assertTrue(readBytesOfStart() < before + NOTE_BYTES);

    long bytes = 0;
    HistoryPage page;
    long last = cluster.node(0).group("a").propose(new byte[0]).join().instance();
    var _ =
        cluster.node(0).control().replica(group).readBarrier(ReadConsistency.LINEARIZABLE).join();
    HistoryPage.Position next = HistoryPage.Position.at(last);
    do {
      page = cluster.node(0).control().readHistory(group, KEY, next, 0).join();
      bytes += page.pieces().stream().mapToInt(piece -> piece.bytes().length).sum();
      next = page.next();
    } while (!page.isLast());
    assertEquals(COMMANDS * NOTE_BYTES, bytes);
    assertEquals(0, next.instance());
  }

  private long readBytesOfStart() throws IOException {
    cluster.stop(0);
    world = new HookedWorld();
    cluster.worlds.put(0, world);
    cluster.start(0).ready().join();
    return world.readBytes.get();
  }

  @Test
  void theHistoryIsDeletedWhenTheDiskBecomesShortOfSpace() {
    world.diskBytes = world.usedPages.bytes() + (1 << 20);

    Wait.seconds(30)
        .until(() -> {
          assertFalse(isFullAt(new byte[0]));
          return historyBytes() < (COMMANDS - 3) * NOTE_BYTES;
        });
  }
}
