package io.github.skywalker.machine.rocksdb;

import com.google.common.collect.Iterables;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Changes of records that are not written yet. Deleted ranges take effect before the rest. */
final class Changes {
  private static final int RECORD_OVERHEAD = 128;
  private static final int TOLERATED_DELETIONS = 256;

  /** Each widening of the sorted kinds visits all unsorted changes again. */
  private static final int MAX_WIDENINGS = 4;

  /** A range counts this much, because each read checks all ranges. */
  private static final int RANGE_BYTES = 256 << 10;

  /** The new value of a record; null if the record is deleted. */
  static final class Change {
    final byte[] key;
    byte @Nullable [] value;

    /** Whether the key is known to have had no record before these changes. */
    private boolean isNew;

    private Change(byte[] key) {
      this.key = key;
    }

    private boolean needsWrite() {
      return value != null || !isNew;
    }
  }

  /** The keys from one key up to another, which is excluded. */
  record Range(byte[] from, byte[] to) {
    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }
  }

  /** It is comparable, so that a HashMap stays fast when hash codes collide. */
  private record Key(byte[] bytes, int hash) implements Comparable<Key> {
    Key(byte[] bytes) {
      this(bytes, Keys.hash(bytes));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public int compareTo(Key other) {
      return Arrays.compareUnsigned(bytes, other.bytes);
    }
  }

  private final Map<Key, Change> byKey = new HashMap<>();
  private final List<Range> ranges = new ArrayList<>();

  /** The same changes. They are sorted only when a read needs them. */
  private final NavigableMap<byte[], Change> sorted = new TreeMap<>(Arrays::compareUnsigned);

  private final List<Change> unsorted = new ArrayList<>();

  /** So many of the unsorted changes lie outside of the kinds that were read. */
  private int passedOver;

  /**
   * The first two bytes of all keys that reads have asked for, as a range. Tables read the order of
   * their timers after each instance, and that must not sort their rows.
   */
  private int lowestKind = Integer.MAX_VALUE;

  private int highestKind;
  private int widenings;
  private long bytes;
  private boolean hasDeletions;
  private boolean slowsRanges;

  boolean hasDeletions() {
    return hasDeletions;
  }

  /** Returns whether the read of a range has stepped over many deleted records. */
  boolean slowsRanges() {
    return slowsRanges;
  }

  /** Notes the number of deleted records that one read has stepped over. */
  void onSkipped(int deletions) {
    slowsRanges |= deletions > TOLERATED_DELETIONS;
  }

  long bytes() {
    return bytes;
  }

  /** Sets a record, or deletes it if the value is null. */
  void put(byte[] key, byte @Nullable [] value) {
    put(key, value, false);
  }

  /**
   * Like the other {@code put}.
   *
   * @param wasMissing whether the key is known to have no record now. If it is deleted again within
   *     these changes, like most entries of a queue, RocksDB needs no tombstone for it.
   */
  @NotInlined
  void put(byte[] key, byte @Nullable [] value, boolean wasMissing) {
    Change added = new Change(key);
    Change change = byKey.putIfAbsent(new Key(key), added);
    if (change == null) {
      change = added;
      change.isNew = wasMissing;
      unsorted.add(added);
      bytes += (long) RECORD_OVERHEAD + key.length;
    }
    bytes += (value == null ? 0 : value.length) - (change.value == null ? 0L : change.value.length);
    change.value = value;
    hasDeletions |= value == null;
  }

  void deleteRange(byte[] from, byte[] to) {
    Collection<Change> covered = between(from, to);
    covered.forEach(change -> byKey.remove(new Key(change.key)));
    covered.clear();
    ranges.add(new Range(from, to));
    bytes += RANGE_BYTES;
    hasDeletions = true;
  }

  /** Returns the change of a record; null if it is unchanged. */
  @NotInlined
  @Nullable Change find(byte[] key) {
    Change change = byKey.isEmpty() ? null : byKey.get(new Key(key));
    return change == null && rangeOf(key) != null ? new Change(key) : change;
  }

  /** Returns a deleted range that contains a key, or null. */
  @Nullable Range rangeOf(byte[] key) {
    for (int i = 0; i < ranges.size(); i++) {
      if (ranges.get(i).contains(key)) {
        return ranges.get(i);
      }
    }
    return null;
  }

  /** Returns the keys of a span after a deleted range with which it begins, or null. */
  @Nullable Span afterLeadingRange(Span span) {
    for (Range range : ranges) {
      if (!span.isDescending() && range.contains(span.from())) {
        return new Span(range.to(), span.to(), false);
      } else if (span.isDescending()
          && Keys.isBefore(range.from(), span.to())
          && !Keys.isBefore(range.to(), span.to())) {
        return new Span(span.from(), range.from(), true);
      }
    }
    return null;
  }

  /** Returns a sorted view of the changes in a range. */
  Collection<Change> between(byte[] from, byte[] to) {
    return between(new Span(from, to, false));
  }

  /** Returns a view of the changes in a span, in its order. */
  @NotInlined
  Collection<Change> between(Span span) {
    sortKinds(kindOf(span.from()), kindOf(span.to()));
    if (sorted.isEmpty()) {
      return sorted.values();
    }
    NavigableMap<byte[], Change> part = sorted.subMap(span.from(), true, span.to(), false);
    return (span.isDescending() ? part.descendingMap() : part).values();
  }

  private void sortKinds(int lowest, int highest) {
    if (lowest < lowestKind || highest > highestKind) {
      boolean sortsAll = ++widenings > MAX_WIDENINGS;
      lowestKind = sortsAll ? 0 : Math.min(lowestKind, lowest);
      highestKind = sortsAll ? Integer.MAX_VALUE : Math.max(highestKind, highest);
      passedOver = 0;
    }
    for (int i = passedOver; i < unsorted.size(); i++) {
      Change change = unsorted.get(i);
      int kind = kindOf(change.key);
      if (kind >= lowestKind && kind <= highestKind) {
        sorted.put(change.key, change);
      } else {
        unsorted.set(passedOver++, change);
      }
    }
    unsorted.subList(passedOver, unsorted.size()).clear();
  }

  /** Returns the first two bytes of a key. A higher key has no lower kind. */
  private static int kindOf(byte[] key) {
    return (key.length > 0 ? (key[0] & 0xFF) << Byte.SIZE : 0)
        | (key.length > 1 ? key[1] & 0xFF : 0);
  }

  List<Range> ranges() {
    return ranges;
  }

  /** Returns the changes of single records, in no order. */
  Collection<Change> records() {
    return byKey.values();
  }

  /** Adds all changes to a batch. Other threads may call {@link #find} meanwhile. */
  void addTo(WriteBatch batch) throws RocksDBException {
    for (Range range : ranges) {
      batch.deleteRange(range.from(), range.to());
    }
    Change[] others = unsorted.stream().filter(Change::needsWrite).toArray(Change[]::new);
    KeySort.sort(others); // RocksDB inserts them faster in order.
    for (Change change : Iterables.concat(sorted.values(), Arrays.asList(others))) {
      if (change.value != null) {
        batch.put(change.key, change.value);
      } else if (change.needsWrite()) {
        batch.delete(change.key);
      }
    }
  }
}
