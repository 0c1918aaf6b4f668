package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.clean;
import static io.github.skywalker.storage.JournalFixture.state;
import static io.github.skywalker.storage.JournalFixture.text;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.DiskCorruption;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.MemoryIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Damages the files of a journal on a simulated disk, and checks which groups are affected. */
class JournalDamageTest {

  private final JournalFixture fixture = new JournalFixture(1);

  @Test
  void aFlippedBitInABatchAffectsOnlyItsGroups() throws IOException {
    Journal journal = fixture.open();
    write(journal, state(1, "s"), value(1, 1, "a"));
    write(journal, state(2, "s"), value(3, 1, "b"));
    write(journal, state(4, "s"), value(1, 2, "c"));
    journal.close();
    Path file = fixture.segments().get(0);
    BatchFormat.Header target = fixture.batches(file).get(2);
    byte[] whole = fixture.content(file);
    for (int at = target.offset(); at < target.recordsEnd(); at++) {
      fixture.flip(file, at);
      fixture.index = new MemoryIndex();
      Journal opened = fixture.open();
      assertEquals(Set.of(2, 3), opened.damage().keySet(), "flipped at " + at);
      assertTrue(opened.damage().get(2).contains(file.toString()), opened.damage().toString());
      assertTrue(opened.damage().get(2).contains("offset " + target.offset()));
      assertEquals("\7c", text(opened.read(1, 2)));
      opened.close();
      for (Path added : fixture.segments()) {
        if (!added.equals(file)) {
          fixture.disk.lose(added);
        }
      }
      fixture.disk.lose(JournalFixture.DIRECTORY.resolve("mark"));
      fixture.disk.damage(file, bytes -> whole.clone());
    }
  }

  /** Records that are written after the damage come after it, also at the next start. */
  @Test
  void theRecordsOfADamagedGroupAreReadInOrderWithTheLostBatchesBetweenThem() throws IOException {
    Journal journal = fixture.open();
    long before = journal.newestBatch();
    write(journal, state(1, "s"), value(1, 1, "a"));
    write(journal, state(2, "s"), value(1, 2, "lost"));
    write(journal, value(2, 1, "other"));
    write(journal, value(1, 2, "b"), clean(1, 1), state(1, "t"));
    assertEquals(before + 4, journal.newestBatch());
    journal.close();
    Path file = fixture.segments().get(0);
    fixture.flip(file, fixture.batches(file).get(2).recordsEnd() - 1);
    journal = fixture.open();
    List<String> whole = List.of("STATE 0 s", "VALUE 1 \7a", "lost " + (before + 2));
    List<String> rest = List.of("VALUE 2 \7b", "STATE 0 t");
    assertEquals(Set.of(1, 2), journal.damage().keySet());
    assertEquals(concat(whole, rest), left(journal, 1));
    assertEquals(
        List.of("lost " + (before + 2), "VALUE 1 \7other"), left(journal, 2), "the other group");
    write(journal, value(1, 3, "c"));
    journal.close();
    journal = fixture.open();
    assertEquals(concat(concat(whole, rest), List.of("VALUE 3 \7c")), left(journal, 1));
    fixture.flip(file, fixture.batches(file).get(1).recordsEnd() - 1);
    Journal opened = journal;
    assertThrows(DamagedException.class, () -> left(opened, 1));
  }

  @Test
  void lostBatchesAtTheEndAreReportedLast() throws IOException {
    Journal journal = fixture.open();
    write(journal, value(1, 1, "a"));
    write(journal, value(1, 2, "lost"));
    long lost = journal.newestBatch();
    journal.append(List.of(value(1, 3, "torn")));
    fixture.disk.kill();
    Path file = fixture.segments().get(0);
    fixture.flip(file, fixture.batches(file).get(2).recordsEnd() - 1);
    fixture.flip(file, fixture.batches(file).get(3).recordsEnd() - 1);
    journal = fixture.crashAndOpen();
    assertEquals(Set.of(1), journal.damage().keySet());
    assertEquals(List.of("VALUE 1 \7a", "lost " + lost), left(journal, 1));
  }

