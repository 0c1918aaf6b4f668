package io.github.skywalker.network.requests;

import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.ThreadSafeQueue;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the results for a shard of groups to the application, in order. Thread: any. */
final class Callbacks {

  private static final Logger log = LoggerFactory.getLogger(RequestRouter.class);

  /** Calls that were added together. */
  private static final class Calls {
    /** A call is removed when it begins, since it may keep a large result alive. */
    final Runnable[] all;

    /** The index of the first call that has not begun. */
    final AtomicInteger next = new AtomicInteger();

    Calls(List<Runnable> all) {
      this.all = all.toArray(new Runnable[0]);
    }
  }

  private final Executor executor;
  private final Batcher<Calls> added;

  /** The calls that the executor has taken, and not finished yet. */
  private final Queue<Calls> due = new ThreadSafeQueue<>();

  /** Creates the queue for an executor that runs one task at a time. */
  Callbacks(Executor executor) {
    this.executor = executor;
    this.added =
        new Batcher<>(
            executor,
            all -> {
              due.addAll(all);
              callDue();
            });
  }

  /** Returns a future that one of these calls will complete. */
  <T> CompletableFuture<T> newFuture() {
    return CallbackFuture.completedBy(executor);
  }

  void add(List<Runnable> calls) {
    added.add(new Calls(calls));
  }

  /** Makes the calls behind one that blocks, after the executor has got another thread. */
  void callRest() {
    if (!due.isEmpty()) {
      executor.execute(this::callDue);
    }
  }

  @NotInlined
  private void callDue() {
    boolean wasInterrupted = false;
    for (Calls calls = due.peek(); calls != null; calls = due.peek()) {
      for (int i = calls.next.getAndIncrement();
          i < calls.all.length;
          i = calls.next.getAndIncrement()) {
        Runnable next = calls.all[i];
        calls.all[i] = () -> {};
        call(next);
        wasInterrupted |= Thread.interrupted(); // It must not interrupt the next callback.
      }
      due.remove(calls);
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt(); // The thread may belong to the application.
    }
  }

  /** Calls code of the application, and logs its failure. */
  static void call(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      log.error("The callback of a proposal failed.", fault);
    }
  }
}
