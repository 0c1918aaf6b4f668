package io.github.skywalker.machine.rocksdb;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Frees the space of the deleted records of one database while the disk is full. RocksDB itself
 * compacts only after further writes, and these are refused then.
 *
 * <p>A pass moves all deletions to the last level. It works in slices, so that checkpoints can
 * release the old tables in between. Thread: any.
 */
final class DeletedSpace {
  /** The first deletions can end the shortage. Further ones are handled for this long. */
  private static final long WANTED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final RocksDB db;
  private final long sliceBytes;
  private final CompactRangeOptions how =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setAllowWriteStall(true)
          .setCanceled(false);

  private volatile long wantedUntil = System.nanoTime();

  /** Whether a further pass is necessary. The files of an earlier process may have deletions. */
  private volatile boolean hasDeletions = true;

  /** The first key of the next slice; null between two passes. */
  private volatile byte @Nullable [] next;

  DeletedSpace(RocksDB db, VolumeLimits volume) {
    this.db = db;
    this.sliceBytes = volume.compactionBytes();
  }

  void onDeletion() {
    hasDeletions = true;
  }

  void want() {
    wantedUntil = System.nanoTime() + WANTED_NANOS;
  }

  boolean isDue() {
    return next != null || (hasDeletions && wantedUntil - System.nanoTime() > 0);
  }

  /** Compacts the next tables. After a failure, the next call tries the same ones. */
  void compactSlice() throws RocksDBException {
    byte[] from = next;
    if (from == null) {
      hasDeletions = false;
      from = new byte[] {0};
      next = from;
    }
    byte[] to = endOfSlice(from);
    if (to != null) {
      db.compactRange(db.getDefaultColumnFamily(), from, to, how);
    }
    next = to == null ? null : Keys.after(to);
  }

  /** Returns null if no table has further keys. */
  private byte @Nullable [] endOfSlice(byte[] from) {
    List<LiveFileMetaData> tables =
        db.getLiveFilesMetaData().stream()
            .filter(table -> !Keys.isBefore(table.largestKey(), from))
            .sorted(Comparator.comparing(LiveFileMetaData::largestKey, Arrays::compareUnsigned))
            .toList();
    byte[] end = null;
    long bytes = 0;
    for (int i = 0; i < tables.size() && bytes < sliceBytes; i++) {
      bytes += tables.get(i).size();
      end = tables.get(i).largestKey();
    }
    return end;
  }

  void cancel() {
    how.setCanceled(true);
  }

  void close() {
    how.close();
  }
}