  private static List<String> concat(List<String> one, List<String> other) {
    List<String> all = new ArrayList<>(one);
    all.addAll(other);
    return all;
  }

  private static List<String> left(Journal journal, int group) throws IOException {
    List<String> told = new ArrayList<>();
    journal.readDamagedGroup(
        group,
        new LogStore.DamagedGroupVisitor() {
          @Override
          public void record(LogRecord record) {
            assertEquals(group, record.group());
            told.add(record.kind() + " " + record.instance() + " " + text(record));
          }

          @Override
          public void lost(long lastBatch) {
            told.add("lost " + lastBatch);
          }
        });
    return told;
  }

  @Test
  void damagedFilesAreNotOverwrittenAndAreFoundAgainAtEachStart() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 100; i++) {
      write(journal, value(i % 5, i, "v" + i));
    }
    journal.close();
    Path file = fixture.segments().get(1);
    BatchFormat.Header target = fixture.batches(file).get(3);
    fixture.flip(file, target.offset() + 9);
    Set<Integer> damaged = null;
    Map<Path, byte[]> before = contents();
    for (int round = 0; round < 5; round++) {
      journal = fixture.open();
      if (damaged == null) {
        damaged = journal.damage().keySet();
        assertEquals(1, damaged.size(), damaged.toString());
      }
      assertEquals(damaged, journal.damage().keySet());
      for (int i = 1; i <= 40; i++) {
        write(journal, value(9, round * 100L + i, "x".repeat(100)), clean(9, round * 100L + i));
        if (i % 10 == 0) {
          fixture.upkeep(journal);
        }
      }
      for (Map.Entry<Path, byte[]> each : before.entrySet()) {
        byte[] now = Arrays.copyOf(fixture.content(each.getKey()), each.getValue().length);
        assertArrayEquals(each.getValue(), now, each.getKey().toString());
      }
      if (round % 2 == 0) {
        journal.close();
      } else {
        fixture.disk.crash();
        fixture.background.drop();
      }
    }
  }

  @Test
  void aLostSegmentAffectsItsGroups() throws IOException {
    Journal journal = filled();
    journal.close();
    Path lost = fixture.segments().get(2);
    Set<Integer> held = groupsIn(lost);
    fixture.disk.lose(lost);
    Journal opened = fixture.open();
    assertEquals(held, opened.damage().keySet());
    String what = opened.damage().values().iterator().next();
    assertTrue(what.contains("no file in " + JournalFixture.DIRECTORY + " contains them"), what);
  }

  @Test
  void aZeroedSegmentAffectsItsGroupsAndIsNotReused() throws IOException {
    Journal journal = filled();
    journal.close();
    Path zeroed = fixture.segments().get(2);
    Set<Integer> held = groupsIn(zeroed);
    fixture.disk.damage(zeroed, bytes -> new byte[bytes.length]);
    Journal opened = fixture.open();
    assertEquals(held, opened.damage().keySet());
    for (int i = 1; i <= 100; i++) {
      write(opened, value(9, i, "x".repeat(100)));
    }
    assertArrayEquals(new byte[fixture.segmentBytes], fixture.content(zeroed));
  }

  @Test
  void aTruncatedSegmentAffectsOnlyItsGroups() throws IOException {
    Journal journal = filled();
    journal.close();
    Path cut = fixture.segments().get(2);
    Set<Integer> held = groupsIn(cut);
    fixture.disk.damage(cut, bytes -> Arrays.copyOf(bytes, 1000));
    Journal opened = fixture.open();
    assertTrue(held.containsAll(opened.damage().keySet()));
    assertTrue(opened.damage().size() > 1, opened.damage().toString());
  }

  @Test
  void segmentsWithSwappedNamesAreRecognised() throws IOException {
    Journal journal = filled();
    journal.close();
    Path one = fixture.segments().get(1);
    Path two = fixture.segments().get(2);
    byte[] first = fixture.content(one);
    byte[] second = fixture.content(two);
    fixture.disk.damage(one, bytes -> second);
    fixture.disk.damage(two, bytes -> first);
    Journal opened = fixture.open();
    assertEquals(Map.of(), opened.damage());
    assertFilled(opened);
  }

  @Test
  void aSegmentOverwrittenByAnotherOneIsReportedAsLost() throws IOException {
    Journal journal = filled();
    journal.close();
    Path overwritten = fixture.segments().get(2);
    Set<Integer> held = groupsIn(overwritten);
    byte[] other = fixture.content(fixture.segments().get(1));
    fixture.disk.damage(overwritten, bytes -> other.clone());
    Journal opened = fixture.open();
    assertEquals(held, opened.damage().keySet());
    opened.close();
    assertArrayEquals(other, fixture.content(overwritten));
  }

  @Test
  void aCopyOfABatchAtAnotherPositionIsIgnored() throws IOException {
    BatchFormat.Header newest = newestOfTwelve();
    Path file = fixture.segments().get(0);
    copy(file, newest, fixture.segments().get(1), 1024);
    copy(file, newest, file, newest.end() + 256);
    Journal opened = fixture.open();
    assertEquals(Map.of(), opened.damage());
    for (int i = 1; i <= 5; i++) {
      write(opened, value(13, i, "after that"));
    }
    Journal again = fixture.crashAndOpen();
    assertEquals(Map.of(), again.damage());
    for (int group = 1; group <= 12; group++) {
      assertEquals("\7" + "v".repeat(120), text(again.read(group, 1)));
    }
    assertEquals("\7after that", text(again.read(13, 5)));
  }

  @Test
  void aBatchThatExistsOnlyInTheWrongFileIsReportedAsMissing() throws IOException {
    BatchFormat.Header newest = newestOfTwelve();
    Path file = fixture.segments().get(0);
    copy(file, newest, fixture.segments().get(1), newest.offset());
    fixture.disk.damage(file, bytes -> zeroed(bytes, newest.offset(), newest.end()));
    String damage = fixture.open().damageOf(12);
    assertTrue(damage.contains("Batch " + newest.number()), damage);
  }

  /**
   * Writes a log of twelve groups, and simulates a power failure. Returns the last batch, which is
   * in the first segment.
   */
  private BatchFormat.Header newestOfTwelve() throws IOException {
    Journal journal = fixture.open();
    for (int group = 1; group <= 12; group++) {
      write(journal, value(group, 1, "v".repeat(120)));
    }
    fixture.background.runAll();
    fixture.disk.crash();
    List<BatchFormat.Header> batches = fixture.batches(fixture.segments().get(0));
    return batches.get(batches.size() - 1);
  }

  private void copy(Path from, BatchFormat.Header batch, Path to, int offset) throws IOException {
    byte[] bytes = Arrays.copyOfRange(fixture.content(from), batch.offset(), batch.end());
    fixture.disk.damage(
        to,
        content -> {
          System.arraycopy(bytes, 0, content, offset, bytes.length);
          return content;
        });
  }

  private static byte[] zeroed(byte[] bytes, int from, int to) {
    Arrays.fill(bytes, from, to, (byte) 0);
    return bytes;
  }

  @Test
  void aLostNewestSegmentIsDetectedAfterACloseAndAfterAPause() throws IOException {
    for (boolean cleanEnd : new boolean[] {true, false}) {
      JournalFixture each = new JournalFixture(3);
      Journal journal = each.open();
      for (int i = 1; i <= 30; i++) {
        write(journal, value(i % 5, i, "v".repeat(100)));
      }
      each.upkeep(journal);
      if (cleanEnd) {
        journal.close();
      } else {
        each.disk.crash();
        each.background.drop();
      }
      Path newest = null;
      for (Path file : each.segments()) {
        if (!each.batches(file).isEmpty()) {
          newest = file;
        }
      }
      Set<Integer> held = new TreeSet<>();
      for (BatchFormat.Header batch : each.batches(newest)) {
        for (int group : batch.groups(JournalFixture.contentOf(each.content(newest)))) {
          held.add(group);
        }
      }
      each.disk.lose(newest);
      if (cleanEnd) {
        assertEquals(held, each.open().damage().keySet());
      } else {
        assertEveryGroupIsAffected(each);
      }
    }
  }

  /** Groups without a record in the rest of the log are affected, too, and at each later start. */
  private static void assertEveryGroupIsAffected(JournalFixture each) throws IOException {
    long next = 1_000;
    for (int start = 0; start < 4; start++) {
      Journal opened = each.open();
      assertEquals(opened.groups(), opened.damage().keySet());
      for (int group : new int[] {0, 4, 77}) {
        String damage = opened.damageOf(group);
        assertTrue(damage != null && damage.contains("cannot be read"), "" + damage);
        assertTrue(left(opened, group).stream().anyMatch(line -> line.startsWith("lost ")));
      }
      for (int i = 0; i < 20 * start; i++) { // Also in later segments.
        write(opened, value(i % 5, ++next, "v".repeat(100)));
      }
      if (start % 2 == 0) {
        opened.close();
      } else {
        each.disk.crash();
        each.background.drop();
      }
    }
  }

  @Test
  void aRunningLogThatIsCutAtItsEndOpensAndAffectsEveryGroup() throws IOException {
    for (int part = 1; part < 8; part++) {
      JournalFixture each = new JournalFixture(part);
      Journal journal = filledForCut(each);
      each.upkeep(journal);
      each.disk.kill();
      each.background.drop();
      cut(each, part);
      assertEveryGroupIsAffected(each);
    }
  }

  @Test
  void aClosedLogThatIsCutAtItsEndOpensAndAffectsTheGroupsOfItsLastSegment() throws IOException {
    for (int part = 1; part < 8; part++) {
      JournalFixture each = new JournalFixture(part);
      filledForCut(each).close();
      cut(each, part);
      for (int start = 0; start < 3; start++) {
        Journal opened = each.open();
        assertEquals(Set.of(0, 1, 2, 3, 4), opened.damage().keySet());
        assertNull(opened.damageOf(77));
        write(opened, value(9, start + 1, "goes on"));
        opened.close();
      }
    }
  }

  private static Journal filledForCut(JournalFixture each) throws IOException {
    each.segmentBytes = 64 << 10;
    Journal journal = each.open();
    for (int i = 1; i <= 30; i++) {
      write(journal, value(i % 5, i, "v".repeat(100)));
    }
    return journal;
  }

  /** Cuts the only segment, or replaces its end by zeros. */
  private static void cut(JournalFixture each, int eighths) throws IOException {
    Path file = each.segments().get(0);
    List<BatchFormat.Header> batches = each.batches(file);
    int end = batches.get(batches.size() - 1).end() * eighths / 8;
    each.disk.damage(
        file,
        bytes -> eighths % 2 == 0 ? Arrays.copyOf(bytes, end) : zeroed(bytes, end, bytes.length));
  }

  /** Other nodes know a batch that the log does not contain. */
  @Test
  void aLossThatWasNotedAffectsEveryGroupFromTheNextStartOn() throws IOException {
    for (long lost : new long[] {0, 500, Long.MAX_VALUE}) {
      JournalFixture each = new JournalFixture(3);
      Journal journal = filledForCut(each);
      long newest = journal.newestBatch();
      journal.noteLoss(lost);
      journal.close();
      Journal opened = each.open();
      assertTrue(opened.recoveredBatch() > (lost == 500 ? lost : newest));
      assertTrue(opened.recoveredBatch() < 1_000);
      opened.close();
      assertEveryGroupIsAffected(each);
    }
  }

  @Test
  void anIncompleteLastBatchAffectsNoGroup() throws IOException {
    Journal journal = fixture.open();
    write(journal, value(1, 1, "a"));
    journal.append(List.of(value(1, 2, "torn")));
    Path file = fixture.segments().get(0);
    List<BatchFormat.Header> batches = fixture.batches(file);
    int end = batches.get(batches.size() - 1).recordsEnd() - 3;
    fixture.disk.kill();
    fixture.background.drop();
    fixture.disk.damage(file, bytes -> zeroed(bytes, end, bytes.length));
    Journal opened = fixture.open();
    assertEquals(Map.of(), opened.damage());
    assertNull(opened.damageOf(1));
    assertEquals(1, opened.last(1));
  }

  @Test
  void damageInTheLastBatchIsFoundIfTheProcessWasKilledAfterItsSync() throws IOException {
    for (boolean isWholeBatch : new boolean[] {false, true}) {
      JournalFixture each = new JournalFixture(1);
      Journal journal = each.open();
      write(journal, value(1, 1, "a"));
      each.background.runAll();
      long forces = each.disk.forces();
      write(journal, value(1, 2, "acknowledged"));
      assertEquals(forces + 1, each.disk.forces());
      each.disk.kill();
      each.background.drop();
      Path file = each.segments().get(0);
      BatchFormat.Header last = each.batches(file).getLast();
      int from = isWholeBatch ? last.offset() : last.recordsEnd() - 3;
      each.disk.damage(file, bytes -> zeroed(bytes, from, bytes.length));

      Journal opened = each.open();

      assertTrue(String.valueOf(opened.damageOf(1)).contains("Batch " + last.number()));
      assertEquals(isWholeBatch, opened.damageOf(2) != null, "a group without a record");
    }
  }

  @Test
  void aLogWithoutSegmentsIsRefused() throws IOException {
    Journal journal = filled();
    journal.close();
    for (Path file : fixture.segments()) {
      fixture.disk.damage(file, bytes -> new byte[bytes.length]);
    }
    DamagedException e = assertThrows(DamagedException.class, fixture::open);
    assertTrue(e.getMessage().contains("has no readable batch"), e.getMessage());
    for (Path file : fixture.segments()) {
      fixture.disk.lose(file);
    }
    assertThrows(DamagedException.class, fixture::open);
  }

  @Test
  void theLogOfAnotherDirectoryIsRefused() throws IOException {
    filled().close();
    fixture.dataId = "another".getBytes(US_ASCII);
    DamagedException e = assertThrows(DamagedException.class, fixture::open);
    assertTrue(e.getMessage().contains("another data directory"), e.getMessage());
    fixture.disk.lose(JournalFixture.DIRECTORY.resolve("mark"));
    e = assertThrows(DamagedException.class, fixture::open);
    assertTrue(e.getMessage().contains(".segment contains, at offset 0"), e.getMessage());
    fixture.dataId = JournalFixture.DATA_ID;
    fixture.disk.lose(JournalFixture.DIRECTORY.resolve("mark"));
    assertFilled(fixture.open());
  }

  @Test
  void aDamagedHighWaterMarkIsIgnored() throws IOException {
    filled().close();
    fixture.disk.damage(JournalFixture.DIRECTORY.resolve("mark"), bytes -> new byte[bytes.length]);
    Journal opened = fixture.open();
    assertEquals(Map.of(), opened.damage());
    assertFilled(opened);
  }

  @Test
  void aLostPageWithSmallBatchesAffectsOnlyTheirGroups() throws IOException {
    Set<Integer> lost = groupsOfTheSecondPage();
    fixture.disk.damage(fixture.segments().get(0), bytes -> zeroed(bytes, 4096, 8192));
    assertEquals(lost, fixture.open().damage().keySet());
  }

  @Test
  void aFailedReadStopsTheStartAndIsNoDamage() throws IOException {
    filled().close();
    for (Path file : List.of(fixture.segments().get(0), JournalFixture.DIRECTORY.resolve("mark"))) {
      fixture.disk.setCorruption(unreadable(file, 0));
      assertThrowsExactly(IOException.class, fixture::open);
    }
    fixture.disk.setCorruption(new DiskCorruption() {});
    Journal opened = fixture.open();
    assertEquals(Map.of(), opened.damage());
    assertFilled(opened);
  }

  /** Returns an error that makes one page unreadable. */
  private static DiskCorruption unreadable(Path file, int page) {
    return new DiskCorruption() {
      @Override
      public @Nullable Misread read(FileRange meant) throws IOException {
        if (meant.file().equals(file)
            && meant.position() < page + Disk.PAGE_BYTES
            && meant.position() + meant.length() > page) {
          throw new IOException(file + " cannot be read");
        }
        return null;
      }
    };
  }

  private Set<Integer> groupsOfTheSecondPage() throws IOException {
    fixture.segmentBytes = 64 << 10;
    Journal journal = fixture.open();
    for (int i = 1; i <= 100; i++) {
      write(journal, value(i, 1, "v"));
    }
    journal.close();
    Path file = fixture.segments().get(0);
    List<BatchFormat.Header> batches = fixture.batches(file);
    Set<Integer> lost = new TreeSet<>();
    for (BatchFormat.Header batch : batches) {
      if (batch.end() > 4096 && batch.offset() < 8192) {
        for (int group : batch.groups(JournalFixture.contentOf(fixture.content(file)))) {
          lost.add(group);
        }
      }
    }
    assertTrue(lost.size() > 5, lost.toString());
    return lost;
  }

  @Test
  void aRecordThatIsDamagedWhileTheLogIsOpenIsNotReadAndItsSegmentIsKept() throws IOException {
    Journal journal = filled();
    Path file = fixture.segments().get(0);
    BatchFormat.Header batch = fixture.batches(file).get(1);
    fixture.flip(file, batch.recordsAt() + BatchFormat.RECORD_HEADER_BYTES + 2);
    DamagedException e = assertThrows(DamagedException.class, () -> journal.read(0, 1));
    assertTrue(e.getMessage().contains(file.toString()), e.getMessage());
    for (int i = 1; i <= 300; i++) {
      write(journal, value(9, i, "x".repeat(100)), clean(9, i));
      for (int group = 0; group < 5 && i == 100; group++) {
        write(journal, clean(group, group == 0 ? 0 : 1_000));
      }
      if (i % 10 == 0) {
        fixture.upkeep(journal);
      }
    }
    assertEquals(Set.of(0), journal.damage().keySet());
    assertThrows(DamagedException.class, () -> journal.read(0, 1));
  }

  @Test
  void anIncompleteLastWriteMayContainAPartOfAnotherLog() throws IOException {
    JournalFixture other = new JournalFixture(7);
    other.dataId = "another".getBytes(US_ASCII);
    write(other.open(), value(3, 1, "theirs"));
    byte[] theirs = Arrays.copyOf(other.content(other.segments().get(0)), 500);
    for (int shift = 0; shift < BatchFormat.ALIGNMENT; shift++) {
      JournalFixture each = new JournalFixture(8);
      Journal journal = each.open();
      write(journal, value(0, 1, "a"));
      journal.append(List.of(new LogRecord(0, LogRecord.Kind.VALUE, 2, new byte[shift], theirs)));
      Path file = each.segments().get(0);
      List<BatchFormat.Header> batches = each.batches(file);
      each.disk.kill();
      each.background.drop();
      each.flip(file, batches.get(batches.size() - 1).recordsEnd() - 1);
      journal = each.open();
      assertEquals(Map.of(), journal.damage());
      assertEquals(1, journal.last(0));
    }
  }

  @Test
  void newBatchesDescribeTheLostBatchesBeforeThem() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 12; i++) {
      write(journal, value(i, 1, "v" + i));
    }
    journal.close();
    Path file = fixture.segments().get(0);
    List<BatchFormat.Header> batches = fixture.batches(file);
    fixture.flip(file, batches.get(6).offset() + 9);
    Set<Integer> concerned = fixture.open().damage().keySet();
    assertEquals(1, concerned.size());
    fixture.disk.kill();
    fixture.background.drop();
    // Damages all later batches too.
    for (BatchFormat.Header later : batches.subList(7, batches.size())) {
      fixture.flip(file, later.offset() + 9);
    }
    Journal opened = fixture.open();
    Set<Integer> all = new TreeSet<>(concerned);
    for (BatchFormat.Header lost : batches.subList(7, batches.size())) {
      int group = (int) (lost.number() - batches.get(6).number()) + concerned.iterator().next();
      if (group <= 12) {
        all.add(group);
      }
    }
    assertTrue(opened.damage().keySet().containsAll(all), opened.damage().keySet() + ", " + all);
  }

  /**
   * Returns the files of a log with a copy of the newest one, so that a start reads the files a
   * second time.
   */
  private List<Path> filledInDoubtfulOrder() throws IOException {
    filled().close();
    List<Path> files = fixture.segments();
    byte[] newest = fixture.content(files.get(files.size() - 2));
    try (Disk.DiskFile copy =
        fixture.disk.open(JournalFixture.DIRECTORY.resolve("99999999.segment"))) {
      copy.write(ByteBuffer.wrap(newest), 0);
    }
    return files;
  }

  @Test
  void openingFailsIfTheSecondReadReturnsOtherBytes() throws IOException {
    List<Path> files = filledInDoubtfulOrder();
    Path file = files.get(1);
    int at = fixture.batches(file).get(2).recordsAt() + 4;
    int[] reads = new int[1];
    fixture.disk.setFaults((operation, path) -> {
      if (operation == CrashDisk.Operation.READ && path.equals(file) && ++reads[0] == 3) {
        try {
          fixture.flip(file, at);
        } catch (IOException e) {
          return e;
        }
      }
      return null;
    });
    DamagedException e = assertThrows(DamagedException.class, fixture::open);
    assertTrue(e.getMessage().contains("changed while it was read"), e.getMessage());
  }

  /** The bytes that are read are valid and belong to the same log, but to another file. */
  @Test
  void openingFailsIfTheSecondReadReturnsAnotherFile() throws IOException {
    List<Path> files = filledInDoubtfulOrder();
    misread(files.get(1), files.get(3), 3);
    DamagedException e = assertThrows(DamagedException.class, fixture::open);
    assertTrue(e.getMessage().contains("changed while it was read"), e.getMessage());
    fixture.disk.setCorruption(new DiskCorruption() {});
    assertFilled(fixture.open());
  }

  @Test
  void readingADamagedGroupFailsIfTheReadReturnsAnotherFile() throws IOException {
    filled().close();
    List<Path> files = fixture.segments();
    fixture.flip(files.get(0), fixture.batches(files.get(0)).get(2).recordsEnd() - 1);
    Journal opened = fixture.open();
    int group = opened.damage().keySet().iterator().next();
    List<String> whole = left(opened, group);
    misread(files.get(1), files.get(3), 1);
    DamagedException e = assertThrows(DamagedException.class, () -> left(opened, group));
    assertTrue(e.getMessage().contains("changed since"), e.getMessage());
    fixture.disk.setCorruption(new DiskCorruption() {});
    assertEquals(whole, left(opened, group));
  }

  /**
   * In the given read of a file, counted from 1, replaces its first page by that of another file.
   */
  private void misread(Path file, Path like, int at) {
    int[] reads = new int[1];
    fixture.disk.setCorruption(
        new DiskCorruption() {
          @Override
          public @Nullable Misread read(FileRange meant) {
            boolean wrong = meant.file().equals(file) && ++reads[0] == at;
            return wrong ? new Misread(0, new FileRange(like, 0, 0)) : null;
          }
        });
  }

  @Test
  void theLastBatchIsNotOverwrittenWithBytesThatWereReadWrongly() throws IOException {
    write(fixture.open(), value(1, 1, "a"));
    fixture.disk.crash();
    fixture.background.drop();
    Path file = fixture.segments().get(0);
    byte[] before = fixture.content(file);
    fixture.disk.setCorruption(
        new DiskCorruption() {
          @Override
          public @Nullable Misread read(FileRange meant) {
            boolean wrong = meant.file().equals(file) && meant.length() < fixture.segmentBytes;
            return wrong ? new Misread(0, null) : null;
          }
        });
    assertThrows(DamagedException.class, fixture::open);
    fixture.disk.setCorruption(new DiskCorruption() {});
    assertArrayEquals(before, fixture.content(file));
    assertEquals("\7a", text(fixture.open().read(1, 1)));
  }

  /** The batch can be read until the computer stops, and later batches depend on it. */
  @Test
  void aLastBatchWithAFailedSyncIsKeptEvenIfThereIsDamageBeforeIt() throws IOException {
    for (int seed = 1; seed <= 20; seed++) {
      JournalFixture mine = new JournalFixture(seed);
      Journal journal = mine.open();
      write(journal, value(1, 1, "a"));
      write(journal, value(2, 1, "b"));
      mine.disk.setFaults((operation, path) ->
          operation == CrashDisk.Operation.FORCE ? new IOException("broken") : null);
      assertThrows(IOException.class, () -> write(journal, value(3, 1, "c".repeat(2000))));
      mine.disk.setFaults((operation, path) -> null);
      mine.disk.kill();
      mine.background.drop();
      Path file = mine.segments().get(0);
      mine.disk.flipBit(file, mine.batches(file).get(1).recordsEnd() - 1, 3);
      assertEquals(Set.of(1), mine.open().damage().keySet());
      Journal opened = mine.crashAndOpen();
      assertEquals(Set.of(1), opened.damage().keySet(), "seed " + seed);
      assertEquals("\7" + "c".repeat(2000), text(opened.read(3, 1)));
    }
  }

  private Journal filled() throws IOException {
    Journal journal = fixture.open();
    for (int i = 1; i <= 100; i++) {
      write(journal, value(i / 20, i, "v".repeat(100)), value(i % 5, i, "w".repeat(10) + i));
    }
    fixture.background.runAll();
    assertTrue(fixture.segments().size() > 4);
    return journal;
  }

  private static void assertFilled(Journal journal) throws IOException {
    for (int i = 1; i <= 100; i++) {
      assertEquals("\7" + "w".repeat(10) + i, text(journal.read(i % 5, i)));
    }
  }

  private Set<Integer> groupsIn(Path file) throws IOException {
    Set<Integer> groups = new TreeSet<>();
    for (BatchFormat.Header batch : fixture.batches(file)) {
      for (int group : batch.groups(JournalFixture.contentOf(fixture.content(file)))) {
        groups.add(group);
      }
    }
    return groups;
  }

  /**
   * Returns the content of all files; of the last file with batches only up to the end of the last
   * batch.
   */
  private Map<Path, byte[]> contents() throws IOException {
    Map<Path, byte[]> contents = new HashMap<>();
    Path newest = null;
    for (Path file : fixture.segments()) {
      contents.put(file, fixture.content(file));
      newest = fixture.batches(file).isEmpty() ? newest : file;
    }
    List<BatchFormat.Header> batches = fixture.batches(newest);
    int end = batches.get(batches.size() - 1).end();
    contents.computeIfPresent(newest, (file, bytes) -> Arrays.copyOf(bytes, end));
    return contents;
  }
}
