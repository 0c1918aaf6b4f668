package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DamageException;
import io.github.skywalker.examples.journey.keyspace.Records.Row;
import io.github.skywalker.examples.journey.store.RocksFailure.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB. Its methods fail after {@link #close}, where RocksDB itself would crash the
 * process. Thread: any.
 */
final class RocksFiles {

  /** A key above those of all records. */
  private static final byte[] END = {(byte) 0xff};

  private static final Logger log = LoggerFactory.getLogger(RocksFiles.class);
  private static final int PAGE_BYTES = 1 << 20;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The key of the last instance whose changes are stored; 0 in the middle of a large change. */
  private static final byte[] APPLIED = {'a'};

  private final Path directory;
  private final NativePath nativePath;
  private final Rocks rocks;
  private final Options options;
  private final RocksDB db;

  /** Each use of RocksDB holds the read lock. */
  private final ReadWriteLock open = new ReentrantReadWriteLock();

  private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopping;
  private boolean closed;

  RocksFiles(Path directory, Rocks rocks, int groups) throws IOException {
    this.directory = directory;
    this.nativePath = NativePath.of(directory);
    this.rocks = rocks;
    this.options = rocks.options(groups);
    try {
      this.db = RocksDB.open(options, nativePath.toString());
    } catch (RocksDBException failure) {
      options.close();
      nativePath.close();
      throw RocksFailure.translate(failure);
    }
  }

  private interface Use<T extends @Nullable Object> {
    T run() throws RocksDBException;
  }

  private interface Call {
    void run() throws RocksDBException;
  }

  private void call(Call call) throws IOException {
    use(
        () -> {
          call.run();
          return true;
        });
  }

  private <T extends @Nullable Object> T use(Use<T> action) throws IOException {
    open.readLock().lock();
    try {
      if (closed) {
        throw new IOException("it is closed");
      }
      return action.run();
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    } finally {
      open.readLock().unlock();
    }
  }

  /**
   * Checks that all table files exist. RocksDB opens most of them only for a read, and does not
   * report a missing one as damage then.
   */
  void requireAllFiles() throws IOException {
    Optional<String> missing =
        use(
            () -> {
              db.disableFileDeletions(); // A compaction may be running.
              try {
                return db.getLiveFilesMetaData().stream()
                    .map(table -> table.path() + table.fileName())
                    .filter(file -> Files.notExists(Path.of(file)))
                    .findFirst();
              } finally {
                db.enableFileDeletions();
              }
            });
    if (missing.isPresent()) {
      throw new DamageException("its file " + missing.get() + " is missing");
    }
  }

  /** Returns the last stored instance; 0 for an empty database. */
  long storedInstance() throws IOException {
    byte[] record = get(APPLIED, null);
    if (record == null && !page(Bytes.EMPTY, END, 1, new Changes(), null).isEmpty()) {
      throw new DamageException("the record of its last instance is missing");
    }
    if (record != null && Longs.fromByteArray(record) == 0) {
      throw new DamageException("the server has stopped in the middle of a large change");
    }
    return record == null ? 0 : Longs.fromByteArray(record);
  }

  byte @Nullable [] get(byte[] key, @Nullable Snapshot snapshot) throws IOException {
    return this.<byte @Nullable []>use(
        () -> {
          if (snapshot == null) {
            return db.get(key);
          }
          try (ReadOptions reading = new ReadOptions().setSnapshot(snapshot).setFillCache(false)) {
            return db.get(reading, key);
          }
        });
  }

  /** Like {@link Records#page}, for the stored records with some changes. */
  List<Row> page(byte[] from, byte[] to, int limit, Changes changes, @Nullable Snapshot snapshot)
      throws IOException {
    if (snapshot != null && isStopping) {
      throw new IOException("the server is stopping");
    }
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return List.of();
    }
    return use(
        () -> {
          try (Slice end = new Slice(to);
              ReadOptions reading =
                  new ReadOptions()
                      .setIterateUpperBound(end)
                      .setSnapshot(snapshot)
                      .setFillCache(snapshot == null);
              RocksIterator disk = db.newIterator(reading)) {
            disk.seek(from);
            return merge(disk, changes, changes.between(from, to).iterator(), limit);
          }
        });
  }

  private static List<Row> merge(
      RocksIterator disk, Changes changes, Iterator<Changes.Change> newer, int limit)
      throws RocksDBException {
    List<Row> page = new ArrayList<>();
    byte[] stored = nextKey(disk, changes);
    Changes.Change changed = newer.hasNext() ? newer.next() : null;
    long bytes = 0;
    while ((stored != null || changed != null) && page.size() < limit && bytes < PAGE_BYTES) {
      int order =
          stored == null ? 1 : changed == null ? -1 : Arrays.compareUnsigned(stored, changed.key);
      byte[] key = order < 0 ? requireNonNull(stored) : requireNonNull(changed).key;
      byte[] value = order < 0 ? disk.value() : requireNonNull(changed).value;
      if (value != null) {
        page.add(new Row(key, value));
        bytes += key.length + value.length;
      }
      if (order <= 0) {
        disk.next();
        stored = nextKey(disk, changes);
      }
      if (order >= 0) {
        changed = newer.hasNext() ? newer.next() : null;
      }
    }
    return page;
  }

  /** Moves an iterator out of deleted ranges, and returns its key; null at the end. */
  private static byte @Nullable [] nextKey(RocksIterator disk, Changes changes)
      throws RocksDBException {
    while (disk.isValid()) {
      byte[] key = disk.key();
      Changes.Range deleted = changes.rangeOf(key);
      if (deleted == null) {
        return key;
      }
      disk.seek(deleted.to());
    }
    disk.status();
    return null;
  }

  /** Writes changes and their last instance atomically. While the disk is full, the call waits. */
  void write(Changes changes, long instance) throws IOException {
    try (WriteBatch batch = new WriteBatch()) {
      changes.addTo(batch);
      batch.put(APPLIED, Longs.toByteArray(instance));
      repeat(() -> db.write(rocks.writes, batch), OnFullDisk.WAIT);
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
  }

  private enum OnFullDisk {
    /** Waits for space, until {@link RocksFiles#beginStop}. */
    WAIT,
    FAIL
  }

  /**
   * Repeats a call while RocksDB is busy. A compaction that lacks space keeps RocksDB busy without
   * end, even if much space is free. Only the rising count of background errors shows that.
   */
  private void repeat(Call call, OnFullDisk onFullDisk) throws IOException {
    long firstErrors = Long.MAX_VALUE;
    boolean wasFull = false;
    while (true) {
      try {
        call(call);
        if (wasFull) {
          log.info("The database {} has disk space again", directory);
        }
        return;
      } catch (RocksFailure failure) {
        Kind kind = RocksFailure.kindOf(failure);
        if (kind != Kind.BUSY && kind != Kind.DISK_FULL) {
          throw failure;
        }
        long errors = use(() -> db.getLongProperty("rocksdb.background-errors"));
        firstErrors = Math.min(firstErrors, errors);
        boolean isFull = kind == Kind.DISK_FULL || errors > firstErrors;
        if (isFull && (onFullDisk == OnFullDisk.FAIL || isStopping)) {
          throw new RocksFailure(Kind.DISK_FULL, "the disk is full", failure);
        }
        if (isFull && !wasFull) {
          wasFull = true;
          log.warn(
              "The disk of the database {} is full. Free some space; the group then continues.",
              directory);
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  /** From now on, no call waits for disk space, and a snapshot cannot be scanned. */
  void beginStop() {
    isStopping = true;
  }

  /**
   * Starts to write the buffers to files. On a full disk, RocksDB does so when there is space.
   * While writes are stopped, RocksDB accepts only a flush that waits for its end.
   */
  void startFlush() throws IOException {
    try {
      if (!tryToStartFlush()) {
        repeat(() -> flushBuffers(rocks.waitingFlush), OnFullDisk.FAIL);
      }
    } catch (RocksFailure failure) {
      if (RocksFailure.kindOf(failure) != Kind.DISK_FULL) {
        throw failure;
      }
    }
  }

  private boolean tryToStartFlush() throws IOException {
    try {
      call(() -> flushBuffers(rocks.backgroundFlush));
      return true;
    } catch (RocksFailure failure) {
      if (RocksFailure.kindOf(failure) != Kind.BUSY) {
        throw failure;
      }
      return false;
    }
  }

  /**
   * Flushes, unless an error has stopped RocksDB. It would queue the flush even then, and each
   * queued flush would hold up its recovery and the flushes of all databases for a second. An empty
   * write reports such an error without that effect.
   */
  private void flushBuffers(FlushOptions how) throws RocksDBException {
    try (WriteBatch empty = new WriteBatch()) {
      db.write(rocks.writes, empty);
    } catch (RocksDBException refused) {
      if (RocksFailure.kindOf(RocksFailure.translate(refused)) != Kind.BUSY) {
        throw refused;
      }
    }
    db.flush(how);
  }

  /** Writes the buffers to files, and waits until they are durable, also on a full disk. */
  void flush() throws IOException {
    repeat(() -> flushBuffers(rocks.waitingFlush), OnFullDisk.WAIT);
  }

  /**
   * Creates a directory with hard links to the files of the present state. It fails on a full disk.
   * No write may run at the same time.
   */
  void link(Path links) throws IOException {
    try (NativePath target = NativePath.of(links)) {
      repeat(
          () -> {
            flushBuffers(rocks.waitingFlush);
            requireNoCompactionBacklog();
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
              checkpoint.createCheckpoint(target.toString());
            }
          },
          OnFullDisk.FAIL);
    }
  }

  /**
   * A checkpoint of RocksDB waits until one more file would not delay writes. Nothing could end
   * that wait if the compaction lacks space, so {@link #repeat} waits instead.
   */
  private void requireNoCompactionBacklog() throws RocksDBException {
    int files = Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
    long bytes = db.getLongProperty("rocksdb.estimate-pending-compaction-bytes");
    if (files + 1 >= options.level0SlowdownWritesTrigger()
        || bytes >= options.softPendingCompactionBytesLimit()) {
      throw new RocksDBException(
          new Status(Status.Code.TryAgain, Status.SubCode.None, "the compaction is behind"));
    }
  }

  /** Verifies all checksums in a directory that {@link #link} has created. */
  void verify(Path links) throws IOException {
    try (NativePath source = NativePath.of(links);
        Options reading = rocks.options(1);
        RocksDB copy = RocksDB.openReadOnly(reading, source.toString())) {
      copy.verifyChecksum();
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
  }

  Snapshot snapshot() throws IOException {
    return use(
        () -> {
          Snapshot snapshot = db.getSnapshot();
          snapshots.add(snapshot);
          return snapshot;
        });
  }

  void release(Snapshot snapshot) {
    open.readLock().lock();
    try {
      if (snapshots.remove(snapshot)) {
        db.releaseSnapshot(snapshot);
      }
    } finally {
      open.readLock().unlock();
    }
  }

  /** Writes the buffers to files if possible, and closes RocksDB. A second call does nothing. */
  void close() {
    open.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        List.copyOf(snapshots).forEach(this::release);
        flushAndClose();
        options.close();
        nativePath.close();
      }
    } finally {
      open.writeLock().unlock();
    }
  }

  private void flushAndClose() {
    try {
      flushBuffers(rocks.waitingFlush);
      db.closeE();
    } catch (RocksDBException failure) {
      log.warn(
          "The database {} may lack its last changes, which the next start takes from the log: {}",
          directory,
          failure.getMessage());
      db.close();
    }
  }
}
