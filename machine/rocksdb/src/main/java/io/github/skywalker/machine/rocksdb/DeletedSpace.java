package io.github.skywalker.machine.rocksdb;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Frees the space of the deleted and overwritten records of one database while the disk is full.
 * RocksDB itself compacts only after further writes, and these are refused then.
 *
 * <p>A pass moves all deletions to the last level. It works in slices, so that checkpoints can
 * release the old tables in between. Thread: any.
 */
final class DeletedSpace {
  /** The size of the writes without a deletion that are worth a further pass. */
  private static final long LEAST_WRITTEN_BYTES = 1 << 20;

  private final RocksDB db;
  private final SharedVolume volume;
  private final CompactRangeOptions how =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setAllowWriteStall(true)
          .setCanceled(false);

  /** Whether a pass waits for its turn, or is in progress. */
  private volatile boolean isDue;

  /**
   * Whether records were deleted since the last pass began, or may be in the files at the start.
   */
  private volatile boolean hasDeletions = true;

  /** The size of the writes since the last pass began. Each may have overwritten a value. */
  private final AtomicLong writtenBytes = new AtomicLong();

  /** The first key of the next slice; null between two passes. */
  private volatile byte @Nullable [] next;

  DeletedSpace(RocksDB db, SharedVolume volume) {
    this.db = db;
    this.volume = volume;
  }

  void onWritten(Changes changes) {
    writtenBytes.addAndGet(changes.bytes());
    if (changes.hasDeletions()) {
      hasDeletions = true;
    }
  }

  boolean isDue() {
    if ((hasDeletions || writtenBytes.get() >= LEAST_WRITTEN_BYTES)
        && volume.isDeletedSpaceWanted()) {
      isDue = true;
    }
    return isDue;
  }

  /** Compacts the next tables. After a failure, the next call tries the same ones. */
  void compactSlice() throws RocksDBException {
    byte[] from = next;
    if (from == null) {
      hasDeletions = false;
      writtenBytes.set(0);
      from = new byte[] {0};
      next = from;
    }
    byte[] to = endOfSlice(from);
    if (to != null) {
      db.compactRange(db.getDefaultColumnFamily(), from, to, how);
    }
    next = to == null ? null : Keys.after(to);
    isDue = to != null;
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
    for (int i = 0; i < tables.size() && bytes < volume.limits.compactionBytes(); i++) {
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
