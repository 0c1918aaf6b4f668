package io.github.skywalker.storage;

import static io.github.skywalker.storage.LogRecord.EMPTY;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Frees the oldest segment, and then the next one. If a segment contains few needed records, copies
 * them to the end of the log first.
 *
 * <p>Only the oldest segment is freed. So a record is never deleted before the older records that
 * it has replaced, and the batches of the log stay consecutive. Thread: log writer, and only when
 * all batches are synced.
 */
final class Reclaimer {

  /** The maximum size of the copies in one step, because an append may have to wait for them. */
  private static final int MAX_COPY_BYTES = 256 << 10;

  /** Under load, the log must grow by this many bytes for each copied byte. */
  private static final int APPENDED_FOR_EACH_COPIED = 2;

  private final JournalIndex index;
  private final int segmentBytes;
  private final Consumer<Segment> retire;
  private final LogDamage damage;
  private @Nullable Pass pass;
  private long estimatedAt = -1;
  private int estimatedSegments;
  private long estimatedDeletions;
  private long copiedAt;

  Reclaimer(JournalIndex index, int segmentBytes, Consumer<Segment> retire, LogDamage damage) {
    this.index = index;

    this.segmentBytes = segmentBytes;
    this.retire = retire;
    this.damage = damage;
  }

  /**
   * Frees all segments that can be freed at once.
   *
   * @param idle whether no record waits to be appended
   * @param logBytes the total size of all batches that were ever appended
   * @return the next records to append; null if there are none
   */
  @Nullable List<LogRecord> next(boolean idle, long logBytes) throws IOException {
    while (true) {
      Segment[] sealed = index.sealed();
      if (sealed.length == 0) {
        return null;
      }
      Segment oldest = sealed[0];
      if (pass == null && index.neededBytes(oldest) == 0) {
        retire.accept(oldest);
        continue;
      }
      if (pass == null) {
        if (!isWorthCopying(sealed, idle, logBytes)) {
          return null;
        }
        pass = new Pass(oldest);
      }
      if (!idle && logBytes - copiedAt < (long) APPENDED_FOR_EACH_COPIED * MAX_COPY_BYTES) {
        return null;
      }
      List<LogRecord> copies = pass.next();
      if (!copies.isEmpty()) {
        copiedAt = logBytes;
        return copies;
      }
      pass = null;
      retire.accept(oldest);
    }
  }

  private boolean isWorthCopying(Segment[] sealed, boolean idle, long logBytes) {
    boolean due = idle ? logBytes != estimatedAt : logBytes - estimatedAt >= segmentBytes / 8;
    if (!due || sealed.length < 2) {
      return false;
    }
    estimatedAt = logBytes;
    long total = sealed[0].end();
    long needed = index.neededBytes(sealed[0]);
    // Groups delete their values also after the last segment has filled.
    boolean hasChanged =
        estimatedSegments != sealed.length || estimatedDeletions != index.deletions();
    if (2 * needed > total && hasChanged) {
      estimatedSegments = sealed.length;
      estimatedDeletions = index.deletions();
      for (int i = 1; i < sealed.length && 2 * needed > total; i++) {
        total += sealed[i].end();
        needed += index.neededBytes(sealed[i]);
      }
    }
    // The copies of these oldest segments must free at least their own size.
    return 2 * needed <= total;
  }

  /** Copies the needed records of one segment, in several steps. */
  private final class Pass {
    private final Segment segment;
    private int at;
    private int entry;
    private boolean inValues;

    Pass(Segment segment) {
      this.segment = segment;
    }

    /** Returns the next needed records; empty at the end of the segment. */
    List<LogRecord> next() throws IOException {
      List<LogRecord> copies = new ArrayList<>();
      int bytes = 0;
      while (at < segment.groups().length && bytes < MAX_COPY_BYTES) {
        int group = segment.groups()[at];
        try {
          bytes += copyGroup(group, MAX_COPY_BYTES - bytes, copies);
        } catch (DamagedException e) {
          damage.add(group, String.valueOf(e.getMessage()));
          long last = segment.holding(at).last();
          if (inValues && last > index.cleanedUpTo(group)) {
            damage.bound(group, last);
          }
          pass = null; // The copies of this step are not written, so the next pass begins anew.
          throw e;
        }
      }
      return copies;
    }

    private int copyGroup(int group, int maxBytes, List<LogRecord> copies) throws IOException {
      int bytes = 0;
      if (!inValues) {
        bytes += copyState(group, copies);
        inValues = true;
      }
      PositionList list =
          index.neededValueBytes(segment, at) == 0
              ? null
              : index.segmentPositions.positions(segment, at);
      while (list != null && entry < list.count() && bytes < maxBytes) {
        bytes += copyValue(group, list.instance(entry), list.offset(entry), copies);
        entry++;
      }
      if (list == null || entry >= list.count()) {
        at++;
        entry = 0;
        inValues = false;
      }
      return bytes;
    }

    private int copyState(int group, List<LogRecord> copies) throws IOException {
      int bytes = 0;
      if (index.isCleanedIn(group, segment)) {
        long upTo = index.cleanedUpTo(group);
        copies.add(new LogRecord(group, LogRecord.Kind.CLEAN, upTo, EMPTY, EMPTY));
        bytes += BatchFormat.RECORD_HEADER_BYTES;
      }
      RecordPosition state = index.state(group);
      if (state != null && state.segment() == segment) {
        bytes += copy(state, group, LogRecord.Kind.STATE, 0, copies);
      }
      return bytes;
    }

    private int copyValue(int group, long instance, int offset, List<LogRecord> copies)
        throws IOException {
      RecordPosition newest = index.find(group, instance);
      if (newest == null || newest.segment() != segment || newest.offset() != offset) {
        return 0;
      }
      return copy(newest, group, LogRecord.Kind.VALUE, instance, copies);
    }

    private int copy(
        RecordPosition position,
        int group,
        LogRecord.Kind kind,
        long instance,
        List<LogRecord> copies)
        throws IOException {
      LogRecord record = RecordReader.read(position, group, kind, instance);
      if (record != null) {
        copies.add(record);
      }
      return position.length();
    }
  }
}
