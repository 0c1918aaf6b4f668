package io.github.skywalker.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.storage.index.LevelDbIndex;
import io.github.skywalker.storage.index.SegmentIndex.Entry;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a full disk neither ends nor blocks a process with an index. Each scenario runs in its
 * own process, because a write to a mapped file on a full disk can end it with SIGBUS.
 */
@Tag("extended")
@Tag("real-time")
class IndexOnFullDiskTest {

  private static final int MEBIBYTE = 1 << 20;
  private static final byte[] BYTES = new byte[1000];

  @TempDir private Path directory;

  /**
   * The second option maps the files, as in a program that has used LevelDB before it starts a
   * node.
   */
  @ParameterizedTest
  @CsvSource({
    "reads, -Dno.option",
    "writes, -Dno.option",
    "reads, -Dleveldb.mmap=true",
    "writes, -Dleveldb.mmap=true"
  })
  void theProcessContinues(String scenario, String option) throws Exception {
    Path mount = Files.createDirectory(directory.resolve("small"));
    Path output = directory.resolve("output");
    SmallMount small = SmallMount.at(mount, 64);
    try (small) {
      Jvm.of(IndexOnFullDiskTest.class, scenario, mount)
          .options("-Xmx128m", "-XX:+UseSerialGC", "-XX:-CreateCoredumpOnCrash", option)
          .run(output);
    }
  }

  public static void main(String[] arguments) throws IOException {
    Path mount = Path.of(arguments[1]);
    if (arguments[0].equals("reads")) {
      readOnAFullDisk(mount);
    } else {
      // The disk is full at a write of LevelDB's log, of a new table, or of a compaction.
      for (int mebibytesLeft : new int[] {0, 5, 12}) {
        fillTheDiskDuringAWrite(mount, mebibytesLeft);
      }
    }
  }

  /** Reads that must search several tables make LevelDB merge these tables. */
  private static void readOnAFullDisk(Path mount) throws IOException {
    for (int life = 0; life < 3; life++) { // Each start turns the earlier writes into a table.
      try (LevelDbIndex index = open(mount)) {
        index.put(1, entries(500), BYTES);
      }
    }
    try (LevelDbIndex index = open(mount)) {
      SmallMount.fill(mount, 0);
      for (int i = 0; i < 5000; i++) {
        assertNull(index.entry(2, 0));
        assertArrayEquals(BYTES, index.entry(1, i % 500));
      }
    }
  }

  /** Another program takes the free space after the index has checked it. */
  private static void fillTheDiskDuringAWrite(Path mount, int mebibytesLeft) throws IOException {
    List<Entry> entries =
        new AbstractList<>() {
          @Override
          public Entry get(int at) {
            try {
              if (at == 1) {
                SmallMount.fill(mount, (long) mebibytesLeft * MEBIBYTE);
              }
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
            return new Entry(at * 7919 % size(), BYTES); // The tables overlap.
          }

          @Override
          public int size() {
            return 30_000;
          }
        };
    try (LevelDbIndex index = open(mount)) {
      assertThrows(IOException.class, () -> index.put(1, entries, BYTES));
    }
    Files.delete(mount.resolve("filler"));
    try (LevelDbIndex index = open(mount)) {
      index.put(2, entries(10), BYTES);
      assertArrayEquals(BYTES, index.entry(2, 9));
    }
  }

  private static List<Entry> entries(int count) {
    return IntStream.range(0, count).mapToObj(group -> new Entry(group, BYTES)).toList();
  }

  private static LevelDbIndex open(Path mount) throws IOException {
    return LevelDbIndex.open(mount.resolve("index"), 0);
  }
}
