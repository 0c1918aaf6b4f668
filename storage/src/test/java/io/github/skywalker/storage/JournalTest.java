package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.clean;
import static io.github.skywalker.storage.JournalFixture.drop;
import static io.github.skywalker.storage.JournalFixture.state;
import static io.github.skywalker.storage.JournalFixture.text;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.DiskCorruption;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Progress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the journal on a simulated disk. */
@Tag("real-time")
class JournalTest {

  private final JournalFixture fixture = new JournalFixture(1);

  @Test
  void syncedRecordsSurviveAPowerFailure() throws IOException {
    Journal journal = fixture.open();
    write(journal, state(3, "s1"), value(3, 1, "a"), value(3, 2, "b"), value(5, 9, "c"));
    write(journal, state(3, "s2"), value(3, 2, "B"));
    journal = fixture.crashAndOpen();
    assertEquals("s2", text(journal.state(3)));
    assertEquals("\7a", text(journal.read(3, 1)));
    assertEquals("\7B", text(journal.read(3, 2)));
    assertEquals("\7c", text(journal.read(5, 9)));
    assertEquals(2, journal.last(3));
    assertNull(journal.state(5));
    assertNull(journal.read(3, 3));
    assertNull(journal.read(4, 1));
    assertEquals(List.of(3, 5), List.copyOf(journal.groups()));
  }

  @Test
  void recordsCanBeReadBeforeTheSync() throws IOException {
    Journal journal = fixture.open();
    journal.append(List.of(value(0, 1, "a")));
    assertEquals("\7a", text(journal.read(0, 1)));
  }

  @Test
  void anIncompleteLastBatchIsIgnoredAndTheLogContinues() throws IOException {
    Journal journal = fixture.open();
    write(journal, value(0, 1, "first"), value(1, 1, "first"));
    Path file = fixture.segments().get(0);
    byte[] before = fixture.content(file);
    fixture.background.runAll();
    Path mark = JournalFixture.DIRECTORY.resolve("mark");
    byte[] markBefore = fixture.content(mark);
    write(journal, value(0, 2, "x".repeat(50)), value(2, 7, "y"));
    byte[] after = fixture.content(file);
    List<BatchFormat.Header> batches = fixture.batches(file);
    BatchFormat.Header last = batches.get(batches.size() - 1);
    int checked = 0;
    for (int length = 0; length < last.recordsEnd() - last.offset(); length++) {
      byte[] torn = before.clone();
      System.arraycopy(after, last.offset(), torn, last.offset(), length);
      if (Arrays.equals(torn, after)) {
        continue; // The missing bytes are zero anyway.
      }
      fixture.disk.kill();
      fixture.background.drop();
      fixture.disk.damage(file, bytes -> torn);
      fixture.disk.damage(mark, bytes -> markBefore.clone());
      Journal opened = fixture.open();
      assertEquals(Map.of(), opened.damage(), "torn after " + length);
      assertEquals("\7first", text(opened.read(0, 1)));
      assertNull(opened.read(0, 2), "torn after " + length);
      assertEquals(0, opened.last(2));
      write(opened, value(0, 2, "again"));
      opened = fixture.crashAndOpen();
      assertEquals("\7again", text(opened.read(0, 2)));
      checked++;
    }
    assertTrue(checked > 150, "lengths checked: " + checked);
  }

  @Test
  void aLogWithoutRecordsCanBeOpenedAgain() throws IOException {
    fixture.open().close();
    fixture.mustExist = true;
    Journal journal = fixture.open();
    assertTrue(journal.groups().isEmpty());
    journal.close();
    assertThrows(IOException.class, () -> journal.append(List.of(value(0, 1, "a"))));
  }

  @Test
  void openingReadsASealedSegmentOnceAlthoughItsBatchesExceedTheMemory() throws IOException {
    int chunks = 4 * SegmentContent.CHUNKS_IN_MEMORY;
    fixture.segmentBytes = chunks * SegmentContent.CHUNK_BYTES;
    Journal journal = fixture.open();
    String text = "x".repeat(fixture.segmentBytes / 5);
    for (int i = 1; i <= 6; i += 2) {
      write(journal, value(0, i, text), value(0, i + 1, text));
    }
    journal.close();
    Path sealed = fixture.segments().get(0);
    List<Path> reads = new ArrayList<>();
    fixture.disk.setFaults((operation, file) -> {
      if (operation == CrashDisk.Operation.READ && file.equals(sealed)) {
        reads.add(file);
      }
      return null;
    });

    journal = fixture.open();

    assertEquals(1 + chunks, reads.size(), "a look at its beginning, and each chunk");
    assertEquals("\7" + text, text(journal.read(0, 4)));
  }

