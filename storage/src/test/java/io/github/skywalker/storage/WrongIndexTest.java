package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.clean;
import static io.github.skywalker.storage.JournalFixture.text;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the log reads the segment whenever its index gives a wrong answer. */
class WrongIndexTest {

  /** The wrong answers that implementations of LevelDB are known to give. */
  enum Fault {
    ERROR,
    MISSING_VALUE,
    OLD_VALUE
  }

  private final JournalFixture fixture = new JournalFixture(1);
  private final FaultyIndex index = new FaultyIndex();

  /**
   * Leaves two versions of the first segment's entry in the index. A power failure destroys the
   * first batch of the second segment, so the sealed first segment gets more records.
   */
  private Journal logWhoseFirstSegmentWasIndexedTwice() throws IOException {
    fixture.index = index;
    Journal journal = fixture.open();
    write(journal, value(0, 1, "first vote"));
    journal.append(List.of(value(1, 1, "x".repeat(3900))));
    fixture.background.runAll();

    journal = fixture.crashAndOpen();
    write(journal, value(0, 1, "second vote"), value(0, 2, "another instance"));
    for (int i = 1; i <= 200; i++) {
      write(journal, value(1, i, "v" + i));
      fixture.background.runAll();
    }
    assertTrue(index.hasReplacedAnEntry);
    return journal;
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void everyValueIsRead(Fault fault) throws IOException {
    Journal journal = logWhoseFirstSegmentWasIndexedTwice();
    index.fault = fault;

    assertEveryValueIsThere(journal, 1);
    assertTrue(index.wrongAnswers > 0);
    assertEveryValueIsThere(fixture.crashAndOpen(), 1);
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void everyNeededValueIsCopiedBeforeItsSegmentIsReused(Fault fault) throws IOException {
    Journal journal = logWhoseFirstSegmentWasIndexedTwice();
    index.fault = fault;

    write(journal, clean(1, 199));
    fixture.upkeep(journal);

    assertTrue(index.wrongAnswers > 0);
    index.fault = null;
    assertEveryValueIsThere(fixture.crashAndOpen(), 200);
  }

  private static void assertEveryValueIsThere(Journal journal, int firstOfGroup1)
      throws IOException {
    assertEquals("\7second vote", text(journal.read(0, 1)));
    assertEquals("\7another instance", text(journal.read(0, 2)));
    for (int i = firstOfGroup1; i <= 200; i++) {
      assertEquals("\7v" + i, text(journal.read(1, i)));
    }
    assertEquals(Map.of(), journal.damage());
  }

  /** An index whose entries are wrong while it has a fault. Its summaries are right. */
  private static final class FaultyIndex implements SegmentIndex {
    private record Key(long segment, int group) {}

    private final SegmentIndex right = new MemoryIndex();
    private final Map<Key, byte[]> oldest = new HashMap<>();
    @Nullable Fault fault;
    boolean hasReplacedAnEntry;
    int wrongAnswers;

    @Override
    public void put(long segment, List<Entry> entries, byte[] summary) throws IOException {
      for (Entry entry : entries) {
        hasReplacedAnEntry |=
            oldest.putIfAbsent(new Key(segment, entry.group()), entry.bytes()) != null;
      }
      right.put(segment, entries, summary);
    }

    @Override
    public byte @Nullable [] entry(long segment, int group) throws IOException {
      if (fault == null) {
        return right.entry(segment, group);
      }
      wrongAnswers++;
      return switch (fault) {
        case ERROR -> throw new IOException("Could not open table");
        case MISSING_VALUE -> null;
        case OLD_VALUE -> oldest.get(new Key(segment, group));
      };
    }

    @Override
    public byte @Nullable [] summary(long segment) throws IOException {
      return right.summary(segment);
    }

    @Override
    public List<Long> segments() throws IOException {
      return right.segments();
    }

    @Override
    public void remove(long segment) throws IOException {
      right.remove(segment);
    }

    @Override
    public void close() {}
  }

  @Test
  void valuesThatWereCleanedOrDroppedInTheSameSegmentStayDeleted() throws IOException {
    fixture.index = index;
    Journal journal = fixture.open();
    write(journal, value(0, 1, "a"), value(0, 2, "b"), value(2, 1, "c"), value(2, 2, "d"));
    write(journal, clean(0, 1), JournalFixture.drop(2));
    write(journal, value(2, 2, "e"));
    for (int i = 1; i <= 200; i++) {
      write(journal, value(1, i, "v" + i));
      fixture.background.runAll();
    }
    index.fault = Fault.MISSING_VALUE;

    assertEquals("\7b", text(journal.read(0, 2)));
    assertTrue(index.wrongAnswers > 0);
    assertEquals("\7e", text(journal.read(2, 2)));
    assertNull(journal.read(0, 1));
    assertNull(journal.read(2, 1));
  }
}
