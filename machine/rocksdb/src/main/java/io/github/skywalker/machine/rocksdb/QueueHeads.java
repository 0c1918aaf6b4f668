package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets a read begin where the last one has found its first record. Otherwise each read of a queue
 * would step over all records that were deleted before its head. A range counts as a queue when the
 * first record of a read is deleted. It must be told of each put. Thread: that of its owner.
 */
final class QueueHeads {
  // These bound the heap of a database, and the time of a put.
  private static final int MAX_QUEUES = 16;
  private static final int MAX_OTHER_READS = 2;
  private static final int MAX_KEY_BYTES = 256;

  private static final class Head {
    /** Has no records. */
    Span empty;

    /** The record that the last read has found after that span; null if there was none. */
    byte @Nullable [] first;

    Head(Span empty) {
      this.empty = empty;
    }

    boolean hasStartOf(Span span) {
      return span.isDescending() == empty.isDescending()
          && (span.isDescending()
              ? !Keys.isBefore(span.to(), empty.from()) && !Keys.isBefore(empty.to(), span.to())
              : !Keys.isBefore(span.from(), empty.from())
                  && !Keys.isBefore(empty.to(), span.from()));
    }

    /** Returns the part of a span after the empty one. */
    Span restOf(Span span) {
      return span.isDescending()
          ? new Span(span.from(), empty.from(), true)
          : new Span(empty.to(), span.to(), false);
    }

    /** Lets the empty span end where a record is. */
    void endAt(byte[] key) {
      empty =
          empty.isDescending()
              ? new Span(Keys.after(key), empty.to(), true)
              : new Span(empty.from(), key, false);
    }

    void extendOver(Span span) {
      empty =
          empty.isDescending()
              ? new Span(span.from(), empty.to(), true)
              : new Span(empty.from(), span.to(), false);
    }
  }

  /** The last used one is last in both. */
  private final List<Head> queues = new ArrayList<>(0);

  private final List<Head> otherReads = new ArrayList<>(0);

  /**
   * Reads the first records of a span.
   *
   * @param reader returns the first records of a span, and none only if it is empty
   */
  List<Row> read(Span span, Function<Span, List<Row>> reader) {
    if (span.isEmpty() || Math.max(span.from().length, span.to().length) > MAX_KEY_BYTES) {
      return reader.apply(span);
    }
    Head head = queueAt(span);
    Span rest = head == null ? span : head.restOf(span);
    if (rest.isEmpty()) {
      return List.of();
    }
    List<Row> rows = reader.apply(rest);
    byte[] first = rows.isEmpty() ? null : rows.getFirst().key();
    if (first != null && first.length > MAX_KEY_BYTES) {
      return rows;
    }
    if (head == null) {
      head = new Head(span);
      add(otherReads, head, MAX_OTHER_READS);
    }
    head.first = first;
    if (first == null) {
      head.extendOver(span);
    } else {
      head.endAt(first);
    }
    return rows;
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

  void onPut(byte[] key) {
    endAt(queues, key);
    endAt(otherReads, key);
  }

  private static void endAt(List<Head> heads, byte[] key) {
    for (int i = heads.size() - 1; i >= 0; i--) {
      if (heads.get(i).empty.contains(key)) {
        heads.get(i).endAt(key);
        if (key.length > MAX_KEY_BYTES) {
          heads.remove(i);
        }
      }
    }
  }

  void onDelete(byte[] key) {
    for (int i = otherReads.size() - 1; i >= 0; i--) {
      if (Arrays.equals(key, otherReads.get(i).first)) {
        add(queues, otherReads.remove(i), MAX_QUEUES);
        return;
      }
    }
  }
}
