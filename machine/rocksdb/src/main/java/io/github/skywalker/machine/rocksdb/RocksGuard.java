package io.github.skywalker.machine.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits calls of one RocksDB until it is closed. A later call would crash the process. Thread:
 * any.
 */
final class RocksGuard {
  private static final Logger log = LoggerFactory.getLogger(RocksGuard.class);

  private final RocksDB db;
  private final Path directory;

  /** Each use of RocksDB holds the read lock. */
  private final ReadWriteLock open = new ReentrantReadWriteLock();

  private volatile boolean closed;

  RocksGuard(RocksDB db, Path directory) {
    this.db = db;
    this.directory = directory;
  }

  interface Use<T extends @Nullable Object> {
    T run() throws IOException, RocksDBException;
  }

  interface Call {
    void run() throws IOException, RocksDBException;
  }

  void call(Call call) throws IOException {
    use(() -> {
      call.run();
      return true;
    });
  }

  <T extends @Nullable Object> T use(Use<T> action) throws IOException {
    open.readLock().lock();
    try {
      if (closed) {
        throw new IOException("it is closed");
      }
      return action.run();
    } catch (RocksDBException failure) {
      throw DamageCheck.ofCall(failure, db, directory);
    } finally {
      open.readLock().unlock();
    }
  }

  /**
   * Runs an action on the thread of another database, which a failure here must not affect. A
   * lasting error also fails the next write of this database, which reports it.
   */
  <T> T forBudget(String purpose, Use<T> action, T fallback) {
    try {
      return use(action);
    } catch (IOException failure) {
      log.debug("The database {} cannot {}", directory, purpose, failure);
      return fallback;
    }
  }

  /** Runs an action that cannot fail, unless the database is closed. */
  void ifOpen(Runnable action) {
    open.readLock().lock();
    try {
      if (!closed) {
        action.run();
      }
    } finally {
      open.readLock().unlock();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Waits for the running calls, refuses later ones, and runs the last action. */
  void close(Runnable lastAction) {
    open.writeLock().lock();
    try {
      closed = true;
      lastAction.run();
    } finally {
      open.writeLock().unlock();
    }
  }
}
