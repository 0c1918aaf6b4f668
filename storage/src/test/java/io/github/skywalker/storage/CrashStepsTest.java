package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.clean;
import static io.github.skywalker.storage.JournalFixture.state;
import static io.github.skywalker.storage.JournalFixture.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.opentest4j.AssertionFailedError;

/**
 * Runs the same work on a log again and again, and interrupts it at each single write to the disk
 * or the index. Afterwards no synced record may be missing, and the log must continue to work.
 */
@Tag("extended")
class CrashStepsTest {

  private static final int SEEDS = Boolean.getBoolean("long") ? 30 : 2;
  private static final int GROUPS = 3;
  private static final int INSTANCES = 300;

  /** The size of the disk. It is so small that free files are deleted. */
  private static final long ROOM_BYTES = 100 << 10;

  /** The work that was interrupted. */
  private enum Step {
    WRITING_A_BATCH,
    SYNCING_A_BATCH,
    COPYING_NEEDED_RECORDS,
    CREATING_A_FILE,
    RENAMING_A_FILE,
    DELETING_A_FILE,
    SYNCING_A_DIRECTORY,
    WRITING_THE_MARK,
    SYNCING_THE_MARK,
    INDEXING,
    REMOVING_FROM_THE_INDEX,
    REWRITING_THE_LAST_BATCH
  }

  @Test
  void aCrashAtEveryStepLosesNothingThatWasSynced() throws IOException {
    Map<Step, Integer> hit = new EnumMap<>(Step.class);
    for (int seed = 0; seed < SEEDS; seed++) {
      int call = 0;
      Life life;
      do {
        life = new Life(seed, call);
        try {
          life.play();
        } catch (AssertionError | IOException | RuntimeException e) {
          throw new AssertionFailedError("Seed " + seed + ", call " + call + ": " + e, e);
        }
        if (life.cutAt != null) {
          hit.merge(life.cutAt, 1, Integer::sum);
        }
        call++;
      } while (life.cutAt != null);
      assertTrue(call > 300, "calls in a life: " + call);
    }
    for (Step step : Step.values()) {
      assertTrue(hit.getOrDefault(step, 0) >= SEEDS, step + " was cut off too rarely: " + hit);
    }
  }

  /** One run of the work, up to the interrupted call. */
  private static final class Life {
    private final JournalFixture fixture;
    private final List<List<LogRecord>> synced = new ArrayList<>();
    private int callsLeft;
    private Step cutAt;
    private boolean copying;
    private boolean opening;
    private List<LogRecord> unsynced;
    private Journal journal;

    Life(int seed, int calls) {
      fixture = new JournalFixture(seed * 100_000L + calls);
      fixture.disk.setCapacity(ROOM_BYTES);
      callsLeft = calls;
      fixture.disk.setFaults(this::fault);
      fixture.index = new CutIndex();
    }

    private IOException fault(Operation operation, Path file) {
      boolean isSegment = file.toString().endsWith(SegmentFile.SUFFIX);
      boolean isMark = file.toString().endsWith("mark");
      Step step =
          switch (operation) {
            case OPEN, READ -> null;
            case WRITE ->
                isMark
                    ? Step.WRITING_THE_MARK
                    : !isSegment
                        ? Step.CREATING_A_FILE
                        : opening && unsynced == null && !synced.isEmpty()
                            ? Step.REWRITING_THE_LAST_BATCH
                            : copying ? Step.COPYING_NEEDED_RECORDS : Step.WRITING_A_BATCH;
            case FORCE ->
                isMark
                    ? Step.SYNCING_THE_MARK
                    : isSegment ? Step.SYNCING_A_BATCH : Step.CREATING_A_FILE;
            case NAME -> isSegment ? Step.DELETING_A_FILE : Step.RENAMING_A_FILE;
            case SYNC_DIRECTORY -> Step.SYNCING_A_DIRECTORY;
          };
      return step != null && cut(step) ? new IOException("the power is cut") : null;
    }

    private boolean cut(Step step) {
      if (cutAt != null) {
        return true;
      }
      if (callsLeft-- > 0) {
        return false;
      }
      cutAt = step;
      return true;
    }

