package io.github.skywalker.paxos.group;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Interrupts;
import io.github.skywalker.paxos.runtime.Quota;
import io.github.skywalker.util.MemoryAlarm;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one group for which users wait. Each completes once: when the machines have applied
 * its read index, at its deadline, or when the group stops. The number of reads is bounded from the
 * call to the answer, and a read above the bound is refused at once.
 *
 * <p>Reads of the same kind share one barrier until the group loop takes it. They then cost one
 * step of the replica and one task for the answers. Each of them began before that step, as Rules
 * R2, R3 require.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class ReadBarriers {

  /** One call of a user. */
  private static final class Read {
    final CompletableFuture<@Nullable Object> future = new CompletableFuture<>();

    /** Reads from the machines; null if the user wants only to know the applied instance. */
    final @Nullable Callable<?> function;

    @Nullable Object result;
    @Nullable Throwable failure;

    /** Whether the function has returned or thrown. */
    volatile boolean hasRun;

    Read(@Nullable Callable<?> function) {
      this.function = function;
    }

    void answer() {
      if (failure == null) {
        future.complete(result);
      } else {
        future.completeExceptionally(failure);
      }
    }
  }

  /** The reads that share one read index. The replica uses it as the ticket of the request. */
  static final class Barrier {
    private final ReadConsistency consistency;
    private final boolean hasFunction;

    /** Guarded by {@code open} until {@link #seal}, and not changed afterwards. */
    private final List<Read> reads = new ArrayList<>();

    /**
     * The number of reads that no longer count towards the bound; may exceed {@code reads.size()}.
     */
    private final AtomicInteger freed = new AtomicInteger();

    /** The number of reads that were answered with a failure, and still have their places. */
    private final AtomicInteger failed = new AtomicInteger();

    /** Whether the machines will complete the barrier, even after its deadline. */
    private volatile boolean awaitsMachines;

    /** Whether the users have their answers, or are about to get them. */
    private volatile boolean over;

    private long deadlineNanos;

    private Barrier(ReadConsistency consistency, boolean hasFunction) {
      this.consistency = consistency;
      this.hasFunction = hasFunction;
    }

    ReadConsistency consistency() {
      return consistency;
    }

    /** Whether the barrier must be completed on the apply loop, between two executions. */
    boolean hasFunction() {
      return hasFunction;
    }
  }

  private final int group;
  private final Quota places;
  private final int maxPending;
  private final Executor callbacks;
  private final Consumer<Barrier> opened;
  private final ArrayDeque<Barrier> waiting = new ArrayDeque<>();

  /** The number of reads in {@link #waiting}, answered or not. */
  private long storedReads;

  /** The barriers that take further reads, at most one of each kind. Guarded by itself. */
  private final List<Barrier> open = new ArrayList<>(0);

  /**
   * Creates the read barriers of one group.
   *
   * @param maxPending the number of reads of this group that may wait
   * @param ofNode bounds the reads of all groups of the node together
   * @param callbacks completes the futures
   * @param opened receives each new barrier on the user's thread, and makes the group loop call
   *     {@link #seal}
   */
  ReadBarriers(
      int group, int maxPending, Quota ofNode, Executor callbacks, Consumer<Barrier> opened) {
    this.opened = opened;
    this.group = group;
    this.places = new Quota("read barriers in group " + group, maxPending, 0, ofNode);
    this.maxPending = maxPending;
    this.callbacks = callbacks;
  }

  /**
   * Begins a read. Thread: any.
   *
   * @param function reads from the machines when the barrier is complete; null for none
   * @return completes with the result of the function, or with the applied instance
   */
  @SuppressWarnings("unchecked")
  <T extends @Nullable Object> CompletableFuture<T> begin(
      ReadConsistency consistency, @Nullable Callable<T> function) {
    if (!places.take(0)) {
      return refusal();
    }
    Read read = new Read(function);
    Barrier created = join(consistency, read);
    if (created != null) {
      opened.accept(created);
    }
    return (CompletableFuture<T>) read.future;
  }

  /** Adds a read to the open barrier of its kind. Returns the barrier if it is new. */
  private @Nullable Barrier join(ReadConsistency consistency, Read read) {
    boolean hasFunction = read.function != null;
    synchronized (open) {
      for (Barrier each : open) {
        if (each.consistency == consistency && each.hasFunction == hasFunction) {
          each.reads.add(read);
          return null;
        }
      }
      Barrier created = new Barrier(consistency, hasFunction);
      created.reads.add(read);
      open.add(created);
      return created;
    }
  }

  /**
   * Answers a read with an instance that is applied already, without the group loop. Thread: any.
   */
  CompletableFuture<Long> answerWith(long instance) {
    if (!places.take(0)) {
      return refusal();
    }
    CompletableFuture<Long> future = new CompletableFuture<>();
    callbacks.execute(
        () -> {
          places.giveBack(0);
          future.complete(instance);
        });
    return future;
  }

  private <T extends @Nullable Object> CompletableFuture<T> refusal() {
    return CompletableFuture.failedFuture(failure(Status.OVERLOADED, places.refusal()));
  }

  /** Closes a barrier to further reads, and sets its deadline. */
  void seal(Barrier barrier, long deadlineNanos) {
    synchronized (open) {
      open.remove(barrier);
    }
    barrier.deadlineNanos = deadlineNanos;
    while (!waiting.isEmpty() && waiting.element().over) {
      storedReads -= waiting.remove().reads.size();
    }
    if (storedReads >= 2L * maxPending) {
      waiting.removeIf(each -> each.over);
      storedReads = waiting.stream().mapToLong(each -> each.reads.size()).sum();
    }
    waiting.add(barrier);
    storedReads += barrier.reads.size();
  }

  /**
   * Notes that the barrier waits for the machines from now on. It then counts towards the bound
   * until they have applied its read index, even if its user got a timeout before. Otherwise
   * barriers could accumulate at slow machines without a bound.
   *
   * @return false if the barrier is already over and need not wait
   */
  boolean awaitMachines(Barrier barrier) {
    barrier.awaitsMachines = !barrier.over;
    return barrier.awaitsMachines;
  }

  /**
   * Completes a barrier, after its functions have run. Thread: apply loop if it has functions, else
   * any.
   */
  void complete(Barrier barrier, long instance) {
    Long applied = instance;
    for (Read read : barrier.reads) {
      if (barrier.over) {
        free(barrier); // The users get a failure.
        return;
      }
      if (read.function == null) {
        read.result = applied;
      } else {
        call(read, read.function);
      }
    }
    answerAll(
        barrier,
        read -> {
          freeOne(barrier);
          read.answer();
        });
  }

  private static void call(Read read, Callable<?> function) {
    try {
      read.result = function.call();
    } catch (Throwable thrown) {
      MemoryAlarm.check(thrown);
      read.failure = thrown;
    }
    read.hasRun = true;
    boolean unused = Thread.interrupted(); // Set by the function; it would disturb the machines.
  }

  /**
   * Fails the reads of a barrier. A read whose function has already run gets the outcome of that
   * function instead. Thread: any.
   */
  void fail(Barrier barrier, Status status, String detail) {
    answerAll(
        barrier,
        read -> {
          barrier.failed.incrementAndGet();
          if (!barrier.awaitsMachines) {
            freeFailed(barrier);
          }
          if (read.hasRun) {
            read.answer();
          } else {
            read.future.completeExceptionally(failure(status, detail));
          }
        });
  }

  private void answerAll(Barrier barrier, Consumer<Read> answer) {
    barrier.over = true;
    AtomicInteger next = new AtomicInteger();
    Runnable task =
        () -> {
          Interrupts interrupts = new Interrupts();
          for (int i = next.getAndIncrement();
              i < barrier.reads.size();
              i = next.getAndIncrement()) {
            answer.accept(barrier.reads.get(i));
            interrupts.clear();
          }
          interrupts.restore();
        };
    callbacks.execute(task);
    if (barrier.reads.size() > 1) {
      // Queues the task a second time. If the code of one user never returns, a closing node
      // replaces the thread, and the second task answers the remaining reads.
      callbacks.execute(task);
    }
  }

  private NodeException failure(Status status, String detail) {
    return new NodeException(status, "A read barrier in group " + group + ": " + detail);
  }

  /**
   * Notes that the machines will not complete a barrier. Each of its reads keeps its place until it
   * is answered. Thread: any.
   */
  void free(Barrier barrier) {
    barrier.awaitsMachines = false;
    freeFailed(barrier);
  }

  private void freeFailed(Barrier barrier) {
    for (int i = barrier.failed.getAndSet(0); i > 0; i--) {
      freeOne(barrier);
    }
  }

  /** Frees the place of one read, before its user gets the answer and may read again. */
  private void freeOne(Barrier barrier) {
    if (barrier.freed.getAndIncrement() < barrier.reads.size()) {
      places.giveBack(0);
    }
  }

  /**
   * Fails the barriers whose deadline is over.
   *
   * @return whether other barriers still wait
   */
  boolean sweep(long now) {
    while (!waiting.isEmpty()) {
      Barrier first = waiting.element();
      if (!first.over && first.deadlineNanos - now > 0) {
        return true;
      }
      storedReads -= waiting.remove().reads.size();
      if (!first.over) {
        fail(
            first,
            Status.TIMEOUT,
            first.awaitsMachines
                ? "the machines have not applied the read index in time"
                : "the read index was not found in time. The group does not take part yet on"
                    + " this node, or no majority has answered");
      }
    }
    return false;
  }

  /** Fails all barriers that wait. */
  void end(Status status, String detail) {
    List<Barrier> left = new ArrayList<>(waiting);
    waiting.clear();
    storedReads = 0;
    left.stream().filter(each -> !each.over).forEach(each -> fail(each, status, detail));
  }

  /** Returns the number of barriers that have a deadline and were not removed yet. */
  int waiting() {
    return waiting.size();
  }

  /** Returns the number of reads that count towards the bound. Thread: any. */
  public int pending() {
    return places.taken();
  }
}
