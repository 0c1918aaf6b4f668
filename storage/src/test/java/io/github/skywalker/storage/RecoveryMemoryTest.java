package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a process can read a log whose segments are larger than its heap. */
@Tag("real-time")
class RecoveryMemoryTest {

  private static final int HEAP_MEBIBYTES = 16;
  private static final int SEGMENT_BYTES = 20 << 20;
  private static final String LARGE = "x".repeat(1_000_000);

  /** The number of large values that fill a segment. */
  private static final int PER_SEGMENT = 20;

  private static final int SMALL_BATCHES = 40_000;

  private enum Scenario {
    ONE_BATCH,
    LOST_INDEX,
    DAMAGE
  }

  @TempDir private Path directory;
  private final JournalFixture fixture = new JournalFixture(1);

  /** The start also writes this batch again, because it may be unsynced. */
  @Test
  void aLogOpensWhoseNewestBatchIsLargerThanTheHeap() throws Exception {
    write(
        create(),
        IntStream.rangeClosed(1, PER_SEGMENT)
            .mapToObj(instance -> value(0, instance, LARGE))
            .toArray(LogRecord[]::new));

    runWithASmallHeap(Scenario.ONE_BATCH);
  }

  @Test
  @Tag("extended")
  void positionsThatTheIndexHasLostAreRebuilt() throws Exception {
    try (Journal journal = create()) {
      for (int instance = 1; instance <= 4 * PER_SEGMENT; instance++) {
        write(journal, value(0, instance, LARGE));
      }
    }

    runWithASmallHeap(Scenario.LOST_INDEX);
  }

  /** Each small batch stores the groups of many earlier ones. */
  @Test
  @Tag("extended")
  void aDamagedLogOfManyBatchesIsRead() throws Exception {
    try (Journal journal = create()) {
      write(journal, value(1, 1, "lost"));
      for (int instance = 1; instance <= SMALL_BATCHES; instance++) {
        write(journal, value(0, instance, "v"));
      }
    }
    Path first = fixture.segments().get(0);
    fixture.flip(first, fixture.batches(first).get(1).offset());

    runWithASmallHeap(Scenario.DAMAGE);
  }

  private Journal create() throws IOException {
    fixture.segmentBytes = SEGMENT_BYTES;
    return fixture.open();
  }

  /** Copies the log from the simulated disk to real files, and opens it in another process. */
  private void runWithASmallHeap(Scenario scenario) throws Exception {
    Path log = Files.createDirectory(directory.resolve("log"));
    for (String name : fixture.disk.list(JournalFixture.DIRECTORY)) {
      Files.write(log.resolve(name), fixture.content(JournalFixture.DIRECTORY.resolve(name)));
    }
    Path output = directory.resolve("output");
    Jvm.of(RecoveryMemoryTest.class, scenario.name(), log)
        .options("-Xmx" + HEAP_MEBIBYTES + "m", "-XX:+UseSerialGC")
        .run(output);
  }

  public static void main(String[] arguments) throws IOException {
    MemoryIndex index = new MemoryIndex();
    try (Journal journal =
        Journal.open(
            new FileDisk(),
            Path.of(arguments[1]),
            JournalFixture.DATA_ID,
            new JournalOptions(SEGMENT_BYTES, 0, true),
            new StepLoop(),
            index,
            Progress.silent())) {
      switch (Scenario.valueOf(arguments[0])) {
        case ONE_BATCH -> assertLargeValues(journal, PER_SEGMENT);
        case LOST_INDEX -> {
          for (long segment : List.copyOf(index.segments())) {
            index.remove(segment);
          }
          assertLargeValues(journal, 4 * PER_SEGMENT);
        }
        case DAMAGE -> {
          assertEquals(Set.of(1), journal.damage().keySet());
          assertEquals(SMALL_BATCHES, countRemainingRecords(journal));
        }
      }
    }
  }

  private static void assertLargeValues(Journal journal, int count) throws IOException {
    for (int instance = 1; instance <= count; instance++) {
      assertTrue(JournalFixture.text(journal.read(0, instance)).endsWith(LARGE));
    }
  }

  private static int countRemainingRecords(Journal journal) throws IOException {
    int[] count = {0};
    journal.readDamagedGroup(
        0,
        new LogStore.DamagedGroupVisitor() {
          @Override
          public void record(LogRecord record) {
            count[0]++;
          }

          @Override
          public void lost(long lastBatch) {
            throw new AssertionError("Group 0 had no record in batch " + lastBatch);
          }
        });
    return count[0];
  }
}
