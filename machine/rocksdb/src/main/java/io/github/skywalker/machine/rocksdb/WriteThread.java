package io.github.skywalker.machine.rocksdb;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.rocksdb.RocksDBException;

/**
 * A thread that runs a few waiting tasks in their order, and none after a failure. Thread: one at a
 * time.
 */
final class WriteThread implements AutoCloseable {
  private static final int MAX_WAITING = 16;

  interface Task {
    void run() throws RocksDBException;
  }

  private final ExecutorService thread;
  private final Queue<CompletableFuture<?>> waiting = new ArrayDeque<>();
  private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

  WriteThread(String name) {
    this.thread =
        Executors.newSingleThreadExecutor(
            new ThreadFactoryBuilder().setDaemon(true).setNameFormat(name).build());
  }

  /** Adds a task, and blocks while too many wait. Throws the failure of an earlier one. */
  void add(Task task) throws RocksDBException {
    last =
        last.thenRunAsync(
            () -> {
              try {
                task.run();
              } catch (RocksDBException failure) {
                throw new CompletionException(failure);
              }
            },
            thread);
    waiting.add(last);
    if (waiting.size() > MAX_WAITING) {
      await(waiting.remove());
    }
  }

  /** Waits for all tasks. */
  void await() throws RocksDBException {
    await(last);
  }

  private static void await(CompletableFuture<?> task) throws RocksDBException {
    try {
      task.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RocksDBException failure) {
        throw failure;
      }
      throw failed;
    }
  }

  /** Waits until no task runs, and ends the thread. */
  @Override
  public void close() {
    var _ = last.handle((done, failure) -> true).join();
    thread.shutdown();
  }
}
