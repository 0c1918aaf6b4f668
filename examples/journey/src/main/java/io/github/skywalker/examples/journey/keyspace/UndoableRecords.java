package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.machine.rocksdb.RocksSnapshot;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records whose changes can be undone, with bounded memory. The old values of the first changes
 * stay in memory. When they become too large, this class takes a snapshot, and notes only the keys
 * and ranges of the further changes. That moment differs between replicas, and affects no result.
 */
final class UndoableRecords implements Records {
  private static final int MEMORY_BYTES = 4 << 20;
  private static final int RECORD_OVERHEAD = 96;
  private static final int PAGE_ROWS = 4096;
  private static final byte[] END_OF_UNUSED = Parts.start(Parts.RESERVED_IDS);

  private final Records.Stored records;

  /** The keys, and the two ends of the ranges, that have changed since the snapshot. */
  private final Spool changed;

  /** Null as a value means that the record did not exist. */
  private Map<Bytes, byte @Nullable []> oldValues = Map.of();

  private long oldBytes;
  private @Nullable RocksSnapshot snapshot;

  /**
   * No record from this key up to {@link #END_OF_UNUSED} existed at the beginning. Null while
   * changes are final.
   */
  private byte @Nullable [] unused;

  UndoableRecords(Records.Stored records) {
    this.records = records;
    this.changed = new Spool(records, Layout.CHANGED_KEYS);
  }

  /** Makes the following changes undoable. New containers get ids above {@code lastId}. */
  void begin(long lastId) {
    unused = Parts.start(lastId + 1);
    oldValues = new HashMap<>();
  }

  /** Makes the changes final. */
  void end() {
    unused = null;
    oldValues = Map.of();
    oldBytes = 0;
    changed.clear();
    if (snapshot != null) {
      snapshot.close();
      snapshot = null;
    }
  }

  /** Restores the records as they were at {@link #begin}, and ends. */
  void undo() {
    changed.forEach(this::restoreFromSnapshot);
    oldValues.forEach((key, value) -> restore(key.array(), value));
    records.deleteRange(requireNonNull(unused), END_OF_UNUSED);
    end();
  }

  private void restoreFromSnapshot(byte[][] keyOrRange) {
    RocksSnapshot source = requireNonNull(snapshot);
    if (keyOrRange.length == 1) {
      restore(keyOrRange[0], source.get(keyOrRange[0]));
      return;
    }
    List<Row> page = source.page(keyOrRange[0], keyOrRange[1], PAGE_ROWS);
    while (!page.isEmpty()) {
      page.forEach(row -> records.put(row.key(), row.value()));
      page = source.page(Layout.after(page.get(page.size() - 1).key()), keyOrRange[1], PAGE_ROWS);
    }
  }

  private void restore(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      records.delete(key);
    } else {
      records.put(key, value);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) {
    beforeChange(key);
    records.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    beforeChange(key);
    records.delete(key);
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    if (needsOldValue(from)) {
      if (snapshot == null) {
        records.visit(from, to, row -> isKept(row.key()) || keep(row.key(), row.value()));
      }
      if (snapshot != null) {
        changed.add(from, to);
      }
    }
    records.deleteRange(from, to);
  }

  private void beforeChange(byte[] key) {
    if (needsOldValue(key) && !isKept(key) && (snapshot != null || !keep(key, records.get(key)))) {
      changed.add(key);
    }
  }

  private boolean needsOldValue(byte[] key) {
    return unused != null
        && (Arrays.compareUnsigned(key, unused) < 0
            || Arrays.compareUnsigned(key, END_OF_UNUSED) >= 0);
  }

  private boolean isKept(byte[] key) {
    return oldValues.containsKey(new Bytes(key));
  }

  /** Keeps an old value. If it does not fit, takes the snapshot instead, and returns false. */
  private boolean keep(byte[] key, byte @Nullable [] value) {
    oldBytes += (long) RECORD_OVERHEAD + key.length + (value == null ? 0 : value.length);
    if (oldBytes > MEMORY_BYTES) {
      snapshot = records.snapshot();
      return false;
    }
    oldValues.put(new Bytes(key), value);
    return true;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return records.get(key);
  }

  @Override
  public List<Row> page(byte[] from, byte[] to, int limit) {
    return records.page(from, to, limit);
  }

  @Override
  public void beforeDiskAccess() {
    records.beforeDiskAccess();
  }

  @Override
  public void beforeReading(int length) {
    records.beforeReading(length);
  }
}
