package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.github.skywalker.examples.journey.keyspace.DamageException;
import io.github.skywalker.examples.journey.keyspace.Records;
import io.github.skywalker.examples.journey.keyspace.Records.Row;
import io.github.skywalker.examples.journey.keyspace.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of one group in RocksDB. Changes stay in memory until {@link #commit} writes them in
 * one batch, together with the number of their last instance. After a crash, RocksDB has the
 * batches up to its last flush.
 *
 * <p>Changes that are too large for memory are written early, marked with instance 0. If such a
 * batch is the last one after a crash, the database is rebuilt.
 *
 * <p>Guarded by the lock of the database.
 */
final class RocksRecords implements Records {
  /**
   * A range up to these sizes is deleted record by record, because deleted ranges slow down reads.
   */
  private static final int SINGLE_DELETIONS = 1000;

  private static final int SINGLE_DELETION_BYTES = 256 << 10;

  /** Has at most one busy thread for each database. Idle threads end soon. */
  private static final Executor WRITERS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          2,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("journey-writer-%d").build());

  private final DatabaseFiles files;
  private final RocksFiles db;
  private final Workspace workspace;
  private final LongSupplier maxPendingBytes;

  private Changes pending = new Changes();

  /** The changes that another thread is writing. */
  private volatile @Nullable Changes unwritten;

  /** Completes when the last commit is written. */
  private volatile CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(true);

  /** Completes after that, when the steps of {@link #afterCommit} have run too. */
  private CompletableFuture<?> writing = lastWrite;

  private long committedInstance;
  private boolean isIncomplete;
  private volatile boolean closed;
  private volatile @Nullable String broken;

  volatile @Nullable Observer observer;

  RocksRecords(
      DatabaseFiles files, RocksFiles db, Workspace workspace, LongSupplier maxPendingBytes)
      throws IOException {
    this.files = files;
    this.db = db;
    this.workspace = workspace;
    this.maxPendingBytes = maxPendingBytes;
    this.committedInstance = db.storedInstance();
  }

  /** Thread: any. */
  RocksFiles db() {
    return db;
  }

  long committedInstance() {
    return committedInstance;
  }

  long pendingBytes() {
    return pending.bytes();
  }

  /** Returns whether changes were written early, so that a commit is urgent. */
  boolean isIncomplete() {
    return isIncomplete;
  }

  @Override
  public void beforeDiskAccess() {
    workspace.beforeWaiting();
  }

  @Override
  public void beforeReading(int length) {
    workspace.use(length);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    change(key, value);
  }

  @Override
  public void delete(byte[] key) {
    change(key, null);
  }

  private void change(byte[] key, byte @Nullable [] value) {
    pending.put(key, value);
    Observer present = observer;
    if (present != null) {
      present.changed(key);
    }
    limitPending();
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    List<Row> first = page(from, to, SINGLE_DELETIONS);
    if (first.size() == SINGLE_DELETIONS
        || first.stream().mapToLong(row -> (long) row.key().length + row.value().length).sum()
            > SINGLE_DELETION_BYTES) {
      pending.deleteRange(from, to);
      Observer present = observer;
      if (present != null) {
        present.deleted(from, to);
      }
      limitPending();
    } else {
      first.forEach(row -> delete(row.key()));
    }
  }

  private void limitPending() {
    if (pending.bytes() > maxPendingBytes.getAsLong() && workspace.mayWait()) {
      commit(0, true);
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    beforeDiskAccess();
    Changes older = unwritten;
    Changes.Change change = pending.find(key);
    if (change == null && older != null) {
      change = older.find(key);
    }
    if (change != null) {
      return change.value;
    }
    requireUsable();
    try {
      return db.get(key, null);
    } catch (IOException error) {
      throw fail(error);
    }
  }

  @Override
  public List<Row> page(byte[] from, byte[] to, int limit) {
    beforeDiskAccess();
    await(lastWrite);
    try {
      return db.page(from, to, limit, pending, null);
    } catch (IOException error) {
      throw fail(error);
    }
  }

  /**
   * Writes all changes. Unless the caller waits, another thread writes them, and a failure appears
   * in the next call.
   */
  void commit(long instance, boolean waits) {
    await(writing);
    Changes changes = pending;
    boolean completes = isIncomplete && instance > 0;
    unwritten = changes;
    pending = new Changes();
    committedInstance = instance;
    isIncomplete = instance == 0;
    Runnable write =
        () -> {
          try {
            db.write(changes, instance);
            unwritten = null;
            if (completes) {
              db.startFlush(); // The files may have the incomplete state.
            }
          } catch (IOException error) {
            throw fail(error);
          }
        };
    if (waits) {
      write.run();
    } else {
      lastWrite = CompletableFuture.runAsync(write, WRITERS);
      writing = lastWrite;
    }
  }

  /** An operation of {@link #afterCommit}. */
  interface Step<T> {
    T run(RocksFiles db) throws IOException;
  }

  /** Runs a step on another thread, after the last commit is written and before the next one is. */
  <T> CompletableFuture<T> afterCommit(Step<T> step) {
    requireUsable();
    CompletableFuture<?> written = writing;
    CompletableFuture<T> result =
        written.thenApplyAsync(
            done -> {
              try {
                return step.run(db);
              } catch (IOException failure) {
                throw failure instanceof DamageException
                    ? fail(failure)
                    : new UncheckedIOException(failure);
              }
            },
            WRITERS);
    writing = result.handle((value, failure) -> true).thenCompose(done -> written);
    return result;
  }

  /** Whether a commit would have to wait for an earlier one. */
  boolean isWriting() {
    return !writing.isDone();
  }

  /** Waits until {@link #page} need not wait. That method reports a failed write. Thread: any. */
  void awaitReadable() {
    var unused = lastWrite.handle((written, failure) -> true).join();
  }

  private void await(CompletableFuture<?> write) {
    try {
      write.join();
    } catch (CompletionException failed) {
      abandon(requireNonNull(failed.getCause()));
    }
    requireUsable();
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
   * Ends the use of RocksDB after its first error, because its state is unknown from then on.
   * Damage also marks the database for a rebuild. Thread: any.
   */
  UncheckedIOException fail(IOException error) {
    String remedy = "correct this, and start the node again";
    if (error instanceof DamageException && !closed) {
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

  /** Closes RocksDB without a commit. A second call does nothing. */
  void close() {
    db.beginStop();
    var unused = writing.handle((written, failure) -> true).join();
    closed = true;
    db.close();
  }
}
