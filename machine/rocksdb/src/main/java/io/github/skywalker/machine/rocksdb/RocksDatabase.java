package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.StateOwner;
import io.github.skywalker.api.UnavailableStateException;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one replica in RocksDB, sorted by the unsigned bytes of their keys. Changes stay
 * in memory until {@link #commit} writes them in one batch, together with the number of their last
 * instance. After a crash, the database has the batches up to its last flush.
 *
 * <p>Reads see all earlier changes. An array must not be modified after it has been passed or
 * returned. The key that consists of the single byte {@code 'a'} is reserved for the instance.
 *
 * <p>Reads and writes throw {@link UncheckedIOException} if the disk fails. The database is
 * unusable from then on. If it is damaged, a {@link DamagedStateException} is among the causes, and
 * the next {@link RocksEngine#open} replaces it by an empty one. Otherwise an {@link
 * UnavailableStateException} is among them, and the files stay. While the disk is full, writes
 * wait.
 *
 * <p>This is the layer below {@link RocksMachine}, for a machine that has its own cache or its own
 * format of checkpoints. Such a machine calls {@link #claim}, {@link #commit}, {@link #capture} and
 * {@link #restore} itself, and {@link #freeDeletedSpace} on a full disk. Its checkpoints need a
 * {@linkplain Checkpoint#needsTrial trial}, unless it turns that off.
 *
 * <p>Thread: one at a time, unless a method states otherwise.
 */
public final class RocksDatabase implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RocksDatabase.class);

  /**
   * A range up to these sizes is deleted record by record, because deleted ranges slow down reads.
   */
  private static final int SINGLE_DELETIONS = 1000;

  private static final int SINGLE_DELETION_BYTES = 256 << 10;

  private static final String FILES_ARE_KEPT = "its files are kept, and it must be opened again";

  private final DatabaseFiles files;
  private final DatabaseHandle handle;
  private final SharedVolume volume;
  private final Executor writers;

  private Changes pending = new Changes();
  private QueueHeads heads = new QueueHeads(true);

  /** The changes that another thread is writing. */
  private volatile @Nullable Changes unwritten;

  /** Completes when the last commit is written. */
  private volatile CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(true);

  /** Completes after that, when the steps of {@link #afterCommit} have run too. */
  private CompletableFuture<?> writing = lastWrite;

  /** Includes the changes that are not committed. */
  private RowCache.Owner cache;

  private long committedInstance;
  private boolean isIncomplete;

  /** Whether {@link #writeEarly} was called since the last commit. */
  private boolean hasWrittenEarly;

  private volatile boolean closed;

  /** The failure that has ended the use of RocksDB; null if there is none. */
  private volatile @Nullable IOException broken;

  RocksDatabase(DatabaseFiles files, DatabaseHandle handle) throws IOException {
    this.files = files;
    this.handle = handle;
    this.writers = files.budget.writers;
    this.cache = files.budget.rows.newOwner();
    this.committedInstance = handle.storedInstance();
    try {
      this.volume = files.volume();
    } catch (IOException unreadable) {
      handle.close();
      throw unreadable;
    }
  }

  /** Thread: any. */
  DatabaseHandle handle() {
    return handle;
  }

  /** Returns whether this start has replaced a damaged database. Thread: any. */
  boolean followsDamage() {
    return files.wasMarked();
  }

  /** Thread: any. */
  RowChecks rowChecks() {
    return files.budget.rowChecks;
  }

  CommitBudget commitBudget() {
    return files.budget.commits;
  }

  /** Returns the size from which the changes of several instances should be written. */
  long batchBytes() {
    RocksFiles open = handle.present();
    return Math.min(
        volume.limits.batchBytes(), open == null ? Long.MAX_VALUE : open.writer.delay.batchBytes());
  }

  /**
   * Binds the database to a replica, for {@link
   * io.github.skywalker.api.StateMachine#claimStoredState}. The next change stores the owner.
   *
   * @throws IOException if the records belong to another group or cluster. {@link
   *     RocksEngine#delete} then keeps the database, until a later claim succeeds.
   */
  public void claim(StateOwner owner) throws IOException {
    files.claim(owner, committedInstance == 0);
  }

  /* Records. */

  /** Returns the value of a key; null if it has none. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  @NotInlined
  public byte @Nullable [] get(byte[] key) {
    byte[] value = isUsable() ? cache.get(key) : RowCache.UNKNOWN;
    if (value == RowCache.UNKNOWN) {
      value = read(key);
      var _ = cache.put(key, value);
    }
    return value;
  }

  private byte @Nullable [] read(byte[] key) {
    Changes older = unwritten;
    Changes.Change change = pending.find(key);
    if (change == null && older != null) {
      change = older.find(key);
    }
    if (change != null || RocksFiles.isReserved(key)) {
      return change == null ? null : change.value;
    }
    requireUsable();
    if (handle.isBlank() || heads.lacks(key)) {
      return null;
    }
    try {
      return handle.<byte @Nullable []>use(db -> db.reader.get(key, null, true));
    } catch (IOException error) {
      throw fail(error);
    }
  }

  /**
   * Returns the first records from one key up to another, which is excluded. The page ends early
   * when it has about a megabyte. It is empty only if the range is empty, or the limit is 0.
   */
  public List<Row> page(byte[] from, byte[] to, int limit) {
    return page(new Span(from, to, false), limit);
  }

  @NotInlined
  List<Row> page(Span span, int limit) {
    requireUsable();
    return limit <= 0 ? List.of() : heads.read(span, limit, this::read);
  }

  private List<Row> read(Span span, int limit) {
    await(lastWrite);
    try {
      return handle.use(db -> db.reader.page(span, limit, pending, null));
    } catch (IOException error) {
      throw fail(error);
    }
  }

  /** Sets the value of a key. */
  public void put(byte[] key, byte[] value) {
    change(key, requireNonNull(value, "value"));
  }

  /** Deletes a key, if it exists. */
  public void delete(byte[] key) {
    change(key, null);
  }

  @NotInlined
  private void change(byte[] key, byte @Nullable [] value) {
    checkArgument(!RocksFiles.isReserved(key), "The key \"a\" is reserved; use another one");
    pending.put(key, value, cache.put(key, value));
    if (value == null) {
      heads.onDelete(key);
    } else {
      heads.onPut(key, value);
    }
  }

  /**
   * Deletes the records from one key up to another, which is excluded.
   *
   * @return the deleted records; empty if the range was too large to read them
   */
  public Optional<List<Row>> deleteRange(byte[] from, byte[] to) {
    List<Row> first = page(from, to, SINGLE_DELETIONS);
    if (first.size() == SINGLE_DELETIONS
        || first.stream().mapToLong(row -> (long) row.key().length + row.value().length).sum()
            > SINGLE_DELETION_BYTES) {
      pending.deleteRange(from, to);
      heads.dropRecords();
      cache = files.budget.rows.newOwner();
      return Optional.empty();
    }
    first.forEach(row -> delete(row.key()));
    return Optional.of(first);
  }

  /**
   * Frees the space of deleted and overwritten records in the background, for all changes that are
   * committed up to a minute from now, in all databases of the engine on this volume. Call it for
   * an execution with a {@linkplain io.github.skywalker.api.Execution#isDiskFull full disk}.
   * Without deletions, a database is compacted again after each MiB of writes.
   */
  public void freeDeletedSpace() {
    volume.wantDeletedSpace();
  }

  /* Commits. */

  /** Returns the instance of the last commit; 0 if there is none, or {@link #isIncomplete}. */
  public long committedInstance() {
    return committedInstance;
  }

  /** Returns an estimate of the heap that the changes since the last commit take. */
  public long pendingBytes() {
    return pending.bytes() + heads.bytes();
  }

  /** Returns whether pages need a commit, after which {@link Tombstones} bounds their cost. */
  boolean hasSlowPages() {
    return pending.slowsRanges();
  }

  /** Frees the heap of changes that will never be committed. */
  void dropPending() {
    pending = new Changes();
    heads = new QueueHeads(true);
    cache = files.budget.rows.newOwner();
  }

  /**
   * Writes all changes atomically.
   *
   * @param instance the last instance whose effects the changes include; positive
   */
  public void commit(long instance) {
    takeChanges(requirePositive(instance)).run();
  }

  /** Like {@link #commit}, but another thread writes. A failure appears in a later call. */
  public void commitInBackground(long instance) {
    lastWrite = CompletableFuture.runAsync(takeChanges(requirePositive(instance)), writers);
    writing = lastWrite;
  }

  /** Runs an action when the last commit is written or has failed. */
  void whenWritten(Runnable action) {
    var _ = lastWrite.whenComplete((written, failure) -> action.run());
  }

  private static long requirePositive(long instance) {
    checkArgument(instance > 0, "The instance of a commit must be positive; got %s", instance);
    return instance;
  }

  /**
   * Writes the changes in the middle of an instance, because they are too large for memory. If the
   * process ends before the next commit, the next {@link RocksEngine#open} may return an empty
   * database.
   */
  public void writeEarly() {
    hasWrittenEarly = true;
    writeIncomplete();
  }

  /**
   * Like {@link #writeEarly}, for small changes. They do not justify a flush at the next commit.
   */
  void writeIncomplete() {
    takeChanges(0).run();
  }

  /** Returns whether changes were written early, so that a commit is urgent. */
  public boolean isIncomplete() {
    return isIncomplete;
  }

  /** Waits for the last commit, and returns the task that writes the next one. */
  private Runnable takeChanges(long instance) {
    await(writing);
    Changes changes = pending;
    boolean completes = hasWrittenEarly && instance > 0;
    hasWrittenEarly &= !completes;
    unwritten = changes;
    pending = new Changes();
    heads.dropRecords(); // An idle database keeps none.
    committedInstance = instance;
    isIncomplete = instance == 0;
    return () -> {
      try {
        var _ =
            handle.use(db -> {
              files.markOwner();
              db.writer.write(changes, instance);
              unwritten = null;
              if (completes) {
                db.writer.startFlush(); // The files may have the incomplete state.
              }
              return true;
            });
      } catch (IOException error) {
        throw fail(error);
      }
    };
  }

  /** Returns whether a commit would have to wait for an earlier one. */
  public boolean isWriting() {
    return !writing.isDone();
  }

  /** Waits until {@link #page} need not wait. That method reports a failed write. Thread: any. */
  public void awaitReadable() {
    var _ = lastWrite.handle((written, failure) -> true).join();
  }

  /** Starts to write all commits to files, so that less of the log is executed after a crash. */
  public void startFlush() {
    var _ =
        afterCommit(
                open -> {
                  open.writer.startFlush();
                  return true;
                })
            .exceptionally(failure -> {
              log.warn("{} cannot be flushed: {}", files, failure.getMessage());
              return false;
            });
  }

  /** Writes all commits to files, and waits until they are durable. */
  public void flush() {
    await(writing);
    try {
      var _ =
          handle.use(db -> {
            db.writer.flush();
            return true;
          });
    } catch (IOException error) {
      throw failIfDamaged(error);
    }
  }

  /** Runs a step in the background, after the last commit is written and before the next one is. */
  <T> CompletableFuture<T> afterCommit(DatabaseHandle.Use<T> step) {
    requireUsable();
    CompletableFuture<?> written = writing;
    CompletableFuture<T> result =
        written.thenApplyAsync(
            done -> {
              try {
                return handle.use(step);
              } catch (IOException failure) {
                throw failIfDamaged(failure);
              }
            },
            writers);
    writing = result.handle((value, failure) -> true).thenCompose(done -> written);
    return result;
  }

  private void await(CompletableFuture<?> write) {
    try {
      write.join();
    } catch (CompletionException failed) {
      abandon(requireNonNull(failed.getCause()));
    }
    requireUsable();
  }

  /* Checkpoints and digests. */

  /** Returns the present rows of a small database that is closed; otherwise null. */
  @Nullable SortedMap<byte[], byte[]> rowsIfClosed() {
    requireUsable();
    SmallState stored =
        isWriting() || pending.bytes() > SmallState.MAX_BYTES ? null : handle.readIfClosed();
    return stored == null ? null : stored.rowsAfter(pending);
  }

  /** Captures the records of the last commit for reading. The caller closes the result. */
  public RocksSnapshot snapshot() {
    return new RocksSnapshot(this);
  }

  /** Captures the files of the last commit, as the result of {@link Checkpoint#capture}. */
  public Checkpoint.Snapshot capture() {
    try {
      return new FileSnapshot(this, files.newLinks());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns whether a snapshot of {@link #capture} has written a directory. Thread: any. */
  public static boolean isCheckpoint(Path directory) {
    return FileSnapshot.filesIn(directory) != null;
  }

  /**
   * Closes this database, and replaces it by the state in a checkpoint.
   *
   * @param checkpoint a directory that a snapshot of {@link #capture} has written
   * @return the new database
   * @throws IOException if the directory is no such checkpoint, or cannot be copied
   */
  public RocksDatabase restore(Path checkpoint) throws IOException {
    Path copied = FileSnapshot.filesIn(checkpoint);
    if (copied == null) {
      throw new IOException(
          files
              + " cannot load the checkpoint "
              + checkpoint
              + ", which has no files of RocksDB; start the node with the machine that wrote it");
    }
    return replace(copied);
  }

  /** Verifies all files of a checkpoint, if {@link #isCheckpoint}. */
  void verifyFiles(Path checkpoint) throws IOException {
    Path copied = FileSnapshot.filesIn(checkpoint);
    if (copied != null) {
      try (Options reading = files.budget.options()) {
        TableFiles.verifyAll(copied, reading);
      }
    }
  }

  /** Closes this database, replaces it by an empty one, and returns the new one. */
  public RocksDatabase clear() throws IOException {
    return replace(null);
  }

  private RocksDatabase replace(@Nullable Path copied) throws IOException {
    close();
    return new RocksDatabase(
        files, DatabaseHandle.opened(files, files.budget.places, () -> files.replace(copied)));
  }

  /* Failures and the end. */

  /** Returns false after a failure, and after {@link #close}. Thread: any. */
  public boolean isUsable() {
    return !closed && broken == null;
  }

  /** Throws {@link UncheckedIOException} with the reason, unless {@link #isUsable}. Thread: any. */
  public void requireUsable() {
    IOException failure = broken;
    if (closed) {
      throw new UncheckedIOException(new IOException(files + " is closed"));
    } else if (failure != null) {
      throw new UncheckedIOException(new IOException(failure.getMessage(), failure.getCause()));
    }
  }

  /**
   * Makes the database unusable, because a failure of the caller has left a change incomplete. The
   * files keep the last commit. Thread: any.
   */
  public void abandon(Throwable cause) {
    if (broken == null) {
      // Without the cause, because an OutOfMemoryError would raise the alarm in each later call.
      broken = unavailable(files + ": " + cause + "; " + FILES_ARE_KEPT, null);
    }
  }

  /** For the failure of a call that has changed nothing. Thread: any. */
  UncheckedIOException failIfDamaged(IOException error) {
    return error instanceof DamageException ? fail(error) : new UncheckedIOException(error);
  }

  /**
   * Ends the use of RocksDB after its first error, because its state is unknown from then on.
   * Damage also marks the database for a rebuild. Thread: any.
   */
  UncheckedIOException fail(IOException error) {
    String problem = files + ": " + RocksFailure.messageOf(error) + "; ";
    IOException failure;
    if (closed) { // A restore may have replaced it, so the failure says nothing about the replica.
      failure = new IOException(files + " is closed", error);
    } else if (files.mayBeTooNew(error)) {
      failure = unavailable(problem + files.useNewerVersion(), error);
    } else if (error instanceof DamageException damage) {
      failure = new IOException(problem + markForRebuild(damage), damage.asProof());
    } else {
      failure = unavailable(problem + FILES_ARE_KEPT, error);
    }
    broken = failure;
    return new UncheckedIOException(failure);
  }

  private static IOException unavailable(String message, @Nullable Throwable cause) {
    return new IOException(message, new UnavailableStateException(message, cause));
  }

  /** Returns the consequence, for a message. */
  private String markForRebuild(DamageException damage) {
    try {
      files.markForRebuild();
      return "the database will be rebuilt";
    } catch (IOException notMarked) {
      damage.addSuppressed(notMarked);
      return "unless the replica is repaired, stop the node, and delete this directory";
    }
  }

  /**
   * From now on, a write fails instead of waiting for disk space, and a snapshot returns no pages.
   * Thread: any.
   */
  public void beginStop() {
    handle.beginStop();
  }

  /**
   * Writes all commits to files if possible, and closes them. Changes since the last commit are
   * dropped. A second call does nothing.
   */
  @Override
  public void close() {
    handle.beginStop();
    var _ = writing.handle((written, failure) -> true).join();
    closed = true;
    handle.close();
  }

  /** Returns "The database" and its directory, as the start of a message. */
  @Override
  public String toString() {
    return files.toString();
  }
}
