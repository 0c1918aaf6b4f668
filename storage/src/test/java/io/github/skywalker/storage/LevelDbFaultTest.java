package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.text;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.storage.index.LevelDbIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.Options;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that damaged files of LevelDB do not affect the log that uses it as an index. */
@Tag("extended")
@Tag("real-time")
class LevelDbFaultTest {

  private static final int INSTANCES = 300;

  @TempDir private Path data;

  /**
   * Creates full segments whose positions are only in the index, partly in its log file and partly
   * in tables.
   */
  @BeforeEach
  void writeALogWithAnIndex() throws IOException {
    for (int life = 0; life < 3; life++) {
      try (RealNode node = RealNode.open(data)) {
        for (int i = life * 100 + 1; i <= life * 100 + 100; i++) {
          write(node.journal, value(0, i, "v".repeat(60) + i), value(1, i, "w" + i));
        }
      }
    }
    assertFalse(index(".sst").isEmpty(), "LevelDB has made no table");
    assertFalse(index(".log").isEmpty());
  }

  private List<Path> index(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("index"))) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private void assertNothingIsMissing() throws IOException {
    try (RealNode node = RealNode.open(data)) {
      assertNothingIsMissing(node);
    }
  }

  private static void assertNothingIsMissing(RealNode node) throws IOException {
    assertEquals(Map.of(), node.journal.damage());
    for (int i = 1; i <= INSTANCES; i++) {
      assertEquals("\7" + "v".repeat(60) + i, text(node.journal.read(0, i)));
      assertEquals("\7w" + i, text(node.journal.read(1, i)));
    }
  }

  @Test
  void anIndexWithADeletedLogFileIsRepaired() throws IOException {
    for (Path log : index(".log")) {
      Files.delete(log);
    }
    assertNothingIsMissing();
  }

  @Test
  void anIndexWithAFlippedBitInItsLogFileIsRepaired() throws IOException {
    flipEverywhere(".log");
  }

  @Test
  void anIndexWithAChangedByteInATableIsRepaired() throws IOException {
    flipEverywhere(".sst");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "after an error, LevelDB leaves files open")
  void anIndexWithAChangedByteInItsManifestIsRepaired() throws IOException {
    flipEverywhere("MANIFEST");
    flipEverywhere("CURRENT");
  }

  /** Flips a bit at about twenty positions of each file, one at a time. */
  private void flipEverywhere(String name) throws IOException {
    Map<String, byte[]> before = RealNode.contents(data.resolve("index"));
    for (Map.Entry<String, byte[]> each : before.entrySet()) {
      byte[] whole = each.getValue();
      int step = Math.max(1, whole.length / 20);
      for (int at = 0; each.getKey().contains(name) && at < whole.length; at += step) {
        restore(before);
        RealNode.flip(data.resolve("index").resolve(each.getKey()), at);
        assertNothingIsMissing();
      }
    }
  }

  private void restore(Map<String, byte[]> contents) throws IOException {
    for (Path file : index("")) {
      Files.delete(file);
    }
    for (Map.Entry<String, byte[]> each : contents.entrySet()) {
      Files.write(data.resolve("index").resolve(each.getKey()), each.getValue());
    }
  }

  @Test
  void aDeletedIndexIsRebuilt() throws IOException {
    for (Path file : index("")) {
      Files.delete(file);
    }
    assertNothingIsMissing();
  }

  @Test
  void anIndexWithADamagedTableStartsEmpty() throws IOException {
    Path directory = data.resolve("index");
    try (LevelDbIndex index = LevelDbIndex.open(directory, 0)) {
      assertFalse(index.segments().isEmpty());
    }
    RealNode.flip(index(".sst").get(0), 20);

    try (LevelDbIndex index = LevelDbIndex.open(directory, 0)) {
      assertEquals(List.of(), index.segments());
    }
  }

  /** The Java port would try to allocate this length, and throw an OutOfMemoryError. */
  @Test
  void anIndexWithAHugeKeyLengthInATableIsRepaired() throws IOException {
    byte[] lengths = {-16, -1, -1, -1, 7, 1}; // Varints: 2 GiB of shared bytes, and one more.
    for (Path table : index(".sst")) {
      Files.write(table, lengths, StandardOpenOption.WRITE);
    }
    assertNothingIsMissing();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "after an error, LevelDB leaves files open")
  void anIndexThatHasFailedIsNotUsedAnyMore() throws IOException {
    try (LevelDbIndex index = LevelDbIndex.open(data.resolve("index"), 0)) {
      emptyTheTables();

      assertThrows(IOException.class, () -> index.entry(1, 0));
      IOException later =
          assertThrows(IOException.class, () -> index.put(2, List.of(), new byte[1]));
      assertTrue(later.getMessage().contains("is not used any more"), later.getMessage());
      assertThrows(IOException.class, index::segments);
    }
  }

  @Test
  void aRunningLogReadsItsSegmentsIfTheTablesCannotBeRead() throws IOException {
    try (RealNode node = RealNode.open(data)) {
      emptyTheTables();

      assertNothingIsMissing(node);
    }
  }

  private void emptyTheTables() throws IOException {
    List<Path> tables = index(".sst");
    assertFalse(tables.isEmpty());
    for (Path table : tables) {
      Files.write(table, new byte[0]);
    }
  }

  @Test
  void anOpenIndexDoesNotKeepTheJvmAlive() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (LevelDbIndex index = LevelDbIndex.open(data.resolve("index"), 0)) {
      index.put(1, List.of(), new byte[1]);

      for (Thread thread : Thread.getAllStackTraces().keySet()) {
        if (!before.contains(thread) && !thread.isDaemon()) {
          thread.join(10_000);
          assertFalse(thread.isAlive(), thread + " is not a daemon");
        }
      }
    }
  }

  /** The native library stands for version 0.2.0, to which a node can go back. */
  @Test
  @EnabledOnOs(
      architectures = {"amd64", "x86_64"},
      disabledReason = "needs native LevelDB")
  void theIndexAndTheNativeLibraryReadEachOthersFiles() throws IOException {
    Path directory = data.resolve("another");
    byte[] bytes = {1, 2, 3};
    try (LevelDbIndex index = LevelDbIndex.open(directory, 0)) {
      index.put(7, List.of(new SegmentIndex.Entry(1, bytes)), bytes);
    }
    // Opening converts the log of LevelDB to a table, and deletes the log.
    JniDBFactory.factory
        .open(directory.toFile(), new Options().compressionType(CompressionType.NONE))
        .close();

    try (LevelDbIndex index = LevelDbIndex.open(directory, 0)) {
      assertArrayEquals(bytes, index.entry(7, 1));
    }
  }

  @Test
  void entriesAreFoundWhileTablesAreMergedAndDeleted() throws IOException {
    byte[] bytes = new byte[10_000];
    List<SegmentIndex.Entry> entries =
        IntStream.range(0, 50).mapToObj(group -> new SegmentIndex.Entry(group, bytes)).toList();
    try (LevelDbIndex index = LevelDbIndex.open(data.resolve("another"), 0)) {
      for (int segment = 0; segment < 120; segment++) {
        index.put(segment, entries, bytes);
        if (segment >= 30) {
          index.remove(segment - 30);
          assertNull(index.entry(segment - 30, 49));
        }
        for (int kept = Math.max(0, segment - 29); kept <= segment; kept++) {
          assertArrayEquals(bytes, index.entry(kept, segment % 50));
        }
      }
    }
  }

  @Test
  void onAFullDiskTheIndexIsNotWrittenAndTheProcessContinues() throws IOException {
    Path mount = Files.createDirectory(data.resolve("small"));
    try (SmallMount small = SmallMount.at(mount, 64)) {
      Path directory = mount.resolve("index");
      LevelDbIndex index = LevelDbIndex.open(directory, 0);
      byte[] bytes = new byte[1 << 20];
      index.put(1, List.of(new SegmentIndex.Entry(0, bytes)), new byte[] {1});
      small.fill(0);
      for (int i = 0; i < 20; i++) {
        long segment = i;
        IOException refused =
            assertThrows(
                IOException.class,
                () ->
                    index.put(segment, List.of(new SegmentIndex.Entry(0, bytes)), new byte[] {1}));
        assertTrue(refused.getMessage().contains("bytes are free"), refused.getMessage());
        assertThrows(IOException.class, () -> index.remove(1));
      }
      assertArrayEquals(bytes, index.entry(1, 0));
      index.close();
      try (LevelDbIndex again = LevelDbIndex.open(directory, 0)) {
        assertThrows(IOException.class, () -> again.put(2, List.of(), new byte[1]));
        assertThrows(IOException.class, () -> again.entry(1, 0));
      }
      Files.delete(mount.resolve("filler"));
      try (LevelDbIndex again = LevelDbIndex.open(directory, 0)) {
        assertNull(again.entry(3, 0));
        again.put(2, List.of(), new byte[1]);
      }
    }
  }
}
