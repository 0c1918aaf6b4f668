package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.RocksFailure.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changes to an open RocksDB, and flushes its buffers. Repeats a call while RocksDB is busy
 * or the disk is full. Thread: any.
 */
final class RocksWriter {
  private static final Logger log = LoggerFactory.getLogger(RocksWriter.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * Writes skip the log of RocksDB, because the log of the group makes them durable. They fail
   * instead of stalling, because a stall on a full disk could be neither reported nor ended.
   */
  private static final WriteOptions WRITES =
      new WriteOptions().setDisableWAL(true).setNoSlowdown(true);

  private static final FlushOptions BACKGROUND_FLUSH =
      new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);

  /** Without the permission to stall writes, a flush would first wait for compactions. */
  private static final FlushOptions WAITING_FLUSH =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);

  private final RocksDB db;
  private final RocksGuard guard;
  private final Path directory;
  private final Budget budget;
  private final SharedVolume volume;
  private final SpaceControl space;
  final WriteDelay delay;
  private volatile boolean isStopping;

  RocksWriter(
      RocksDB db,
      RocksGuard guard,
      Path directory,
      Budget budget,
      SharedVolume volume,
      SpaceControl space) {
    this.db = db;
    this.guard = guard;
    this.directory = directory;
    this.budget = budget;
    this.volume = volume;
    this.space = space;
    this.delay = new WriteDelay(db);
  }

  /** Writes changes and their last instance atomically. While the disk is full, the call waits. */
  void write(Changes changes, long instance) throws IOException {
    space.delayWrite();
    if (space.isAmple() && !isStopping()) { // Otherwise compactions may be paused.
      delay.awaitTurn();
    }
    long begunAt = System.nanoTime();
    try (WriteBatch batch = new WriteBatch(Ints.saturatedCast(changes.bytes()))) {
      changes.addTo(batch);
      batch.put(RocksFiles.APPLIED, Longs.toByteArray(instance));
      repeat(() -> db.write(WRITES, batch), OnFullDisk.WAIT);
      space.deleted.onWritten(changes);
      guard.call(() -> delay.onWritten(changes.bytes(), begunAt));
      volume.onWritten(changes.bytes());
      budget.onWritten(changes.bytes());
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
  }

  private enum OnFullDisk {
    /** Waits for space, until {@link RocksWriter#beginStop}. */
    WAIT,
    FAIL
  }

  /**
   * Repeats a call while RocksDB is busy. A compaction that lacks space keeps RocksDB busy without
   * end, even if much space is free. Only the rising count of background errors shows that.
   */
  private void repeat(RocksGuard.Call call, OnFullDisk onFullDisk) throws IOException {
    long firstErrors = Long.MAX_VALUE;
    boolean wasFull = false;
    while (true) {
      try {
        guard.call(call);
        if (wasFull) {
          log.info("The database {} has disk space again", directory);
        }
        return;
      } catch (RocksFailure failure) {
        Kind kind = RocksFailure.kindOf(failure);
        if (kind != Kind.BUSY && kind != Kind.DISK_FULL) {
          throw failure;
        }
        long errors = guard.use(() -> db.getLongProperty("rocksdb.background-errors"));
        firstErrors = Math.min(firstErrors, errors);
        boolean isFull = kind == Kind.DISK_FULL || errors > firstErrors;
        if (isFull && (onFullDisk == OnFullDisk.FAIL || isStopping())) {
          throw new RocksFailure(Kind.DISK_FULL, "the disk is full", failure);
        }
        if (isFull && !wasFull) {
          wasFull = true;
          log.warn(
              "The disk of the database {} is full. Free some space; the group then continues.",
              directory);
        }
        budget.background.beginWait();
        LockSupport.parkNanos(RETRY_NANOS);
        budget.background.endWait();
      }
    }
  }

  /** From now on, no call waits for disk space, and a snapshot cannot be scanned. */
  void beginStop() {
    isStopping = true;
  }

  boolean isStopping() {
    return isStopping || budget.isStopping();
  }

  /** Starts to write the active buffer to a file, unless RocksDB is busy with earlier ones. */
  void releaseBuffer() {
    var _ =
        guard.forBudget(
            "flush its buffer",
            () -> {
              flushBuffers(BACKGROUND_FLUSH);
              return true;
            },
            false);
  }

  /**
   * Starts to write the buffers to files. On a full disk, RocksDB does so when there is space.
   * While writes are stopped, RocksDB accepts only a flush that waits for its end.
   */
  void startFlush() throws IOException {
    try {
      if (!tryToStartFlush()) {
        flushUnlessFull();
      }
    } catch (RocksFailure failure) {
      if (RocksFailure.kindOf(failure) != Kind.DISK_FULL) {
        throw failure;
      }
    }
  }

  private boolean tryToStartFlush() throws IOException {
    try {
      guard.call(() -> flushBuffers(BACKGROUND_FLUSH));
      return true;
    } catch (RocksFailure failure) {
      if (RocksFailure.kindOf(failure) != Kind.BUSY) {
        throw failure;
      }
      return false;
    }
  }

  private void flushBuffers(FlushOptions how) throws RocksDBException {
    requireNoBackgroundError();
    if (!how.waitForFlush()) {
      db.flush(how);
      return;
    }
    budget.background.beginWait();
    try {
      db.flush(how);
    } finally {
      budget.background.endWait();
    }
  }

  /**
   * Fails if an error has stopped RocksDB. It would queue a flush even then, and each queued flush
   * would hold up its recovery and the flushes of all databases for a second. An empty write
   * reports such an error without that effect.
   */
  void requireNoBackgroundError() throws RocksDBException {
    try (WriteBatch empty = new WriteBatch()) {
      db.write(WRITES, empty);
    } catch (RocksDBException refused) {
      if (RocksFailure.kindOf(RocksFailure.translate(refused)) != Kind.BUSY) {
        throw refused;
      }
    }
  }

  /** Writes the buffers to files, and waits until they are durable, also on a full disk. */
  void flush() throws IOException {
    repeat(() -> flushBuffers(WAITING_FLUSH), OnFullDisk.WAIT);
  }

  /** Like {@link #flush}, but fails on a full disk. */
  void flushUnlessFull() throws IOException {
    repeat(() -> flushBuffers(WAITING_FLUSH), OnFullDisk.FAIL);
  }

  /** Like {@link #flush}, without the guard and without repetitions, for the closing thread. */
  void flushOnce() throws RocksDBException {
    flushBuffers(WAITING_FLUSH);
  }
}
