package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.PageReader.Page;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Reads the records of an open RocksDB and of its snapshots. Starts a compaction if deleted keys
 * slow the reads down. Thread: any.
 */
final class RocksReader {
  /**
   * A query from a snapshot that asks for more rows reads the tables in larger parts, and leaves
   * the block cache to the commands. That saves about a third of its processor time.
   */
  private static final int FEW_ROWS = 256;

  private static final int READ_AHEAD_BYTES = 64 << 10;

  private final RocksDB db;
  private final RocksGuard guard;
  private final SpaceControl space;
  private final RocksWriter writer;
  private final BackgroundRate background;
  private final Tombstones tombstones;
  private final CompactRangeOptions compacting;
  private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();

  RocksReader(RocksDB db, RocksGuard guard, Budget budget, SpaceControl space, RocksWriter writer) {
    this.db = db;
    this.guard = guard;
    this.space = space;
    this.writer = writer;
    this.background = budget.background;
    this.tombstones = new Tombstones(budget.compactions);
    this.compacting =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setAllowWriteStall(true)
            // Otherwise a file can move to the last level together with its tombstones.
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
            .setCanceled(false);
  }

  /** Returns the last stored instance; 0 for an empty database. */
  long storedInstance() throws IOException {
    byte[] record = get(RocksFiles.APPLIED, null, true);
    if (record == null && !isEmpty()) {
      throw new DamageException("the record of its last instance is missing");
    }
    if (record != null && Longs.fromByteArray(record) == 0) {
      throw new DamageException("the node has stopped in the middle of a large change");
    }
    return record == null ? 0 : Longs.fromByteArray(record);
  }

  private boolean isEmpty() throws IOException {
    return guard.use(() -> {
      try (RocksIterator disk = db.newIterator()) {
        disk.seekToFirst();
        disk.status();
        return !disk.isValid();
      }
    });
  }

  byte @Nullable [] get(byte[] key, @Nullable Snapshot snapshot, boolean fillsCache)
      throws IOException {
    return guard.<byte @Nullable []>use(() -> {
      if (snapshot == null) {
        return db.get(key);
      }
      try (ReadOptions reading = new ReadOptions().setSnapshot(snapshot).setFillCache(fillsCache)) {
        return db.get(reading, key);
      }
    });
  }

  /** Like {@link RocksDatabase#page}, for the records of a snapshot. */
  List<Row> page(byte[] from, byte[] to, int limit, Snapshot snapshot) throws IOException {
    if (writer.isStopping()) {
      throw new IOException(
          "the node is stopping", new CancellationException("the node is stopping"));
    }
    if (limit <= 0 || !Keys.isBefore(from, to)) {
      return List.of();
    }
    return guard.use(() -> {
      try (ReadOptions reading = new ReadOptions().setSnapshot(snapshot).setFillCache(false)) {
        return new PageReader(new Span(from, to, false), limit, new Changes())
            .read(db, reading)
            .rows();
      }
    });
  }

  /** Like {@link RocksDatabase#page}, for the stored records with some changes. */
  List<Row> page(Span span, int limit, Changes changes, @Nullable Snapshot snapshot)
      throws IOException {
    if (limit <= 0 || span.isEmpty()) {
      return List.of();
    }
    PageReader reader = new PageReader(span, limit, changes);
    return guard.use(() -> {
      try (ReadOptions reading =
          new ReadOptions()
              .setSnapshot(snapshot)
              .setMaxSkippableInternalKeys(Tombstones.TOLERATED)) {
        if (snapshot != null && limit > FEW_ROWS) {
          reading.setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
        }
        return reader.read(db, reading).rows();
      } catch (RocksDBException failure) {
        Status status = failure.getStatus();
        if (status == null || status.getCode() != Status.Code.Incomplete) {
          throw failure;
        }
        return readOverTombstones(reader, snapshot);
      }
    });
  }

  private List<Row> readOverTombstones(PageReader reader, @Nullable Snapshot snapshot)
      throws RocksDBException {
    long began = System.nanoTime();
    try (ReadOptions reading = new ReadOptions().setSnapshot(snapshot)) {
      Page page = reader.read(db, reading);
      Span read = page.read();
      tombstones.onSlowRead(System.nanoTime() - began, () -> compact(read.from(), read.to()));
      return page.rows();
    }
  }

  private void compact(byte[] from, byte[] to) throws IOException {
    if (space.waitsForCheckpoints()) {
      return; // Further slow reads ask again.
    }
    guard.call(() -> {
      writer.requireNoBackgroundError(); // The compaction begins with a flush.
      background.beginWait(); // Each read of the range is slow until then.
      try {
        db.compactRange(db.getDefaultColumnFamily(), from, to, compacting);
      } finally {
        background.endWait();
      }
    });
  }

  Snapshot snapshot() throws IOException {
    return guard.use(() -> {
      Snapshot snapshot = db.getSnapshot();
      snapshots.add(snapshot);
      return snapshot;
    });
  }

  void release(Snapshot snapshot) {
    guard.ifOpen(() -> {
      if (snapshots.remove(snapshot)) {
        db.releaseSnapshot(snapshot);
      }
    });
  }

  /** Ends a running compaction, so that the database can be closed. */
  void cancelCompaction() {
    compacting.setCanceled(true);
  }

  /** Releases all snapshots. No other call may run. */
  void close() {
    snapshots.forEach(db::releaseSnapshot);
    snapshots.clear();
    compacting.close();
  }
}
