package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.PageReader.Page;
import io.github.skywalker.machine.rocksdb.RocksFailure.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB. Its methods fail after {@link #close}, where RocksDB itself would crash the
 * process. Thread: any.
 */
final class RocksFiles {

  private static final Logger log = LoggerFactory.getLogger(RocksFiles.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The key of the last instance whose changes are stored; 0 in the middle of a large change. */
  private static final byte[] APPLIED = {'a'};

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

  private final Path directory;
  private final NativePath nativePath;
  final Budget budget;
  private final Options options;
  private final RocksDB db;
  private final Tombstones tombstones;
  private final CompactRangeOptions compacting;
  final SharedVolume volume;
  final SpaceControl space;

  /** Each use of RocksDB holds the read lock. */
  private final ReadWriteLock open = new ReentrantReadWriteLock();

  private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopping;
  private volatile int fileLimit;
  private boolean closed;

  RocksFiles(Path directory, Budget budget) throws IOException {
    this.directory = directory;
    this.budget = budget;
    this.tombstones = new Tombstones(budget.compactions);
    this.volume = budget.volumeOf(directory);
    boolean isAmple = freeBytes() >= volume.limits.ampleBytes();
    this.options = volume.limits.applyTo(budget.options()).setDisableAutoCompactions(!isAmple);
    this.fileLimit = options.maxOpenFiles();
    try {
      this.nativePath = NativePath.of(directory);
    } catch (IOException unreachable) {
      options.close();
      throw unreachable;
    }
    try {
      this.db = RocksDB.open(options, nativePath.toString());
    } catch (RocksDBException failure) {
      options.close();
      nativePath.close();
      throw RocksFailure.translate(failure);
    }
    this.space = new SpaceControl(db, volume, isAmple);
    this.compacting =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setAllowWriteStall(true)
            // Otherwise a file can move to the last level together with its tombstones.
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
            .setCanceled(false);
  }

  /** Returns whether a key is that of the last instance. */
  static boolean isReserved(byte[] key) {
    return Arrays.equals(key, APPLIED);
  }

  private interface Use<T extends @Nullable Object> {
    T run() throws IOException, RocksDBException;
  }

  private interface Call {
    void run() throws IOException, RocksDBException;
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
    call(() -> space.setLinked(TableFiles.requireAll(db, directory)));
  }

  /** Returns the last stored instance; 0 for an empty database. */
  long storedInstance() throws IOException {
    byte[] record = get(APPLIED, null);
    if (record == null && !isEmpty()) {
      throw new DamageException("the record of its last instance is missing");
    }
    if (record != null && Longs.fromByteArray(record) == 0) {
      throw new DamageException("the node has stopped in the middle of a large change");
    }
    return record == null ? 0 : Longs.fromByteArray(record);
  }

  private boolean isEmpty() throws IOException {
    return use(
        () -> {
          try (RocksIterator disk = db.newIterator()) {
            disk.seekToFirst();
            disk.status();
            return !disk.isValid();
          }
        });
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

  /** Like {@link RocksDatabase#page}, for the records of a snapshot. */
  List<Row> page(byte[] from, byte[] to, int limit, Snapshot snapshot) throws IOException {
    if (isStopping()) {
      throw new IOException("the node is stopping");
    }
    if (limit <= 0 || !Keys.isBefore(from, to)) {
      return List.of();
    }
    return use(
        () -> {
          try (ReadOptions reading = new ReadOptions().setSnapshot(snapshot).setFillCache(false)) {
            return new PageReader(from, to, limit, new Changes()).read(db, reading).rows();
          }
        });
  }

  /** Like {@link RocksDatabase#page}, for the stored records with some changes. */
  List<Row> page(byte[] from, byte[] to, int limit, Changes changes) throws IOException {
    if (limit <= 0 || !Keys.isBefore(from, to)) {
      return List.of();
    }
    PageReader reader = new PageReader(from, to, limit, changes);
    return use(
        () -> {
          try (ReadOptions reading =
              new ReadOptions().setMaxSkippableInternalKeys(Tombstones.TOLERATED)) {
            return reader.read(db, reading).rows();
          } catch (RocksDBException failure) {
            Status status = failure.getStatus();
            if (status == null || status.getCode() != Status.Code.Incomplete) {
              throw failure;
            }
            return readOverTombstones(reader);
          }
        });
  }

  private List<Row> readOverTombstones(PageReader reader) throws RocksDBException {
    long began = System.nanoTime();
    try (ReadOptions reading = new ReadOptions()) {
      Page page = reader.read(db, reading);
      byte[] from = reader.from();
      byte[] end = page.end();
      tombstones.onSlowRead(System.nanoTime() - began, () -> compact(from, end));
      return page.rows();
    }
  }

  private void compact(byte[] from, byte[] to) throws IOException {
    if (space.waitsForCheckpoints()) {
      return; // Further slow reads ask again.
    }
    call(
        () -> {
          requireNoBackgroundError(); // The compaction begins with a flush.
          db.compactRange(db.getDefaultColumnFamily(), from, to, compacting);
        });
  }

  /** Writes changes and their last instance atomically. While the disk is full, the call waits. */
  void write(Changes changes, long instance) throws IOException {
    space.delayWrite();
    try (WriteBatch batch = new WriteBatch()) {
      changes.addTo(batch);
      batch.put(APPLIED, Longs.toByteArray(instance));
      repeat(() -> db.write(WRITES, batch), OnFullDisk.WAIT);
      if (changes.hasDeletions()) {
        space.deleted.onDeletion();
      }
      volume.onWritten(changes.bytes());
      budget.onWritten(changes.bytes());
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
        if (isFull && (onFullDisk == OnFullDisk.FAIL || isStopping())) {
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

  private boolean isStopping() {
    return isStopping || budget.isStopping();
  }

  /** Returns the memory of the buffer that receives writes. */
  long bufferBytes() {
    return forBudget(
        "report its memory", () -> db.getLongProperty("rocksdb.cur-size-active-mem-table"), 0L);
  }

  /** Starts to write that buffer to a file, unless RocksDB is busy with earlier ones. */
  void releaseBuffer() {
    var unused =
        forBudget(
            "flush its buffer",
            () -> {
              flushBuffers(BACKGROUND_FLUSH);
              return true;
            },
            false);
  }

  /** Returns the free space of the volume; 0 if it is unknown. */
  long freeBytes() {
    return directory.toFile().getUsableSpace();
  }

  /** Returns nothing if the database is closed. Thread: the timer of the budget. */
  Optional<SpaceControl.Demand> spaceDemand() {
    return forBudget("measure its tables", () -> Optional.of(space.demand()), Optional.empty());
  }

  /** Pauses, continues or starts compactions. Thread: the timer of the budget. */
  void adaptToSpace(SpaceControl.Permit permit, long free) {
    forBudget(
            "control its compactions",
            () -> space.update(permit, free),
            Optional.<SpaceControl.Work>empty())
        .ifPresent(work -> budget.compactions.execute(() -> compactForSpace(work)));
  }

  private void compactForSpace(SpaceControl.Work work) {
    try {
      call(this::requireNoBackgroundError); // The compaction may begin with a flush.
      call(work::run);
    } catch (IOException failure) {
      log.debug("The database {} repeats a compaction later", directory, failure);
    } finally {
      space.endWork();
    }
  }

  /** Applies the present share of open files. After a failure, the next call tries again. */
  void adoptFileLimit() {
    int limit = budget.filesPerDatabase();
    if (limit != fileLimit) {
      fileLimit =
          forBudget(
              "change its limit of open files",
              () -> {
                db.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(limit).build());
                return limit;
              },
              fileLimit);
    }
  }

  /**
   * Runs an action on the thread of another database, which a failure here must not affect. A
   * lasting error also fails the next write of this database, which reports it.
   */
  private <T> T forBudget(String purpose, Use<T> action, T fallback) {
    try {
      return use(action);
    } catch (IOException failure) {
      log.debug("The database {} cannot {}", directory, purpose, failure);
      return fallback;
    }
  }

  /**
   * Starts to write the buffers to files. On a full disk, RocksDB does so when there is space.
   * While writes are stopped, RocksDB accepts only a flush that waits for its end.
   */
  void startFlush() throws IOException {
    try {
      if (!tryToStartFlush()) {
        repeat(() -> flushBuffers(WAITING_FLUSH), OnFullDisk.FAIL);
      }
    } catch (RocksFailure failure) {
      if (RocksFailure.kindOf(failure) != Kind.DISK_FULL) {
        throw failure;
      }
    }
  }

  private boolean tryToStartFlush() throws IOException {
    try {
      call(() -> flushBuffers(BACKGROUND_FLUSH));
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
    db.flush(how);
  }

  /**
   * Fails if an error has stopped RocksDB. It would queue a flush even then, and each queued flush
   * would hold up its recovery and the flushes of all databases for a second. An empty write
   * reports such an error without that effect.
   */
  private void requireNoBackgroundError() throws RocksDBException {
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

  /**
   * Creates a directory with hard links to the files of the present state. It fails on a full disk.
   * No write may run at the same time.
   */
  void link(Path links) throws IOException {
    repeat(() -> flushBuffers(WAITING_FLUSH), OnFullDisk.FAIL);
    call(() -> TableFiles.capture(db, directory, links));
  }

  /** See {@link TableFiles#verifyNew}. */
  Map<String, Integer> verify(Path checkpoint) throws IOException {
    try (Options reading = budget.options()) {
      return TableFiles.verifyNew(checkpoint, reading);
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
  synchronized void close() {
    if (closed) {
      return;
    }
    budget.remove(this);
    compacting.setCanceled(true);
    space.deleted.cancel();
    open.writeLock().lock();
    try {
      closed = true;
      List.copyOf(snapshots).forEach(this::release);
      flushAndClose();
      compacting.close();
      space.deleted.close();
      options.close();
      nativePath.close();
    } finally {
      open.writeLock().unlock();
    }
  }

  private void flushAndClose() {
    try {
      flushBuffers(WAITING_FLUSH);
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
