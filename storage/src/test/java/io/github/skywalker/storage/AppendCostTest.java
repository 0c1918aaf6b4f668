package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.clean;
import static io.github.skywalker.storage.JournalFixture.state;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.util.Progress;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The work of the log writer for an append does not depend on the number of groups. */
@Tag("real-time")
final class AppendCostTest {
  private static final int GROUPS = 2000;

  private final JournalFixture fixture = new JournalFixture(1);

  private static List<LogRecord> values(int firstGroup, int count, long instance) {
    return IntStream.range(firstGroup, firstGroup + count)
        .mapToObj(group -> value(group, instance, "x".repeat(100)))
        .toList();
  }

  @Test
  void aWriteAndThePauseAfterItVisitOnlyTheGroupOfTheWrite() throws IOException {
    fixture.segmentBytes = 1 << 20;
    try (Journal journal = fixture.open()) {
      for (int instance = 1; instance <= 7; instance++) { // Two sealed segments, and an open one.
        journal.append(values(0, GROUPS, instance));
      }
      journal.sync();
      fixture.upkeep(journal);
      long before = journal.indexVisits();
      assertTrue(before >= 3 * GROUPS, before + " visits");

      int writes = 50;
      for (int group = 0; group < writes; group++) {
        write(journal, value(group, 8, "v"), state(group, "s"), clean(group, 1));
        write(journal, value(GROUPS + group, 1, "of a new group"));
        fixture.upkeep(journal);
      }

      long visits = journal.indexVisits() - before;
      assertTrue(visits <= 5L * writes, visits + " visits");
    }
  }

  @Test
  void aRecordAllocatesLittle(@TempDir Path directory) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    JournalOptions options = new JournalOptions(8 << 20, 0, false);
    try (Journal journal =
        Journal.open(
            new FileDisk(),
            directory,
            JournalFixture.DATA_ID,
            options,
            fixture.background,
            new MemoryIndex(),
            Progress.silent())) {
      journal.append(values(0, GROUPS, 1));
      int rounds = 8;
      long allocated = 0;
      for (int instance = 2; instance < 2 + rounds; instance++) {
        for (int first = 0; first < GROUPS; first += 100) {
          List<LogRecord> batch = values(first, 100, instance);
          long before = threads.getCurrentThreadAllocatedBytes();
          journal.append(batch);
          journal.sync();
          var _ = journal.upkeep(false);
          allocated += threads.getCurrentThreadAllocatedBytes() - before;
        }
      }
      long each = allocated / rounds / GROUPS;
      assertTrue(each <= 160, each + " bytes for each record");
    }
  }

  @Test
  void aUnionOfGroupsIsSorted() {
    assertArrayEquals(
        new int[] {1, 2, 3, 4, 5, 8, 9},
        GroupSet.union(new int[] {2, 5, 8}, new int[] {1, 3, 4, 9}));
  }
}
