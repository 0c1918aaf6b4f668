package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.github.skywalker.examples.journey.keyspace.Records;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * The records of one group in LevelDB. Changes stay in memory until {@link #commit} writes them in
 * one batch, together with the number of their last instance.
 *
 * <p>The records can be rebuilt from the log of the group, so writes are not synced. The stored
 * instance must never be ahead of the stored changes: {@link BatchMarkers} detects missing batches,
 * and {@link ChecksummedRecord} detects damaged values. Changes that are too large for memory are
 * written early, marked with instance 0. If the server crashes before the next commit, the database
 * is rebuilt.
 *
 * <p>Guarded by the lock of the database, except for a {@link View}.
 */
final class LevelRecords implements Records {

  private static final int PAGE_BYTES = 1 << 20;
  private static final int CHANGE_OVERHEAD = 64;

  /** The number of written bytes between two checks of the free disk space. */
  private static final long BYTES_BETWEEN_CHECKS = 1 << 20;

  private static final Executor WRITERS =
      Executors.newCachedThreadPool(
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("journey-writer-%d").build());

  /** The new value of a record; null if the record is deleted. */
  private record Change(byte[] key, byte @Nullable [] value) {}

  private final DatabaseFiles files;
  private final DB db;
  private final BatchMarkers markers;
  private final long maxPendingBytes;

  /**
   * Views hold the read lock. Closing the native LevelDB during its use would crash the process.
   */
  private final ReadWriteLock open = new ReentrantReadWriteLock();

  /** The uncommitted changes. They are sorted only when a read needs them. */
  private final NavigableMap<byte[], Change> sorted = new TreeMap<>(Arrays::compareUnsigned);

  private List<Change> unsorted = new ArrayList<>();
  private long pendingBytes;
  private long committedInstance;
  private boolean isIncomplete;
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(true);
  private long bytesSinceCheck;
  private volatile boolean closed;
  private volatile @Nullable String broken;

  LevelRecords(DatabaseFiles files, long maxPendingBytes) throws IOException {
    DatabaseFiles.Opened opened = files.open();
    this.files = files;
    this.db = opened.db();
    this.markers = opened.markers();
    this.committedInstance = opened.applied().instance();
    this.maxPendingBytes = maxPendingBytes;
  }

  long committedInstance() {
    return committedInstance;
  }

  long pendingBytes() {
    return pendingBytes;
  }

  /** Returns whether changes were written early, so that a commit is urgent. */
  boolean isIncomplete() {
    return isIncomplete;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    add(new Change(key, value), value.length);
  }

  @Override
  public void delete(byte[] key) {
    add(new Change(key, null), 0);
  }

  private void add(Change change, int valueBytes) {
    unsorted.add(change);
    pendingBytes += (long) CHANGE_OVERHEAD + change.key().length + valueBytes;
    if (pendingBytes > maxPendingBytes) {
      try {
        commit(0, true);
      } catch (OutOfMemoryError failure) {
        // The pending changes are lost, so the records must not be used again. The failure alone
        // does not ensure that: this code can run during a read, whose failure does not halt the
        // group.
        abandon(failure);
        throw failure;
      }
    }
  }

  private NavigableMap<byte[], Change> pending() {
    unsorted.forEach(change -> sorted.put(change.key(), change));
    unsorted.clear();
    return sorted;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Change change = pending().get(key);
    if (change != null) {
      return change.value();
    }
    awaitWrite();
    try {
      byte[] record = db.get(key, Engine.verified());
      return record == null ? null : ChecksummedRecord.decode(RecordKeys.checked(key), record);
    } catch (IOException | RuntimeException error) {
      throw fail(error);
    }
  }

  @Override
  public List<Row> page(byte[] from, byte[] to, int limit) {
    List<Row> page = new ArrayList<>();
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return page;
    }
    awaitWrite();
    Iterator<Change> changes = pending().subMap(from, to).values().iterator();
    try (DBIterator disk = db.iterator(Engine.verified())) {
      disk.seek(from);
      Change stored = next(disk, to);
      Change changed = changes.hasNext() ? changes.next() : null;
      long bytes = 0;
      while ((stored != null || changed != null) && page.size() < limit && bytes < PAGE_BYTES) {
        int order =
            stored == null
                ? 1
                : changed == null ? -1 : Arrays.compareUnsigned(stored.key(), changed.key());
        Change first = requireNonNull(order < 0 ? stored : changed);
        if (first.value() != null) {
          page.add(new Row(first.key(), first.value()));
          bytes += first.key().length + first.value().length;
        }
        if (order <= 0) {
          stored = next(disk, to);
        }
        if (order >= 0) {
          changed = changes.hasNext() ? changes.next() : null;
        }
      }
      return page;
    } catch (IOException | RuntimeException error) {
      throw fail(error);
    }
  }

  private static @Nullable Change next(DBIterator disk, byte[] to) throws DamageException {
    while (disk.hasNext()) {
      Map.Entry<byte[], byte[]> entry = disk.next();
      byte[] key = entry.getKey();
      if (Arrays.compareUnsigned(key, to) >= 0) {
        break;
      }
      if (!RecordKeys.isMarker(key)) {
        return new Change(key, ChecksummedRecord.decode(RecordKeys.checked(key), entry.getValue()));
      }
    }
    return null;
  }

  /**
   * Writes all changes. Unless the caller waits, another thread writes them, and a failure appears
   * in the next call.
   */
  void commit(long instance, boolean waits) {
    awaitWrite();
    List<Change> changes = new ArrayList<>(sorted.values());
    changes.addAll(unsorted);
    sorted.clear();
    unsorted = new ArrayList<>();
    pendingBytes = 0;
    committedInstance = instance;
    isIncomplete = instance == 0;
    if (waits) {
      write(changes, instance);
    } else {
      writing = CompletableFuture.runAsync(() -> write(changes, instance), WRITERS);
    }
  }

  private void write(List<Change> changes, long instance) {
    // LevelDB inserts sorted keys faster. The sort is stable, so the last change of a key wins.
    changes.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
    try (WriteBatch batch = db.createWriteBatch()) {
      int bytes = 0;
      for (Change change : changes) {
        byte[] key = change.key();
        bytes += key.length;
        if (change.value() == null) {
          batch.delete(key);
        } else {
          bytes += change.value().length;
          batch.put(key, ChecksummedRecord.encode(RecordKeys.checked(key), change.value()));
        }
      }
      checkFreeSpace(bytes);
      AppliedRecord applied =
          markers.extend(batch, Math.min(bytes, Engine.WRITE_BUFFER_BYTES), instance);
      batch.put(RecordKeys.APPLIED, ChecksummedRecord.encode(RecordKeys.APPLIED, applied.encode()));
      db.write(batch);
    } catch (IOException | RuntimeException error) {
      throw fail(error);
    }
  }

  /** Checks the free disk space, because the native LevelDB ends the process on a full disk. */
  private void checkFreeSpace(long bytes) throws IOException {
    bytesSinceCheck += bytes;
    if (bytesSinceCheck >= BYTES_BETWEEN_CHECKS) {
      bytesSinceCheck = 0;
      files.requireFreeSpace();
    }
  }

  private void awaitWrite() {
    try {
      writing.join();
    } catch (CompletionException failed) {
      abandon(requireNonNull(failed.getCause()));
    }
    requireUsable();
  }

  /** Returns a view of the records after the last commit, without waiting for its write. */
  View view() {
    requireUsable();
    var snapshot = writing.thenApply(written -> db.getSnapshot());
    writing = snapshot;
    return new View(snapshot);
  }

  /** Receives the records of a view. */
  interface Receiver {
    void put(byte[] key, byte[] value) throws IOException;
  }

  /** The records at one moment. Thread: any. */
  final class View {
    private final CompletableFuture<org.iq80.leveldb.Snapshot> snapshot;

    private View(CompletableFuture<org.iq80.leveldb.Snapshot> snapshot) {
      this.snapshot = snapshot;
    }

    void read(Receiver to) throws IOException {
      open.readLock().lock();
      try {
        requireUsable();
        try (DBIterator all = db.iterator(Engine.verified().snapshot(snapshot.join()))) {
          all.seek(RecordKeys.firstData());
          for (Change row = next(all, RecordKeys.END);
              row != null;
              row = next(all, RecordKeys.END)) {
            to.put(row.key(), requireNonNull(row.value()));
          }
        }
      } catch (UncheckedIOException | CompletionException failed) {
        throw new IOException(failed.getMessage(), failed);
      } finally {
        open.readLock().unlock();
      }
    }

    void close() {
      open.readLock().lock();
      try {
        if (!closed && snapshot.handle((taken, failure) -> failure == null).join()) {
          snapshot.join().close();
        }
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      } finally {
        open.readLock().unlock();
      }
    }
  }

  boolean isUsable() {
    return !closed && broken == null;
  }

  void requireUsable() {
    if (!isUsable()) {
      throw new UncheckedIOException(new IOException(closed ? files + " is closed" : broken));
    }
  }

  /**
   * Makes all later reads and writes fail, because a failure has left the state in memory
   * incomplete.
   */
  void abandon(Throwable cause) {
    if (broken == null) {
      broken = files + ": " + cause + "; correct this, and start the node again";
    }
  }

  /**
   * Ends the use of LevelDB after its first error, because its state is unknown from then on. A
   * damaged record, or an exception of LevelDB itself, also marks the database for a rebuild.
   */
  private UncheckedIOException fail(Exception error) {
    String remedy = "correct this, and start the node again";
    if (error instanceof DamageException || error instanceof RuntimeException) {
      remedy = "start the node again; the database will be rebuilt from the log";
      try {
        files.markForRebuild();
      } catch (IOException notMarked) {
        remedy = "stop the node, delete this directory, and start the node again";
        error.addSuppressed(notMarked);
      }
    }
    String sentence = files + ": " + error.getMessage() + "; " + remedy;
    broken = sentence;
    return new UncheckedIOException(new IOException(sentence, error));
  }

  /** Closes LevelDB without a commit. A second call does nothing. */
  void close() throws IOException {
    var unused = writing.handle((written, failure) -> true).join();
    open.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        db.close();
      }
    } finally {
      open.writeLock().unlock();
    }
  }
}