  @Test
  void openingReadsEachFileOnce() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 1_000; i++) {
      write(journal, value(0, i, "x".repeat(100)), clean(0, Math.max(0, i - 500)));
      if (i % 10 == 0) {
        fixture.upkeep(journal);
      }
    }
    journal.append(List.of(value(0, 1_001, "not synced")));
    fixture.disk.kill();
    fixture.background.drop();
    Map<Path, Integer> reads = new TreeMap<>();
    fixture.disk.setFaults((operation, file) -> {
      if (operation == CrashDisk.Operation.READ && file.toString().endsWith(".segment")) {
        reads.merge(file, 1, Integer::sum);
      }
      return null;
    });
    journal = fixture.open();
    assertEquals(1_001, journal.last(0));
    assertTrue(reads.size() > 10, reads.toString());
    int most = reads.values().stream().max(Integer::compare).orElseThrow();
    assertEquals(3, most, "a look at its beginning, all of it, and of one file the last batch");
    assertEquals(1, reads.values().stream().filter(count -> count == 3).count());
    journal.close();
    reads.clear();
    fixture.open();
    most = reads.values().stream().max(Integer::compare).orElseThrow();
    assertEquals(2, most, "the mark shows the last batch to be synced");
  }

  @Test
  void recordsOfAnyLengthAreReadAsTheyWereWritten() throws IOException {
    fixture.segmentBytes = 1 << 20;
    Journal journal = fixture.open();
    Random random = new Random(5);
    List<LogRecord> batch = new ArrayList<>();
    for (int piece :
        new int[] {0, 1, 1000, 100 << 10, 127 << 10, 128 << 10, 129 << 10, 300 << 10}) {
      for (int off = -30; off <= 30; off += 6) {
        byte[] head = new byte[random.nextInt(50)];
        byte[] body = new byte[Math.max(0, piece + off)];
        random.nextBytes(head);
        random.nextBytes(body);
        batch.add(new LogRecord(3, LogRecord.Kind.VALUE, batch.size() + 1L, head, body));
      }
    }
    for (int round = 0; round < 2; round++) {
      for (LogRecord record : batch) {
        write(journal, record);
      }
      write(journal, batch.toArray(new LogRecord[0]));
      journal = fixture.crashAndOpen();
      for (LogRecord record : batch) {
        LogRecord read = journal.read(3, record.instance());
        assertArrayEquals(record.head(), read.head());
        assertArrayEquals(record.body(), read.body());
      }
    }
  }

  @Test
  void aMissingLogIsRefusedIfItMustExist() {
    fixture.mustExist = true;
    DamagedException e = assertThrows(DamagedException.class, fixture::open);
    assertTrue(e.getMessage().contains(JournalFixture.DIRECTORY.toString()), e.getMessage());
  }

  @Test
  void cleanedAndDroppedValuesStayDeletedAfterAPowerFailure() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 10; i++) {
      write(journal, value(0, i, "v" + i), value(1, i, "w" + i));
    }
    write(journal, state(1, "kept"), clean(0, 4), drop(1), value(1, 2, "new"));
    for (int round = 0; round < 2; round++) {
      assertNull(journal.read(0, 4));
      assertEquals("\7v5", text(journal.read(0, 5)));
      assertEquals(4, journal.cleanedUpTo(0));
      assertEquals(10, journal.last(0));
      assertNull(journal.read(1, 9));
      assertEquals("\7new", text(journal.read(1, 2)));
      assertEquals(2, journal.last(1));
      assertEquals("kept", text(journal.state(1)));
      journal = fixture.crashAndOpen();
    }
  }

  @Test
  void cleanedSegmentsAreReusedAndTheLogStaysSmall() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 2_000; i++) {
      write(journal, value(0, i, "x".repeat(100)), clean(0, Math.max(0, i - 20)));
      if (i % 10 == 0) {
        fixture.upkeep(journal);
      }
    }
    assertTrue(fixture.segments().size() <= 6, fixture.segments().toString());
    journal = fixture.crashAndOpen();
    assertEquals(1_980, journal.cleanedUpTo(0));
    assertEquals(2_000, journal.last(0));
    assertNull(journal.read(0, 1_980));
    assertEquals("\7" + "x".repeat(100), text(journal.read(0, 1_981)));
  }

  @Test
  void cleaningFreesDiskSpaceExceptForSomeFreeFiles() throws IOException {
    cleaningGivesBackAllBut(SegmentFiles.MAX_FREE, Long.MAX_VALUE);
  }

  @Test
  void onASmallDiskFewerFreeFilesAreKept() throws IOException {
    cleaningGivesBackAllBut(16, 8 * 16 * 4096);
  }

  private void cleaningGivesBackAllBut(int files, long diskBytes) throws IOException {
    for (boolean restarted : new boolean[] {false, true}) {
      JournalFixture each = new JournalFixture(4);
      each.disk.setCapacity(diskBytes);
      Journal journal = each.open();
      for (int i = 1; i <= 1_000; i++) {
        write(journal, value(0, i, "x".repeat(100)), value(1, i, "y".repeat(100)));
      }
      each.upkeep(journal);
      assertTrue(each.segments().size() > 60, each.segments().toString());
      write(journal, clean(0, 1_000), clean(1, 990));
      if (restarted) {
        journal = each.crashAndOpen();
      }
      each.upkeep(journal);
      assertTrue(each.segments().size() <= files + 2, each.segments().toString());
      for (int round = 0; round < 2; round++) {
        assertEquals(1_000, journal.cleanedUpTo(0));
        assertEquals(0, journal.last(0));
        assertNull(journal.read(0, 1_000));
        assertEquals(990, journal.cleanedUpTo(1));
        assertNull(journal.read(1, 990));
        for (int i = 991; i <= 1_000; i++) {
          assertEquals("\7" + "y".repeat(100), text(journal.read(1, i)));
        }
        journal = each.crashAndOpen();
      }
    }
  }

  @Test
  void recordsOfAnIdleGroupAreCopiedSoThatOldSegmentsCanBeFreed() throws IOException {
    Journal journal = fixture.open();
    write(journal, state(7, "idle"), value(7, 1, "gone"), value(7, 2, "mine"), clean(7, 1));
    for (int i = 1; i <= 1_000; i++) {
      write(journal, value(0, i, "x".repeat(100)), clean(0, Math.max(0, i - 20)));
      if (i % 10 == 0) {
        fixture.upkeep(journal);
      }
    }
    assertTrue(fixture.segments().size() <= 6, fixture.segments().toString());
    for (int round = 0; round < 2; round++) {
      assertEquals("idle", text(journal.state(7)));
      assertEquals("\7mine", text(journal.read(7, 2)));
      assertNull(journal.read(7, 1));
      assertEquals(1, journal.cleanedUpTo(7));
      journal = fixture.crashAndOpen();
    }
  }

  @Test
  void aForgottenStateEndsWithItsSegment() throws IOException {
    Journal journal = fixture.open();
    write(journal, state(7, "alive"), value(7, 1, "gone"), state(8, "idle"), value(8, 1, "mine"));
    write(journal, state(7, "removed"), drop(7));
    journal.forget(7);
    journal.forget(8); // Has no effect, since the group has a value.
    assertNull(journal.state(7));

    journal = fixture.crashAndOpen();
    assertEquals("removed", text(journal.state(7)));
    journal.forget(7);
    journal.forget(8);
    for (int i = 1; i <= 1_000; i++) {
      write(journal, value(0, i, "x".repeat(100)), clean(0, Math.max(0, i - 20)));
      fixture.upkeep(journal);
    }

    journal = fixture.crashAndOpen();
    assertEquals(Set.of(0, 8), journal.groups());
    assertEquals("idle", text(journal.state(8)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aRecordOfAForgottenGroupBringsNoValueBack(int laterValues) throws IOException {
    Journal journal = fixture.open();
    write(journal, state(7, "alive"), value(7, 1, "gone"));
    for (int i = 1; i <= 100; i++) {
      write(journal, value(0, i, "x".repeat(100)));
    }
    write(journal, state(7, "removed"), drop(7));
    journal.forget(7);
    for (int i = 1; i <= laterValues; i++) {
      write(journal, value(1, i, "x".repeat(100)));
    }

    write(journal, state(7, "copied"));
    for (int i = 1; i <= 100; i++) {
      write(journal, value(2, i, "x".repeat(100)));
    }

    assertEquals("copied", text(journal.state(7)));
    assertNull(journal.read(7, 1));
  }

  @Test
  void aGroupWithoutValuesInAnOldSegmentIsCopiedWithoutReadingAllOfIt() throws IOException {
    Journal journal = fixture.open();
    write(journal, state(7, "idle"));
    for (int i = 1; i <= 100; i++) {
      write(journal, value(0, i, "x".repeat(100)));
      fixture.background.runAll();
    }
    write(journal, clean(0, 100));
    List<Integer> lengths = new ArrayList<>();
    fixture.disk.setCorruption(
        new DiskCorruption() {
          @Override
          public @Nullable Misread read(FileRange meant) {
            lengths.add(meant.length());
            return null;
          }
        });
    fixture.upkeep(journal);
    assertEquals(List.of(BatchFormat.RECORD_HEADER_BYTES + "idle".length()), lengths);
    assertEquals("idle", text(journal.state(7)));
  }

  @Test
  void underLoadOldSegmentsAreFreedWithoutWaitingForAPause() throws IOException {
    fixture.segmentBytes = 256 << 10;
    Journal journal = fixture.open();
    write(journal, state(7, "idle"));
    for (int i = 1; i <= 6_000; i++) {
      write(journal, value(0, i, "x".repeat(1000)), clean(0, Math.max(0, i - 20)));
      List<LogRecord> records = journal.upkeep(false);
      if (records != null) {
        journal.append(records);
        journal.sync();
      }
      if (i % 50 == 0) {
        fixture.background.runAll();
      }
    }
    assertTrue(fixture.segments().size() <= 10, fixture.segments().toString());
    assertEquals("idle", text(journal.state(7)));
  }

  @Test
  void garbageAfterAFullSegmentIsLimited() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 30; i++) {
      write(journal, value(7, i, "k".repeat(100)));
    }
    for (int i = 1; i <= 1_500; i++) {
      write(journal, value(0, i, "x".repeat(100)), clean(0, i));
      if (i % 10 == 0) {
        fixture.upkeep(journal);
      }
    }
    assertTrue(fixture.segments().size() <= 14, fixture.segments().toString());
    journal = fixture.crashAndOpen();
    for (int i = 1; i <= 30; i++) {
      assertEquals("\7" + "k".repeat(100), text(journal.read(7, i)));
    }
  }

  @Test
  void olderInstancesAreFoundThroughTheIndexAndWithoutIt() throws IOException {
    for (boolean lost : new boolean[] {false, true}) {
      JournalFixture each = new JournalFixture(2);
      CountingIndex index = new CountingIndex();
      each.index = index;
      Journal journal = each.open();
      for (int i = 1; i <= 300; i++) {
        write(journal, value(i % 3, i, "v" + i));
        each.background.runAll();
      }
      assertTrue(each.segments().size() > 6);
      if (lost) {
        index.lose();
      }
      for (int i = 1; i <= 300; i++) {
        assertEquals("\7v" + i, text(journal.read(i % 3, i)));
      }
      assertTrue(index.reads > 0);
    }
  }

  @Test
  void aLostIndexIsRebuiltAndAnIntactOneIsKept() throws IOException {
    CountingIndex index = new CountingIndex();
    fixture.index = index;
    Journal journal = fixture.open();
    for (int i = 1; i <= 300; i++) {
      write(journal, value(0, i, "v" + i));
    }
    fixture.background.runAll();
    journal.close();
    int before = index.puts;
    fixture.open().close();
    assertEquals(before, index.puts);
    index.lose();
    journal = fixture.open();
    assertTrue(index.puts > before);
    assertEquals("\7v1", text(journal.read(0, 1)));
  }

  @Test
  void rebuildingTheIndexReportsProgressEveryTwoSeconds() throws IOException {
    CountingIndex index = new CountingIndex();
    fixture.index = index;
    Journal journal = fixture.open();
    for (int i = 1; i <= 1_000; i++) {
      write(journal, value(0, i, "x".repeat(100)));
    }
    fixture.background.runAll();
    journal.close();
    index.lose();
    int before = index.puts;
    int files = fixture.segments().size();
    assertTrue(files > 30, files + " files");

    AtomicLong millis = new AtomicLong();
    fixture.disk.setFaults( // Each read of a file takes a quarter of a second.
        (operation, file) -> {
          if (operation == CrashDisk.Operation.READ && file.toString().endsWith(".segment")) {
            millis.addAndGet(250);
          }
          return null;
        });
    List<String> said = new ArrayList<>();
    fixture.progress =
        new Progress(
            () -> millis.get() * 1_000_000,
            (done, total) -> {
              assertEquals((long) files * fixture.segmentBytes, total);
              said.add(millis.get() + " ms: " + done / fixture.segmentBytes);
            });
    fixture.open();

    assertTrue(index.puts > before + 30);
    // First the beginning of each file is read, and then all of it.
    List<String> expected = new ArrayList<>();
    expected.add(files * 250 + " ms: 0");
    for (int done = 8; done < files; done += 8) {
      expected.add((files + done) * 250 + " ms: " + done);
    }
    assertEquals(expected, said);
  }

  @Test
  void aDamagedEntryOfTheIndexIsIgnored() throws IOException {
    CountingIndex index = new CountingIndex();
    index.corrupting = true;
    fixture.index = index;
    Journal journal = fixture.open();
    for (int i = 1; i <= 300; i++) {
      write(journal, value(0, i, "v" + i));
      fixture.background.runAll();
    }
    for (int i = 1; i <= 300; i++) {
      assertEquals("\7v" + i, text(journal.read(0, i)));
    }
    assertTrue(index.reads > 0);
  }

  @Test
  void anErrorOfTheIndexIsNoErrorOfTheLog() throws IOException {
    CountingIndex index = new CountingIndex();
    index.failing = true;
    fixture.index = index;
    Journal journal = fixture.open();
    for (int i = 1; i <= 300; i++) {
      write(journal, value(0, i, "v" + i), clean(0, i - 100 < 0 ? 0 : i - 100));
      fixture.background.runAll();
    }
    fixture.upkeep(journal);
    assertEquals("\7v201", text(journal.read(0, 201)));
    journal = fixture.crashAndOpen();
    assertEquals("\7v201", text(journal.read(0, 201)));
  }

  @Test
  void filesAreCreatedInTheBackgroundAgainAfterAnException() throws IOException {
    Journal journal = fixture.open();
    write(journal, value(0, 1, "x".repeat(2500))); // More than half of a segment.
    fixture.disk.setFaults((operation, file) -> {
      throw new IllegalStateException("bad disk");
    });
    assertThrows(IllegalStateException.class, fixture.background::runAll);
    fixture.disk.setFaults((operation, file) -> null);
    write(journal, value(0, 2, "x".repeat(2500)));
    int files = fixture.segments().size();
    fixture.background.runAll();
    assertEquals(files + 1, fixture.segments().size());
  }

  @Test
  void aBatchLargerThanASegmentGetsAFileOfItsOwn() throws IOException {
    Journal journal = fixture.open();
    write(journal, value(0, 1, "a"));
    write(journal, value(0, 2, "b".repeat(20_000)));
    write(journal, value(0, 3, "c"));
    journal = fixture.crashAndOpen();
    assertEquals("\7a", text(journal.read(0, 1)));
    assertEquals("\7" + "b".repeat(20_000), text(journal.read(0, 2)));
    assertEquals("\7c", text(journal.read(0, 3)));
  }

  @Test
  void theLogKeepsTheReserveAndContinuesWhenThereIsSpace() throws IOException {
    fixture.disk.setCapacity(40_000);
    fixture.reserveBytes = 10_000;
    Journal journal = fixture.open();
    List<Integer> synced = new ArrayList<>();
    IOException refused =
        assertThrows(
            IOException.class,
            () -> {
              for (int i = 1; i <= 1_000; i++) {
                write(journal, value(0, i, "x".repeat(100)));
                synced.add(i);
              }
            });
    assertTrue(refused.getMessage().contains("reserve of 10000 bytes"), refused.getMessage());
    assertTrue(fixture.disk.usableBytes(JournalFixture.DIRECTORY) >= 10_000);
    assertThrows(
        NoSpaceException.class, () -> write(journal, value(0, synced.size() + 1L, "refused")));
    fixture.disk.setCapacity(80_000);
    write(journal, value(0, synced.size() + 1L, "y"));
    Journal again = fixture.crashAndOpen();
    assertEquals(synced.size() + 1L, again.last(0));
    assertEquals("\7y", text(again.read(0, synced.size() + 1L)));
  }

  /** Rule C16. The log has space for all these values in its own files. */
  @Test
  void aLogTakesOnlyValuesThatTheFilesOfMachinesHaveSpaceFor() throws IOException {
    fixture.segmentBytes = 1 << 20;
    fixture.disk.setCapacity(4 << 20);
    Journal journal = fixture.open();
    String large = "x".repeat(100_000);
    write(journal, value(0, 1, large));
    long kept = journal.spareBytes() + fixture.reserveBytes / 2 - 250_000;
    journal.limitSpace(fixture.reserveBytes + kept, kept);
    journal.measure();

    write(journal, value(0, 2, large));
    write(journal, value(0, 3, large));
    assertThrows(NoSpaceException.class, () -> write(journal, value(0, 4, large)));
    write(journal, clean(0, 1));

    journal.limitSpace(fixture.reserveBytes + kept, kept);
    write(journal, value(0, 4, large));
    assertEquals(4, fixture.crashAndOpen().last(0));
  }

  /** A segment file gets its blocks when it is written. */
  @Test
  void aLogPausesIfOtherDataHasUsedTheSpaceOfItsSegment() throws IOException {
    fixture.segmentBytes = 1 << 20;
    fixture.disk.setCapacity(4 << 20);
    fixture.reserveBytes = 1 << 20;
    Journal journal = fixture.open();
    String large = "x".repeat(100_000);
    write(journal, value(0, 1, large));
    Path other = fillDisk();

    assertThrows(
        NoSpaceException.class,
        () -> {
          for (int i = 2; i <= 5; i++) {
            write(journal, value(0, journal.last(0) + 1, large));
          }
        });

    fixture.disk.delete(other);
    long last = journal.last(0) + 1;
    write(journal, value(0, last, large));
    assertEquals(last, fixture.crashAndOpen().last(0));
  }

  /** After a start, the log does not know which blocks its last segment file has. */
  @Test
  void aLogThatWasOpenedAgainPausesToo() throws IOException {
    fixture.segmentBytes = 1 << 20;
    fixture.disk.setCapacity(4 << 20);
    fixture.reserveBytes = 1 << 20;
    write(fixture.open(), value(0, 1, "x".repeat(200_000)));
    Journal journal = fixture.crashAndOpen();
    write(journal, value(0, 2, "a"));
    fillDisk();

    assertThrows(
        NoSpaceException.class,
        () -> {
          for (int i = 3; i <= 9; i++) {
            write(journal, value(0, i, "x".repeat(10_000)));
          }
        });
  }

  /**
   * A new file has a block at its end. If the disk has just enough space for a large batch, the log
   * creates the file, and then refuses the batch with another message.
   */
  @Test
  void aLargeBatchIsWrittenOrRefusedWithAnyAmountOfFreeSpace() throws IOException {
    String large = "x".repeat(40_000);
    Set<String> outcomes = new HashSet<>();
    for (int pages = 5; pages <= 20; pages++) {
      JournalFixture small = new JournalFixture(1);
      small.disk.setCapacity((long) pages * Disk.PAGE_BYTES);
      Journal journal = small.open();
      try {
        write(journal, value(0, 1, large));
        outcomes.add("written");
      } catch (NoSpaceException full) {
        outcomes.add(full.getMessage().replaceFirst(".* bytes for ([a-z ]+),.*", "$1"));
        small.disk.setCapacity(1 << 20);
        write(journal, value(0, 1, large));
      }
      assertEquals("\7" + large, text(small.crashAndOpen().read(0, 1)));
    }
    assertEquals(Set.of("its next segment", "the rest of its segment", "written"), outcomes);
  }

  /** Uses the whole space of the disk for another file. */
  private Path fillDisk() throws IOException {
    Path other = Path.of("/other").toAbsolutePath();
    long left = fixture.disk.usableBytes(JournalFixture.DIRECTORY);
    try (Disk.DiskFile file = fixture.disk.open(other)) {
      file.write(ByteBuffer.allocate((int) left), 0);
    }
    return other;
  }

  /** Deleting values needs a record, which may use a part of the reserve. */
  @Test
  void aLogWithoutSpaceContinuesWhenItIsCleaned() throws IOException {
    fixture.disk.setCapacity(60_000);
    fixture.reserveBytes = 20_000;
    Journal journal = fixture.open();
    long last = 0;
    try {
      while (true) {
        write(journal, value(0, last + 1, "x".repeat(1_000)));
        last++;
      }
    } catch (NoSpaceException full) {
      assertEquals(Set.of(0), journal.groupsToClean());
    }
    write(journal, clean(0, last));
    fixture.upkeep(journal);
    fixture.background.runAll();
    assertEquals(Set.of(), journal.groupsToClean());
    for (int i = 1; i <= 10; i++) {
      write(journal, value(0, last + i, "x".repeat(1_000)));
    }
    assertTrue(fixture.disk.usableBytes(JournalFixture.DIRECTORY) >= 10_000);
  }

  @Test
  void valuesDoNotGetTheSpaceThatCleaningHasTakenFromTheReserve() throws IOException {
    Journal journal = openWithASegmentFromTheReserve();

    assertThrows(NoSpaceException.class, () -> write(journal, value(2, 1, "small")));

    fixture.disk.setCapacity(2 << 20);
    write(journal, value(2, 1, "small"));
    assertEquals("\7small", text(fixture.crashAndOpen().read(2, 1)));
  }

  @Test
  void aCleanedLogKeepsThreeFilesBesideAShortSegment() throws IOException {
    Journal journal = openWithASegmentFromTheReserve();

    write(journal, clean(0, 1_000_000));
    fixture.upkeep(journal);
    journal.releaseUnusedFiles();
    fixture.background.runAll();

    assertEquals(4, fixture.segments().size(), fixture.segments()::toString);
  }

  /** Fills the disk with values of group 0, and cleans group 1 until that needs a segment. */
  private Journal openWithASegmentFromTheReserve() throws IOException {
    fixture.segmentBytes = 64 << 10;
    fixture.reserveBytes = 256 << 10;
    fixture.disk.setCapacity(1 << 20);
    Journal journal = fixture.open();
    assertThrows(
        NoSpaceException.class,
        () -> {
          for (int instance = 1; ; instance++) {
            write(journal, value(0, instance, "x".repeat(1_000)));
          }
        });
    int files = fixture.segments().size();
    for (int instance = 1; fixture.segments().size() == files; instance++) {
      write(journal, clean(1, instance));
    }
    return journal;
  }

  /** The last free space suffices for the records, but not for zeros behind them. */
  @Test
  void cleaningUsesTheLastFreeSpaceWithoutWritingZeros() throws IOException {
    fixture.segmentBytes = 1 << 20;
    fixture.disk.setCapacity(4 << 20);
    Journal journal = fixture.open();
    write(journal, value(0, 1, "x".repeat(120 << 10)));
    long used = (4 << 20) - fixture.disk.usableBytes(JournalFixture.DIRECTORY);
    fixture.disk.setCapacity(used + 24 * Disk.PAGE_BYTES);
    for (int instance = 1; instance <= 200; instance++) { // More than the rest of the first zeros.
      write(journal, clean(0, instance));
    }
    assertEquals(200, fixture.crashAndOpen().cleanedUpTo(0));
  }

  @Test
  void aDiskThatOtherProgramsFillIsNoticedBeforeTheNextSegment() throws IOException {
    fixture.segmentBytes = 1 << 16;
    fixture.reserveBytes = 1 << 20;
    Journal journal = fixture.open();
    write(journal, value(0, 1, "x"));
    assertFalse(journal.isDiskNearlyFull());
    int segments = fixture.segments().size();

    fixture.disk.setReportedSpace(fixture.reserveBytes - 1);
    assertTrue(journal.measure().isNearlyFull());

    assertEquals(segments, fixture.segments().size());
    assertTrue(journal.isDiskNearlyFull());
  }

  @Test
  void aMeasurementDoesNotAdmitABatchThatTheMachinesStillLackSpaceFor() throws IOException {
    fixture.segmentBytes = 1 << 16;
    Journal journal = fixture.open();
    for (int instance = 1; instance <= 16; instance++) {
      List<LogRecord> batch = List.of(value(0, instance, "x"));
      journal.limitSpace(0, 1L << 30);
      fixture.disk.setReportedSpace(0);
      journal.measure();
      assertThrows(NoSpaceException.class, () -> journal.append(batch));

      fixture.disk.setReportedSpace(1L << 29);
      assertThrows(NoSpaceException.class, () -> journal.append(batch));

      journal.limitSpace(0, 0);
      journal.append(batch);
    }
  }

  /** Other programs have filled the disk, so a file that is deleted cannot be created again. */
  @Test
  void aLogThatIsCleanedInTimeNeedsNoSpaceOnAFullDisk() throws IOException {
    fixture.reserveBytes = 10_000;
    Journal journal = fixture.open();
    int last = 0;
    while (fixture.segments().size() < 12) {
      write(journal, value(0, ++last, "x".repeat(1_000)));
      fixture.background.runAll();
    }
    fixture.disk.setReportedSpace(0);
    write(journal, clean(0, last));
    fixture.upkeep(journal);
    for (int i = 0; i < 100; i++) {
      write(journal, value(0, ++last, "x".repeat(1_000)));
      if (!journal.groupsToClean().isEmpty()) {
        for (int j = 0; j < 8; j++) { // While a checkpoint is taken.
          write(journal, value(0, ++last, "x".repeat(1_000)));
        }
        write(journal, clean(0, last));
        fixture.upkeep(journal);
      }
    }
    assertEquals("\7" + "x".repeat(1_000), text(journal.read(0, last)));
  }

  @Test
  void theLogNamesTheGroupsThatShouldCleanBeforeItReachesItsMaximumSize() throws IOException {
    fixture.maxLogBytes = 10L * fixture.segmentBytes;
    Journal journal = fixture.open();
    write(journal, value(3, 1, "small"));
    int written = 0;
    while (journal.groupsToClean().isEmpty()) {
      written++;
      write(journal, value(0, written, "x".repeat(1_000)));
      fixture.background.runAll();
    }
    assertEquals(Set.of(0), journal.groupsToClean());
    assertTrue(fixture.segments().size() >= 7, fixture.segments().toString());
    assertTrue(fixture.segments().size() <= 10, fixture.segments().toString());
    write(journal, clean(0, written));
    fixture.upkeep(journal);
    assertEquals(Set.of(), journal.groupsToClean());
  }

  /** Other programs may fill the disk while a file waits that was created in advance. */
  @Test
  void aFileWithoutBlocksIsNotUsedIfTheDiskIsBelowTheReserve() throws IOException {
    fixture.disk.setCapacity(60_000);
    fixture.reserveBytes = 10_000;
    Journal journal = fixture.open();
    write(journal, value(0, 1, "x".repeat(2500))); // More than half of a segment.
    fixture.background.runAll();
    assertEquals(2, fixture.segments().size());
    fixture.disk.setCapacity(25_000);
    IOException refused =
        assertThrows(IOException.class, () -> write(journal, value(0, 2, "x".repeat(2500))));
    assertTrue(refused.getMessage().contains("reserve of 10000 bytes"), refused.getMessage());
  }

  @Test
  void afterAFailedSyncNoOtherSyncHappens() throws IOException {
    Journal journal = fixture.open();
    AtomicBoolean broken = new AtomicBoolean();
    fixture.disk.setFaults((operation, file) ->
        operation == CrashDisk.Operation.FORCE && broken.get() ? new IOException("broken") : null);
    journal.append(List.of(value(0, 1, "a")));
    broken.set(true);
    assertThrows(IOException.class, journal::sync);
    broken.set(false);
    long forces = fixture.disk.forces();
    assertThrows(IOException.class, journal::sync);
    assertThrows(IOException.class, () -> journal.append(List.of(value(0, 2, "b"))));
    assertThrows(IOException.class, () -> journal.upkeep(true));
    journal.close();
    assertEquals(forces, fixture.disk.forces());
  }

  @Test
  void aBatchWithAFailedSyncIsOnDiskWhenTheLogIsOpenAgain() throws IOException {
    for (int seed = 0; seed < 40; seed++) {
      JournalFixture each = new JournalFixture(seed);
      Journal journal = each.open();
      journal.append(List.of(value(0, 1, "x".repeat(1500))));
      each.disk.setFaults((operation, file) ->
          operation == CrashDisk.Operation.FORCE ? new IOException("broken") : null);
      assertThrows(IOException.class, journal::sync);
      each.disk.setFaults((operation, file) -> null);
      each.disk.kill();
      each.background.drop();
      assertEquals(1, each.open().last(0));
      Journal again = each.crashAndOpen();
      assertEquals(Map.of(), again.damage());
      assertEquals("\7" + "x".repeat(1500), text(again.read(0, 1)));
    }
  }

  /**
   * The last batch says which files are no longer needed. It may be lost in the next power failure.
   */
  @Test
  void noFileIsDeletedBecauseOfALastBatchThatIsNotOnDisk() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      JournalFixture each = new JournalFixture(seed);
      Journal journal = each.open();
      write(journal, value(0, 1, "a file of its own".repeat(1000)));
      write(journal, value(0, 2, "kept"), clean(0, 1));
      assertNull(journal.upkeep(false));
      journal.append(List.of(value(0, 3, "x".repeat(1500))));
      each.disk.kill();
      each.background.drop();
      each.disk.setFaults((operation, file) -> {
        if (operation != CrashDisk.Operation.WRITE) {
          return null;
        }
        each.background.runAll();
        return new IOException("broken");
      });
      assertThrows(IOException.class, each::open);
      each.disk.setFaults((operation, file) -> null);
      Journal again = each.crashAndOpen();
      assertEquals(Map.of(), again.damage(), "seed " + seed);
      assertEquals("\7kept", text(again.read(0, 2)));
    }
  }

  @Test
  void invalidRecordsAreRefusedAndTheLogContinues() throws IOException {
    Journal journal = fixture.open();
    for (LogRecord wrong :
        List.of(
            value(-1, 1, "a"),
            value(0, 0, "a"),
            value(0, -1, "a"),
            clean(0, -1),
            new LogRecord(0, LogRecord.Kind.STATE, 1, LogRecord.EMPTY, LogRecord.EMPTY),
            new LogRecord(0, LogRecord.Kind.DROP, 0, new byte[1], LogRecord.EMPTY))) {
      assertThrows(IllegalArgumentException.class, () -> journal.append(List.of(wrong)));
    }
    write(journal, value(Integer.MAX_VALUE, Long.MAX_VALUE, "a"), value(0, 1, ""));
    assertEquals("\7a", text(fixture.crashAndOpen().read(Integer.MAX_VALUE, Long.MAX_VALUE)));
  }

  @Test
  void readersNeverSeeWrongBytesWhileSegmentsAreReused() throws Exception {
    Journal journal = fixture.open();
    write(journal, state(1, "state"), value(1, 1, "one"));
    AtomicBoolean done = new AtomicBoolean();
    AtomicReference<Throwable> wrong = new AtomicReference<>();
    long[] reads = new long[1];
    Thread reader =
        new Thread(() -> {
          try {
            while (!done.get()) {
              assertEquals("state", text(journal.state(1)));
              assertEquals("\7one", text(journal.read(1, 1)));
              long instance = Math.max(1, journal.last(0) - 5);
              LogRecord value = journal.read(0, instance);
              if (value != null) {
                assertEquals(instance, value.instance());
                assertEquals("\7v" + instance, text(value));
              }
              reads[0]++;
            }
          } catch (Throwable e) {
            wrong.set(e);
          }
        });
    reader.start();
    for (int i = 1; i <= 20_000 && wrong.get() == null; i++) {
      write(journal, value(0, i, "v" + i), clean(0, Math.max(0, i - 10)));
      if (i % 20 == 0) {
        fixture.upkeep(journal);
      }
    }
    done.set(true);
    reader.join();
    if (wrong.get() != null) {
      throw new AssertionError("after " + reads[0] + " reads", wrong.get());
    }
    assertTrue(reads[0] > 100);
    assertTrue(fixture.segments().size() <= 6);
  }

  @Test
  void tenThousandGroupsHaveTheirStateAfterAPowerFailure() throws IOException {
    fixture.segmentBytes = 1 << 20;
    Journal journal = fixture.open();
    for (int round = 0; round < 5; round++) {
      List<LogRecord> batch = new ArrayList<>();
      for (int group = 0; group < 10_000; group++) {
        batch.add(state(group, group + "/" + round));
      }
      journal.append(batch);
      journal.sync();
      fixture.upkeep(journal);
    }
    journal = fixture.crashAndOpen();
    assertEquals(10_000, journal.groups().size());
    for (int group = 0; group < 10_000; group += 97) {
      assertEquals(group + "/4", text(journal.state(group)));
    }
  }

  /** An index that counts calls, and can lose, corrupt or refuse data. */
  private static final class CountingIndex implements SegmentIndex {
    private MemoryIndex inner = new MemoryIndex();
    private int reads;
    private int puts;
    private boolean failing;
    private boolean corrupting;

    void lose() {
      inner = new MemoryIndex();
    }

    @Override
    public void put(long segment, List<Entry> entries, byte[] summary) throws IOException {
      fail();
      puts++;
      inner.put(segment, entries, summary);
    }

    @Override
    public byte[] entry(long segment, int group) throws IOException {
      fail();
      reads++;
      byte[] entry = inner.entry(segment, group);
      if (entry == null || !corrupting) {
        return entry;
      }
      byte[] changed = entry.clone();
      changed[changed.length / 2] ^= 1;
      return changed;
    }

    @Override
    public byte[] summary(long segment) throws IOException {
      fail();
      return inner.summary(segment);
    }

    @Override
    public List<Long> segments() throws IOException {
      fail();
      return inner.segments();
    }

    @Override
    public void remove(long segment) throws IOException {
      fail();
      inner.remove(segment);
    }

    @Override
    public void close() {}

    private void fail() throws IOException {
      if (failing) {
        throw new IOException("the index is broken");
      }
    }
  }
}
