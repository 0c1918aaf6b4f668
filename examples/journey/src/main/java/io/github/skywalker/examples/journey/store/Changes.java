package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Layout;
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

  /** A range counts this much, because each read checks all ranges. */
  private static final int RANGE_BYTES = 256 << 10;

  /** The new value of a record; null if the record is deleted. */
  static final class Change {
    final byte[] key;
    byte @Nullable [] value;

    private Change(byte[] key) {
      this.key = key;
    }
  }

  /** The keys from one key up to another, which is excluded. */
  record Range(byte[] from, byte[] to) {
    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }
  }

  private final Map<Bytes, Change> byKey = new HashMap<>();
  private final List<Range> ranges = new ArrayList<>();

  /** The same changes. They are sorted only when a read needs them. */
  private final NavigableMap<byte[], Change> sorted = new TreeMap<>(Arrays::compareUnsigned);

  private final List<Change> unsorted = new ArrayList<>();
  private long bytes;

  long bytes() {
    return bytes;
  }

  /** Sets a record, or deletes it if the value is null. */
  void put(byte[] key, byte @Nullable [] value) {
    Change added = new Change(key);
    Change change = byKey.putIfAbsent(new Bytes(key), added);
    if (change == null) {
      change = added;
      unsorted.add(added);
      bytes += (long) RECORD_OVERHEAD + key.length;
    }
    bytes += (value == null ? 0 : value.length) - (change.value == null ? 0L : change.value.length);
    change.value = value;
  }

  void deleteRange(byte[] from, byte[] to) {
    Collection<Change> covered = between(from, to);
    covered.forEach(change -> byKey.remove(new Bytes(change.key)));
    covered.clear();
    ranges.add(new Range(from, to));
    bytes += RANGE_BYTES;
  }

  /** Returns the change of a record; null if it is unchanged. */
  @Nullable Change find(byte[] key) {
    Change change = byKey.get(new Bytes(key));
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

  /** Returns a sorted view of the changes in a range. */
  Collection<Change> between(byte[] from, byte[] to) {
    unsorted.forEach(change -> sorted.put(change.key, change));
    unsorted.clear();
    return sorted.subMap(from, to).values();
  }

  /** Adds all changes to a batch. Other threads may call {@link #find} meanwhile. */
  void addTo(WriteBatch batch) throws RocksDBException {
    for (Range range : ranges) {
      batch.deleteRange(range.from(), range.to());
    }
    List<Change> all = new ArrayList<>(sorted.values());
    all.addAll(unsorted);
    for (Change change : inKeyOrder(all)) {
      if (change.value == null) {
        batch.delete(change.key);
      } else {
        batch.put(change.key, change.value);
      }
    }
  }

  /**
   * Sorts changes, because RocksDB inserts them faster in order. Comparing keys all over the heap
   * is slow, so an array of their ranks is sorted first.
   */
  private static Change[] inKeyOrder(List<Change> changes) {
    long[] ranks = new long[changes.size()];
    for (int i = 0; i < ranks.length; i++) {
      ranks[i] = (Layout.rank(changes.get(i).key) << 31) | i;
    }
    Arrays.sort(ranks);
    Change[] ordered = new Change[ranks.length];
    int start = 0;
    for (int i = 0; i < ranks.length; i++) {
      ordered[i] = changes.get((int) (ranks[i] & Integer.MAX_VALUE));
      if (i + 1 == ranks.length || ranks[i + 1] >>> 31 != ranks[i] >>> 31) {
        Arrays.sort(ordered, start, i + 1, (a, b) -> Arrays.compareUnsigned(a.key, b.key));
        start = i + 1;
      }
    }
    return ordered;
  }
}
