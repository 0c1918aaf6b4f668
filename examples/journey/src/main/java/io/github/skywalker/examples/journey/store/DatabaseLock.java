package io.github.skywalker.examples.journey.store;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.examples.journey.keyspace.Workspace;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The lock of a database. It also returns the permit for memory that its holder has taken. */
final class DatabaseLock {

  /** The longest wait for the lock on a thread that must not wait for the disk. */
  private static final long LOCK_MICROS = 500;

  /** Code that runs with the lock. */
  interface Task<T> {
    T run() throws IOException;
  }

  final Workspace workspace = new Workspace(MemoryBudget.LARGE_COMMANDS);

  private final ReentrantLock lock = new ReentrantLock();

  void lock() {
    lock.lock();
  }

  void unlock() {
    if (lock.getHoldCount() == 1 && workspace.end()) {
      MemoryBudget.LARGE_COMMANDS.release();
    }
    lock.unlock();
  }

  /** Runs a query if it has to wait neither for the disk nor for another thread; otherwise null. */
  <T> @Nullable T withoutWaiting(Database.Query<T> query, Database database) throws IOException {
    if (!lock.tryLock()
        && !Uninterruptibles.tryLockUninterruptibly(lock, LOCK_MICROS, TimeUnit.MICROSECONDS)) {
      return null;
    }
    try {
      workspace.allowWaiting(false);
      return query.ask(database);
    } catch (Workspace.MustWait mustWait) {
      return null;
    } finally {
      workspace.allowWaiting(true);
      lock.unlock();
    }
  }

  /** Runs a task, and keeps its permit until the future of {@code deliver} completes. */
  <T> void runAndDeliver(Task<T> task, Function<T, CompletableFuture<?>> deliver)
      throws IOException {
    boolean hasPermit = false;
    try {
      T result;
      lock.lock();
      try {
        result = task.run();
      } finally {
        hasPermit = workspace.end();
        lock.unlock();
      }
      CompletableFuture<?> delivered = deliver.apply(result);
      if (hasPermit) {
        delivered.join();
      }
    } finally {
      MemoryBudget.LARGE_COMMANDS.release(hasPermit ? 1 : 0);
    }
  }
}
