package io.github.skywalker.machine.rocksdb;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Limits the writes to one database to the {@link CompactionPace}. Thread: the one that writes,
 * unless a method says otherwise.
 */
final class WriteDelay {

  /** The backlog changes only with a flush, so it is measured after this amount of writes. */
  private static final long MEASURED_BYTES = 256 << 10;

  /** A batch should not cause a longer delay than this fraction of a second. */
  private static final int BATCHES_PER_SECOND = 50;

  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RocksDB db;
  private volatile int tables;
  private long unmeasuredBytes;
  private long nextWrite = System.nanoTime();

  WriteDelay(RocksDB db) {
    this.db = db;
  }

  /** Returns the backlog at its last measurement. Thread: any. */
  int tables() {
    return tables;
  }

  /** The database must be open. Thread: any. */
  int measure() throws RocksDBException {
    int now =
        CompactionPace.backlog(
            Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0")),
            db.getLongProperty("rocksdb.estimate-pending-compaction-bytes"));
    tables = now;
    return now;
  }

  /** Returns the size up to which changes should be written together. Thread: any. */
  long batchBytes() {
    return CompactionPace.ofWrites(tables) / BATCHES_PER_SECOND;
  }

  /** Waits until the earlier writes have had their time. */
  void awaitTurn() {
    for (long left = nextWrite - System.nanoTime();
        left > 0 && !Thread.currentThread().isInterrupted();
        left = nextWrite - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Counts a write that has begun at a time. The database must be open. */
  void onWritten(long bytes, long begunAt) throws RocksDBException {
    unmeasuredBytes += bytes;
    if (unmeasuredBytes >= MEASURED_BYTES) {
      unmeasuredBytes = 0;
      var _ = measure();
    }
    nextWrite =
        begunAt + Math.min(MAX_DELAY_NANOS, (long) (1e9 * bytes / CompactionPace.ofWrites(tables)));
  }
}
