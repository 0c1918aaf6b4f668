package io.github.skywalker.paxos.group.reads;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.storage.disk.SpillStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reads of one group whose state is captured. They are answered one at a time. A read that
 * fails before its turn releases its state and its place, so a query that hangs holds only its own.
 * A routed query that has begun has only the deadline of its sender, which would repeat it after a
 * failure. Rule R7. Thread: any.
 */
final class CapturedReads {
  private static final Logger log = LoggerFactory.getLogger(CapturedReads.class);

  /** A read with its captured state. */
  record Job(PendingRead read, DeferredRead<?> deferred) {
    void release() {
      requireNonNull(deferred.release()).run();
    }
  }

  /** Completes the futures of reads, and may free their places. */
  interface Answers {
    void answer(List<PendingRead> reads, boolean freesPlaces);
  }

  private final GroupContext context;
  private final SpillStore results;
  private final Supplier<Executor> lane;
  private final Executor machines;
  private final Answers answers;

  // Guarded by `this`.
  private final ArrayDeque<Job> waiting = new ArrayDeque<>(0);
  private @Nullable PendingRead running;
  private boolean hasTurn;

  /** Whether the running read is past its deadline. Changed under the lock. */
  private volatile boolean isOverdue;

  /**
   * Creates an empty queue.
   *
   * @param lane returns the lane of the group's queries
   * @param machines releases the states of failed reads, because the group loop runs no user code
   */
  CapturedReads(
      GroupContext context,
      SpillStore results,
      Supplier<Executor> lane,
      Executor machines,
      Answers answers) {
    this.context = context;
    this.results = results;
    this.lane = lane;
    this.machines = machines;
    this.answers = answers;
  }

  void add(Job job) {
    synchronized (this) {
      waiting.add(job);
      if (hasTurn) {
        return;
      }
      hasTurn = true;
    }
    lane.get().execute(this::runNext);
  }

  /** Thread: the lane. */
  private void runNext() {
    Job job;
    synchronized (this) {
      job = waiting.poll();
      running = job == null ? null : job.read;
      hasTurn = job != null;
    }
    if (job != null) {
      job.read.finish(job.deferred, results);
      synchronized (this) {
        isOverdue = false;
      }
      answers.answer(List.of(job.read), true);
      lane.get().execute(this::runNext);
      job.release(); // Last, since it may throw.
    }
  }

  /** Fails the reads whose deadline has passed. Returns whether others remain. */
  boolean timeOut(Supplier<NodeException> why) {
    long now = context.clock().nanos();
    if (becomesOverdue(now)) {
      context.progressed().run();
      log.warn(
          "Group {}: a query from a captured state still runs after its timeout, and further such"
              + " queries wait behind it. Ask for less, or raise GroupOptions.proposeTimeout.",
          context.groupLabel());
    }
    fail(read -> read.deadlineNanos - now <= 0 && !(read.isOfLibrary && read.equals(running)), why);
    synchronized (this) {
      return !waiting.isEmpty() || (isAwaited(running) && !isOverdue);
    }
  }

  private synchronized boolean becomesOverdue(long now) {
    if (isOverdue || running == null || running.hasRun || running.deadlineNanos - now > 0) {
      return false;
    }
    isOverdue = true;
    return true;
  }

  /** Whether a query still runs after its deadline. */
  boolean isOverdue() {
    return isOverdue;
  }

  /** Fails all reads, because the machines have stopped. */
  void failAll(Supplier<NodeException> why) {
    fail(read -> true, why);
  }

  private static boolean isAwaited(@Nullable PendingRead read) {
    return read != null && !read.hasRun && read.failure == null;
  }

  /** Fails some reads. The condition runs under the lock. */
  private void fail(Predicate<PendingRead> which, Supplier<NodeException> why) {
    List<Job> dropped = new ArrayList<>(0);
    PendingRead late;
    synchronized (this) {
      waiting.stream().filter(job -> which.test(job.read)).forEach(dropped::add);
      waiting.removeIf(job -> which.test(job.read));
      late = running != null && isAwaited(running) && which.test(running) ? running : null;
    }
    if (late != null) {
      late.failure = why.get();
      answers.answer(List.of(late), false);
    }
    for (Job job : dropped) {
      job.read.failure = why.get();
      machines.execute(job::release);
    }
    answers.answer(dropped.stream().map(Job::read).toList(), true);
  }
}
