package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Records.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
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
  private static final Logger log = LoggerFactory.getLogger(RocksFiles.class);
  private static final int PAGE_BYTES = 1 << 20;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** A stall with less free space than this is attributed to the full disk. */
  private static final long FULL_BYTES = 64 << 20;

  /** The key of the last instance whose changes are stored; 0 in the middle of a large change. */
  private static final byte[] APPLIED = {'a'};

  private final Path directory;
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
    this.rocks = rocks;
    this.options = rocks.options(groups);
    try {
      this.db = RocksDB.open(options, directory.toString());
    } catch (RocksDBException failure) {
      options.close();
      throw translate(failure);
    }
  }

  private interface Use<T extends @Nullable Object> {
    T run() throws RocksDBException;
  }

  private <T extends @Nullable Object> T use(Use<T> action) throws IOException {
    open.readLock().lock();
    try {
      if (closed) {
        throw new IOException("it is closed");
      }
      return action.run();
    } catch (RocksDBException failure) {
      throw translate(failure);
    } finally {
      open.readLock().unlock();
    }
  }

  private static IOException translate(RocksDBException failure) {
    Status status = failure.getStatus();
    boolean isDamage = status != null && status.getCode() == Status.Code.Corruption;
    String message = String.valueOf(failure.getMessage());
    IOException translated = isDamage ? new DamageException(message) : new IOException(message);
    translated.initCause(failure);
    return translated;
  }

  /** Returns whether a failure of this class was caused by a full disk. */
  static boolean isDiskFull(IOException failure) {
    return failure.getCause() instanceof RocksDBException cause
        && cause.getStatus() != null
        && cause.getStatus().getSubCode() == Status.SubCode.NoSpace;
  }

  private static boolean isStall(IOException failure) {
    return failure.getCause() instanceof RocksDBException cause
        && cause.getStatus() != null
        && cause.getStatus().getCode() == Status.Code.Incomplete;
  }

  /** Returns the last stored instance; 0 for an empty database. */
  long storedInstance() throws IOException {
    byte[] record = get(APPLIED, null);
    if (record == null && !page(Bytes.EMPTY, RecordKeys.END, 1, new Changes(), null).isEmpty()) {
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
    boolean wasFull = false;
    while (true) {
      try {
        use(
            () -> {
              try (WriteBatch batch = new WriteBatch()) {
                changes.addTo(batch);
                batch.put(APPLIED, Longs.toByteArray(instance));
                db.write(rocks.writes, batch);
              }
              return true;
            });
        if (wasFull) {
          log.info("The database {} has disk space again", directory);
        }
        return;
      } catch (IOException failure) {
        boolean isStall = isStall(failure);
        boolean isFull =
            isDiskFull(failure) || (isStall && directory.toFile().getUsableSpace() < FULL_BYTES);
        if (isFull ? isStopping : !isStall) {
          throw failure;
        }
        if (isFull && !wasFull) {
          wasFull = true;
          log.warn(
              "The disk of the database {} is full. Free some space; the group then continues.",
              directory);
        }
        LockSupport.parkNanos(RETRY_NANOS); // RocksDB recovers by itself when there is space.
      }
    }
  }

  /** From now on, {@link #write} fails on a full disk, and a snapshot cannot be scanned. */
  void beginStop() {
    isStopping = true;
  }

  /** Starts to write the buffers to files. On a full disk, RocksDB does so when there is space. */
  void startFlush() throws IOException {
    try {
      use(
          () -> {
            db.flush(rocks.backgroundFlush);
            return true;
          });
    } catch (IOException failure) {
      if (!isDiskFull(failure)) {
        throw failure;
      }
    }
  }

  /** Writes the buffers to files, and waits until they are durable. */
  void flush() throws IOException {
    use(
        () -> {
          try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            db.flush(waiting);
          }
          return true;
        });
  }

  /** Creates a directory with hard links to the files of the present state. */
  void link(Path links) throws IOException {
    use(
        () -> {
          try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(links.toString());
          }
          return true;
        });
  }

  /** Verifies all checksums in a directory that {@link #link} has created. */
  void verify(Path links) throws IOException {
    try (Options reading = rocks.options(1);
        RocksDB copy = RocksDB.openReadOnly(reading, links.toString())) {
      copy.verifyChecksum();
    } catch (RocksDBException failure) {
      throw translate(failure);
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
        db.close();
        options.close();
      }
    } finally {
      open.writeLock().unlock();
    }
  }
}
