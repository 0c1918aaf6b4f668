package io.github.skywalker.machine.rocksdb;

import java.io.UncheckedIOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits many instances of a {@link RocksMachine} together, because RocksDB inserts a large sorted
 * batch much faster than many small ones. Changes outlast their instance only with a reservation in
 * the {@link CommitBudget}, which ends when they are written.
 *
 * <p>A timer commits for an idle machine, so each use of the database needs {@link #lock}. Guarded
 * by {@code lock}, unless a method says otherwise.
 */
final class DeferredCommits {
  private static final Logger log = LoggerFactory.getLogger(DeferredCommits.class);

  final Lock lock = new ReentrantLock();

  private final CommitBudget budget;
  private RocksDatabase database;
  private volatile long executedUpTo;
  private long reservedBytes;

  /** The age of the first instance without a commit. */
  private enum Age {
    NONE,
    NEW,
    SEEN_BY_TIMER
  }

  private Age age = Age.NONE;

  /** Whether the changes include a part of the instance after {@link #executedUpTo}. */
  private boolean isInInstance;

  DeferredCommits(RocksDatabase database) {
    this.database = database;
    this.budget = database.commitBudget();
    this.executedUpTo = database.committedInstance();
  }

  /** Thread: any. */
  long executedUpTo() {
    return executedUpTo;
  }

  /** Ends an instance. On a full disk, deletions must reach RocksDB at once to free space. */
  void onExecuted(long instance, boolean isDiskFull) {
    isInInstance = false;
    if (isDiskFull || database.isIncomplete() || database.hasSlowPages() || !tryReserve()) {
      commit(instance);
      return;
    }
    executedUpTo = instance;
    if (age == Age.NONE) {
      age = Age.NEW;
      budget.add(this);
    }
    if (reservedBytes >= database.batchBytes()) {
      startCommit();
    }
  }

  /**
   * Notes a wake-up, or the commands before one that has thrown. Their changes must not be stored
   * with an earlier instance.
   */
  void onHalfInstance() {
    isInInstance = true;
  }

  /**
   * Notes that a command has thrown. The machine may never continue, so the other machines get its
   * reservation. The end of the instance reserves all changes again.
   */
  void onInterrupted() {
    onHalfInstance();
    budget.release(endBatch());
  }

  /** Returns whether a commit now would contain only whole instances. */
  boolean isBetweenInstances() {
    return !isInInstance;
  }

  /** Ends a query. */
  void onAnswered() {
    if (!isInInstance && database.hasSlowPages() && !database.isWriting()) {
      startCommit();
    }
  }

  /** Drops the changes of the replaced database, and stores the instance in the new one. */
  void onRestored(RocksDatabase restored, long instance) {
    database = restored;
    isInInstance = false;
    commit(instance);
  }

  /** Drops the changes of a database that an empty one has replaced. */
  void onCleared(RocksDatabase empty) {
    database = empty;
    isInInstance = false;
    executedUpTo = 0;
    budget.release(endBatch());
  }

  private boolean tryReserve() {
    long growth = Math.max(0, database.pendingBytes() - reservedBytes);
    if (!budget.tryReserve(growth)) {
      return false;
    }
    reservedBytes += growth;
    return true;
  }

  private void commit(long instance) {
    try {
      database.commit(instance);
      executedUpTo = instance;
    } finally {
      budget.release(endBatch());
    }
  }

  /** Commits all instances in the background. A later capture or snapshot includes them. */
  void startCommit() {
    if (isInInstance) { // The caller has not ended the instance, so the changes belong to none.
      database.writeIncomplete();
      budget.release(endBatch());
    } else if (age != Age.NONE) {
      database.commitInBackground(executedUpTo);
      long bytes = endBatch();
      database.whenWritten(() -> budget.release(bytes));
    }
  }

  /** Returns the reservation of the batch, which the caller releases. */
  private long endBatch() {
    long bytes = reservedBytes;
    reservedBytes = 0;
    age = Age.NONE;
    budget.remove(this);
    return bytes;
  }

  /** Skips a machine that is busy. Thread: the timer of the budget. */
  void commitIfOld() {
    ifIdle(() -> {
      if (!database.isUsable()) {
        finish();
      } else if (age == Age.NEW) {
        age = Age.SEEN_BY_TIMER;
      } else if (isOpen()) {
        commitIfPossible();
      } else if (age != Age.NONE) {
        budget.postpone(this);
      }
    });
  }

  /** Commits also if that opens the database. Thread: the timer of the budget. */
  void commitForSpace() {
    ifIdle(() -> {
      if (database.isUsable()) {
        commitIfPossible();
      } else {
        finish();
      }
    });
  }

  private void commitIfPossible() {
    if (!isInInstance && !database.isWriting()) {
      startCommit();
    }
  }

  private boolean isOpen() {
    return database.handle().present() != null;
  }

  /** Thread: any. */
  void finishIfIdle() {
    ifIdle(this::finish);
  }

  private void ifIdle(Runnable action) {
    if (lock.tryLock()) {
      try {
        action.run();
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Commits if the database is usable, because otherwise the changes may include half an instance.
   * It opens no database, since the next start executes a few instances faster than that.
   */
  void finish() {
    try {
      if (age != Age.NONE && !isInInstance && database.isUsable() && isOpen()) {
        commit(executedUpTo);
      }
    } catch (UncheckedIOException failure) {
      log.warn("The next start takes the last changes from the log: {}", failure.getMessage());
    } finally {
      database.dropPending();
      budget.release(endBatch());
    }
  }
}
