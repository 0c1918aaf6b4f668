package io.github.skywalker.network.requests;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Interrupts;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.SmallLists;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the callbacks of a group, or of a shard of groups, in order. If one does not return when
 * the node closes, another thread continues with the next one. Thread: any.
 */
public final class Callbacks {

  private static final Logger log = LoggerFactory.getLogger(RequestRouter.class);

  /** Calls that were added together. */
  private static final class Calls {
    final int count;
    final IntConsumer call;
    final long since;
    final Thread thread = Thread.currentThread();

    /** The index of the first call that has not begun. */
    final AtomicInteger next = new AtomicInteger();

    Calls(int count, IntConsumer call, long since) {
      this.count = count;
      this.call = call;
      this.since = since;
    }
  }

  private final Executor executor;
  private final Clock clock;

  /** Null until {@link #add} is called. The proposals on a replica do not call it. */
  private volatile @Nullable Batcher<List<Runnable>> added;

  /**
   * The calls that the executor has taken, and not finished yet. Changed with the lock of this
   * object.
   */
  private volatile List<Calls> due = List.of();

  /** Creates the queue for an executor that runs one task at a time. */
  public Callbacks(Executor executor, Clock clock) {
    this.executor = executor;
    this.clock = clock;
  }

  /** Returns a future that one of these calls will complete. */
  public <T> CompletableFuture<T> newFuture() {
    return CallbackFuture.completedBy(executor);
  }

  /** Makes calls later, in one task with all others that wait. */
  void add(List<Runnable> calls) {
    (added != null ? added : createBatcher()).add(calls);
  }

  private synchronized Batcher<List<Runnable>> createBatcher() {
    if (added == null) {
      added = new Batcher<>(executor, this::callLists);
    }
    return added;
  }

  private void callLists(List<List<Runnable>> lists) {
    List<Runnable> all = new ArrayList<>();
    lists.forEach(all::addAll);
    lists.clear();
    // A call is removed when it begins, since it may keep a large result alive.
    callNow(all.size(), index -> all.set(index, () -> {}).run());
  }

  /** Makes a call for each index below a count. Thread: that of the executor. */
  public void callNow(int count, IntConsumer call) {
    Calls calls = new Calls(count, call, clock.nanos());
    synchronized (this) {
      due = SmallLists.with(due, calls);
    }
    callDue();
  }

  /** Makes the calls behind one that blocks, after the executor has got another thread. */
  public void callRest() {
    if (isRunning()) {
      executor.execute(this::callDue);
    }
  }

  @NotInlined
  private void callDue() {
    Interrupts interrupts = new Interrupts();
    for (Calls calls = oldest(); calls != null; calls = oldest()) {
      for (int i = calls.next.getAndIncrement();
          i < calls.count;
          i = calls.next.getAndIncrement()) {
        try {
          calls.call.accept(i);
        } catch (Throwable fault) {
          failed(fault);
        }
        interrupts.clear();
      }
      synchronized (this) {
        due = SmallLists.without(due, calls);
      }
    }
    interrupts.restore();
  }

  private @Nullable Calls oldest() {
    List<Calls> all = due;
    return all.isEmpty() ? null : all.get(0);
  }

  public boolean isRunning() {
    return !due.isEmpty();
  }

  /** Returns for how long the calls that were added together have been running; 0 if none are. */
  public long blockedNanos() {
    Calls calls = oldest();
    return calls == null ? 0 : Math.max(0, clock.nanos() - calls.since);
  }

  /** Returns the thread that has begun the running calls; null if none are running. */
  public @Nullable Thread thread() {
    Calls calls = oldest();
    return calls == null ? null : calls.thread;
  }

  /** Calls code of the application, and logs its failure. */
  public static void call(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable fault) {
      failed(fault);
    }
  }

  private static void failed(Throwable fault) {
    MemoryAlarm.check(fault);
    log.error("The callback of a proposal failed.", printable(fault));
  }
}
