package io.github.skywalker.machine.tables;

import io.github.skywalker.util.NotInlined;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges whose entries are deleted for readers, and still stored, as one call sees them. They
 * do not overlap. An entry that was written into a range later is a <em>survivor</em>, and has a
 * mark under the number of that range. A further deletion has a new number, so it ends all
 * survivors at once. Thread: apply loop.
 */
final class DeletedRanges {
  /**
   * The keys from one key up to another, which is excluded.
   *
   * @param firstMillis the time of the earliest deletion that it has absorbed, for the history
   * @param lastMillis the time of its own deletion
   */
  record Deleted(byte[] from, byte[] to, long number, long firstMillis, long lastMillis) {
    private static Deleted of(Entry entry) {
      ByteBuffer value = ByteBuffer.wrap(entry.value());
      return new Deleted(
          Arrays.copyOfRange(entry.value(), 3 * Long.BYTES, value.limit()),
          Arrays.copyOfRange(entry.key(), 1, entry.key().length),
          value.getLong(),
          value.getLong(),
          value.getLong());
    }

    private Deleted part(byte[] start, byte[] end) {
      return new Deleted(start, end, number, firstMillis, lastMillis);
    }

    /** Returns the key of the mark of a survivor. The marks sort like their entries. */
    byte[] mark(byte[] key) {
      return Layout.survivor(number, key);
    }
  }

  /**
   * The value of {@link Layout#DELETION}, which exists while any range does.
   *
   * @param ranges the number of the next range
   * @param entries the number of entries that the steps have removed
   */
  record Progress(long ranges, long entries) {
    static @Nullable Progress of(Store stored) {
      byte[] value = stored.get(Layout.DELETION);
      if (value == null) {
        return null;
      }
      ByteBuffer in = ByteBuffer.wrap(value);
      return new Progress(in.getLong(), in.getLong());
    }

    byte[] toBytes() {
      return ByteBuffer.allocate(2 * Long.BYTES).putLong(ranges).putLong(entries).array();
    }
  }

  /** No range ends after {@code from} and before {@code next}, which is null if none follows. */
  private record Found(byte[] from, @Nullable Deleted next) {}

  private final Store stored;

  /** Null until it is needed. */
  private @Nullable Boolean exist;

  /** The last search. A call usually reads and changes keys that are close to each other. */
  private @Nullable Found found;

  DeletedRanges(Store stored) {
    this.stored = stored;
  }

  @NotInlined
  boolean exist() {
    if (exist == null) {
      exist = stored.get(Layout.DELETION) != null;
    }
    return exist;
  }

  /** Returns the range that contains a key; null if there is none. */
  @Nullable Deleted containing(byte[] key) {
    Deleted next = firstEndingAfter(key);
    return next == null || Layout.isBefore(key, next.from) ? null : next;
  }

  /** Returns whether a key lies in a range, and is no survivor. */
  boolean hide(byte[] key) {
    Deleted range = containing(key);
    return range != null && stored.get(range.mark(key)) == null;
  }

  /** Returns the first range that overlaps some keys, or the last one; null if there is none. */
  @Nullable Deleted overlapping(byte[] from, byte[] to, boolean isLast) {
    Deleted range = firstEndingAfter(isLast ? to : from);
    if (range != null && Layout.isBefore(range.from, to)) {
      return range;
    }
    return isLast && exist() ? search(keyAbove(from), keyAbove(to), true) : null;
  }

  @Nullable Deleted firstEndingAfter(byte[] key) {
    if (!exist()) {
      return null;
    }
    if (found == null
        || Layout.isBefore(key, found.from)
        || (found.next != null && !Layout.isBefore(key, found.next.to))) {
      found = new Found(key, search(keyAbove(key), Layout.DELETED_END, false));
    }
    return found.next;
  }

  private static byte[] keyAbove(byte[] end) {
    return Layout.after(Layout.deleted(end));
  }

  private @Nullable Deleted search(byte[] from, byte[] to, boolean isLast) {
    List<Entry> first = stored.page(from, to, isLast, 1).entries();
    return first.isEmpty() ? null : Deleted.of(first.getFirst());
  }

  /** Hides the entries of some keys, including the survivors of earlier ranges. */
  void add(Transaction transaction, byte[] from, byte[] to) {
    long firstMillis = transaction.cause().time().toEpochMilli();
    for (Deleted earlier = overlapping(from, to, false);
        earlier != null;
        earlier = overlapping(from, to, false)) {
      firstMillis = Math.min(firstMillis, earlier.firstMillis);
      keepFrom(transaction, earlier, to);
      if (Layout.isBefore(earlier.from, from)) {
        write(transaction, earlier.part(earlier.from, from));
      }
      byte[] firstMark = earlier.mark(Layout.higher(from, earlier.from));
      byte[] endOfMarks = earlier.mark(Layout.lower(to, earlier.to));
      if (!stored.page(firstMark, endOfMarks, false, 1).entries().isEmpty()) {
        addNumbered(transaction, firstMark, endOfMarks, firstMillis);
      }
    }
    addNumbered(transaction, from, to, firstMillis);
    transaction.cause().notes().deletedRange(from);
  }

  private void addNumbered(Transaction transaction, byte[] from, byte[] to, long firstMillis) {
    long now = transaction.cause().time().toEpochMilli();
    Progress before = Progress.of(stored);
    Progress progress = before == null ? new Progress(0, 0) : before;
    write(transaction, new Deleted(from, to, progress.ranges, firstMillis, now));
    var _ =
        stored.replace(
            Layout.DELETION, new Progress(progress.ranges + 1, progress.entries).toBytes());
    exist = true;
  }

  /** Drops the part of a range before a key, which may be all of it. */
  void keepFrom(Transaction transaction, Deleted range, byte[] key) {
    if (Layout.isBefore(key, range.to)) {
      write(transaction, range.part(key, range.to));
    } else {
      transaction.setRecordOfDeletion(Layout.deleted(range.to), null);
      found = null;
    }
  }

  private void write(Transaction transaction, Deleted range) {
    transaction.setRecordOfDeletion(
        Layout.deleted(range.to),
        ByteBuffer.allocate(3 * Long.BYTES + range.from.length)
            .putLong(range.number)
            .putLong(range.firstMillis)
            .putLong(range.lastMillis)
            .put(range.from)
            .array());
    found = null;
  }
}