    void play() throws IOException {
      try {
        live();
      } catch (IOException cutOff) {
        assertTrue(cutAt != null, cutOff.toString());
      }
      Step at = cutAt;
      fixture.disk.setFaults((operation, file) -> null);
      fixture.index = new MemoryIndex();
      fixture.disk.crash();
      fixture.background.drop();
      check(fixture.open());
      journal = fixture.crashAndOpen();
      append(value(0, INSTANCES + 1, "and on"));
      check(journal);
      cutAt = at;
    }

    /** Fills segments, cleans most of their records, closes the log, and opens it again. */
    private void live() throws IOException {
      open();
      append(state(1, "a state that is needed for ever"), value(1, 1, "so is this"));
      for (int i = 1; i <= INSTANCES / 2; i++) {
        append(value(0, i, "x".repeat(150)));
        if (i == 40) {
          append(state(2, "needed, too"), clean(0, 30));
        }
        rest(i);
      }
      append(clean(0, INSTANCES / 2 - 5));
      upkeep();
      journal.close();
      open();
      for (int i = INSTANCES / 2 + 1; i <= INSTANCES / 2 + 40; i++) {
        append(value(0, i, "y".repeat(150)), clean(0, i - 5));
        rest(i);
      }
      journal.close();
    }

    private void open() throws IOException {
      opening = true;
      journal = fixture.open();
      opening = false;
      fixture.background.runAll();
      stopIfCut();
    }

    private void rest(int i) throws IOException {
      if (i % 3 == 0) {
        fixture.background.runAll();
      }
      if (i % 10 == 0) {
        upkeep();
      }
      stopIfCut();
    }

    private void upkeep() throws IOException {
      for (List<LogRecord> wanted = journal.upkeep(true);
          wanted != null;
          wanted = journal.upkeep(true)) {
        copying = !wanted.isEmpty();
        append(wanted.toArray(new LogRecord[0]));
        copying = false;
      }
      fixture.background.runAll();
      stopIfCut();
    }

    /** Stops the background tasks after the crash. They must not throw an exception. */
    private void stopIfCut() throws IOException {
      if (cutAt != null) {
        throw new IOException("cut off in the background");
      }
    }

    private void append(LogRecord... records) throws IOException {
      unsynced = List.of(records);
      journal.append(unsynced);
      journal.sync();
      synced.add(unsynced);
      unsynced = null;
    }

    private void check(Journal opened) throws IOException {
      assertEquals(Map.of(), opened.damage());
      MemoryLogStore model = new MemoryLogStore();
      synced.forEach(model::append);
      if (unsynced != null) {
        MemoryLogStore more = new MemoryLogStore();
        synced.forEach(more::append);
        more.append(unsynced);
        try {
          JournalFixture.assertSame(more, opened, GROUPS, INSTANCES + 1);
          synced.add(unsynced);
          unsynced = null;
          return;
        } catch (AssertionError neverWritten) {
          unsynced = null;
        }
      }
      JournalFixture.assertSame(model, opened, GROUPS, INSTANCES + 1);
    }

    /** An index whose calls can be interrupted too. */
    private final class CutIndex implements SegmentIndex {
      private final MemoryIndex inner = new MemoryIndex();

      @Override
      public void put(long segment, List<Entry> entries, byte[] summary) throws IOException {
        cutHere(Step.INDEXING);
        inner.put(segment, entries, summary);
      }

      @Override
      public byte[] entry(long segment, int group) {
        return inner.entry(segment, group);
      }

      @Override
      public byte[] summary(long segment) {
        return inner.summary(segment);
      }

      @Override
      public List<Long> segments() {
        return inner.segments();
      }

      @Override
      public void remove(long segment) throws IOException {
        cutHere(Step.REMOVING_FROM_THE_INDEX);
        inner.remove(segment);
      }

      @Override
      public void close() {}

      private void cutHere(Step step) throws IOException {
        if (cut(step)) {
          throw new IOException("the power is cut");
        }
      }
    }
  }
}
