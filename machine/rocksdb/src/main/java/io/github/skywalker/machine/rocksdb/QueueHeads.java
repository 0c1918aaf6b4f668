package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a read begin where the last one has found its first record. Otherwise each read of a queue
 * would step over all records that were deleted before its head. A range counts as a queue when the
 * first record of a read is deleted. Its next records are then read ahead, so that most reads need
 * no search. It must be told of each change. Thread: that of its owner.
 */
final class QueueHeads {
  // These bound the heap of a database, and the time of a put.
  private static final int MAX_QUEUES = 16;
  private static final int MAX_OTHER_READS = 2;
  private static final int MAX_KEY_BYTES = 256;
  private static final int MAX_BYTES_AHEAD = 32 << 10;

  /** Reads the records that no head has. */
  interface Reader {
    /** Like {@link RocksDatabase#page}. Without reading ahead, the first record suffices. */
    List<Row> read(Span span, int limit);
  }

  private final class Head {
    /** Has no records but {@link #rows}. */
    Span known;

    /** By their keys, in the order of reading. */
    final NavigableMap<byte[], Row> rows;

    long bytes;

    /** The first record of the last read; null if there was none. */
    byte @Nullable [] first;

    /** The number of records that the next search reads; 0 until a first record is deleted. */
    int ahead;

    Head(Span span) {
      this.known = span.start();
      this.rows = new TreeMap<>(span::compare);
    }

    boolean hasStartOf(Span span) {
      byte[] start = span.isDescending() ? span.to() : span.from();
      return span.isDescending() == known.isDescending()
          && !Keys.isBefore(start, known.from())
          && !Keys.isBefore(known.to(), start);
    }

    List<Row> read(Span span, int limit, Reader reader) {
      List<Row> found = new ArrayList<>();
      for (Row row : rows.values()) {
        if (found.size() == limit) {
          break;
        } else if (span.contains(row.key())) {
          found.add(row);
        }
      }
      Span rest =
          span.isDescending()
              ? new Span(span.from(), known.from(), true)
              : new Span(known.to(), span.to(), false);
      int missing = limit - found.size();
      if (missing > 0 && !rest.isEmpty()) {
        int count = Math.max(missing, ahead);
        List<Row> next = reader.read(rest, count);
        found.addAll(next.subList(0, Math.min(missing, next.size())));
        extend(rest, next, count);
      }
      first = found.isEmpty() ? null : found.getFirst().key();
      first = first != null && first.length <= MAX_KEY_BYTES ? first : null;
      return found;
    }

    /** Takes the result of a search in the keys after the known ones. */
    private void extend(Span rest, List<Row> next, int count) {
      int kept = 0;
      while (kept < next.size() && keep(next.get(kept))) {
        kept++;
      }
      if (kept == next.size() && kept < count) {
        known = known.upToEndOf(rest);
      } else if (kept < next.size() && next.get(kept).key().length <= MAX_KEY_BYTES) {
        known = known.upTo(next.get(kept).key());
      } else if (kept > 0) {
        known = known.through(next.get(kept - 1).key());
      }
      if (ahead > 0) {
        ahead = Math.max(1, kept == count ? 2 * kept : kept);
      }
    }

    /** Adds a record that {@link #rows} lacks, and returns whether there was room. */
    private boolean keep(Row row) {
      if (ahead == 0 || row.key().length > MAX_KEY_BYTES || bytes + sizeOf(row) > MAX_BYTES_AHEAD) {
        return false;
      }
      rows.put(row.key(), row);
      bytes += sizeOf(row);
      return true;
    }

    void remove(byte[] key) {
      Row row = rows.remove(key);
      bytes -= row == null ? 0 : sizeOf(row);
    }

    /** Lets the known keys end where a record is. */
    void endAt(byte[] key) {
      while (!rows.isEmpty() && known.compare(rows.lastKey(), key) >= 0) {
        remove(rows.lastKey());
      }
      known = known.upTo(key);
    }

    void onFirstDeleted(byte[] key) {
      ahead = readsAhead ? Math.max(ahead, 1) : 0;
      if (known.endsAt(key)) {
        known = known.through(key);
      }
    }
  }

  private final boolean readsAhead;

  /** The last used one is last in both. */
  private final List<Head> queues = new ArrayList<>(0);

  private final List<Head> otherReads = new ArrayList<>(0);

  QueueHeads(boolean readsAhead) {
    this.readsAhead = readsAhead;
  }

  private static long sizeOf(Row row) {
    return (long) Transaction.ROW_BYTES + row.key().length + row.value().length;
  }

  /** Reads the first records of a span. The limit must be positive. */
  List<Row> read(Span span, int limit, Reader reader) {
    if (span.isEmpty() || Math.max(span.from().length, span.to().length) > MAX_KEY_BYTES) {
      return reader.read(span, limit);
    }
    Head head = queueAt(span);
    if (head == null) {
      head = new Head(span);
      add(otherReads, head, MAX_OTHER_READS);
    }
    return head.read(span, limit, reader);
  }

  private @Nullable Head queueAt(Span span) {
    for (int i = queues.size() - 1; i >= 0; i--) {
      if (queues.get(i).hasStartOf(span)) {
        queues.add(queues.remove(i));
        return queues.getLast();
      }
    }
    return null;
  }

  private static void add(List<Head> heads, Head head, int most) {
    if (heads.size() == most) {
      heads.removeFirst();
    }
    heads.add(head);
  }

  /** Returns whether a key is known to have no record. */
  boolean lacks(byte[] key) {
    for (int i = 0; i < queues.size(); i++) {
      if (queues.get(i).known.contains(key)) {
        return !queues.get(i).rows.containsKey(key);
      }
    }
    return false;
  }

  void onPut(byte[] key, byte[] value) {
    onPut(queues, key, value);
    onPut(otherReads, key, value);
  }

  @NotInlined
  private static void onPut(List<Head> heads, byte[] key, byte[] value) {
    for (int i = heads.size() - 1; i >= 0; i--) {
      Head head = heads.get(i);
      if (head.known.contains(key)) {
        head.remove(key);
        if (key.length > MAX_KEY_BYTES) {
          heads.remove(i);
        } else if (!head.keep(new Row(key, value))) {
          head.endAt(key);
        }
      }
    }
  }

  @NotInlined
  void onDelete(byte[] key) {
    for (int i = otherReads.size() - 1; i >= 0; i--) {
      if (Arrays.equals(key, otherReads.get(i).first)) {
        add(queues, otherReads.remove(i), MAX_QUEUES);
        break;
      }
    }
    for (int i = 0; i < queues.size(); i++) {
      Head head = queues.get(i);
      head.remove(key);
      if (Arrays.equals(key, head.first)) {
        head.onFirstDeleted(key);
      }
    }
  }

  /** Returns the heap of the records that were read ahead. */
  long bytes() {
    long sum = 0;
    for (int i = 0; i < queues.size(); i++) {
      sum += queues.get(i).bytes;
    }
    return sum;
  }

  /** Drops the records that were read ahead. No queue has any again before its next deletion. */
  void dropRecords() {
    for (Head head : queues) {
      head.ahead = 0;
      if (!head.rows.isEmpty()) {
        head.endAt(head.rows.firstKey());
      }
    }
  }
}
