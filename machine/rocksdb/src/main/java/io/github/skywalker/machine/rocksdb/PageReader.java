package io.github.skywalker.machine.rocksdb;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Reads the first records of a range: those in RocksDB, merged with unwritten changes. */
record PageReader(Span span, int limit, Changes changes) {
  private static final int PAGE_BYTES = 1 << 20;

  /** The records, and the part of the span that was read from RocksDB. */
  record Page(List<Row> rows, Span read) {}

  Page read(RocksDB db, ReadOptions reading) throws RocksDBException {
    try (Slice end = new Slice(span.to());
        Slice start = span.isDescending() ? new Slice(span.from()) : null) {
      if (start != null) {
        reading.setIterateLowerBound(start);
      }
      try (RocksIterator disk = db.newIterator(reading.setIterateUpperBound(end))) {
        if (span.isDescending()) {
          disk.seekToLast();
        } else {
          disk.seek(span.from());
        }
        List<Row> rows = merge(disk, changes.between(span).iterator());
        return new Page(rows, disk.isValid() ? span.before(span.after(disk.key())) : span);
      }
    }
  }

  private List<Row> merge(RocksIterator disk, Iterator<Changes.Change> newer)
      throws RocksDBException {
    List<Row> page = new ArrayList<>();
    byte[] stored = nextKey(disk);
    Changes.Change changed = newer.hasNext() ? newer.next() : null;
    long bytes = 0;
    int skipped = 0;
    while (stored != null || changed != null) {
      int order = stored == null ? 1 : changed == null ? -1 : span.compare(stored, changed.key);
      byte[] key = order < 0 ? requireNonNull(stored) : requireNonNull(changed).key;
      byte[] value = order < 0 ? disk.value() : requireNonNull(changed).value;
      skipped += value == null ? 1 : 0;
      if (value != null && !RocksFiles.isReserved(key)) {
        page.add(new Row(key, value));
        bytes += key.length + value.length;
      }
      if (page.size() >= limit || bytes >= PAGE_BYTES) {
        break; // The next step could lead over many tombstones.
      }
      if (order <= 0) {
        step(disk);
        stored = nextKey(disk);
      }
      if (order >= 0) {
        changed = newer.hasNext() ? newer.next() : null;
      }
    }
    changes.onSkipped(skipped);
    return page;
  }

  private void step(RocksIterator disk) {
    if (span.isDescending()) {
      disk.prev();
    } else {
      disk.next();
    }
  }

  /** Moves an iterator out of deleted ranges, and returns its key; null at the end. */
  private byte @Nullable [] nextKey(RocksIterator disk) throws RocksDBException {
    while (disk.isValid()) {
      byte[] key = disk.key();
      Changes.Range deleted = changes.rangeOf(key);
      if (deleted == null) {
        return key;
      }
      if (span.isDescending()) {
        disk.seekForPrev(deleted.from());
        if (disk.isValid() && Arrays.equals(disk.key(), deleted.from())) {
          disk.prev();
        }
      } else {
        disk.seek(deleted.to());
      }
    }
    disk.status();
    return null;
  }
}
