package io.github.skywalker.paxos.group;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.TaskLoop;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the group loop when proposals are queued. All waiting proposals share one wake-up.
 *
 * <p>Many callbacks propose again. Their proposals do not wake the loop at once, but after several
 * callbacks have run, so that they share one value and one sync. Otherwise the first proposal would
 * get a sync of its own, and all others would wait for that sync.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
final class ProposalWakeup {

  /**
   * The time after which a proposal of a callback no longer waits for others, about as long as a
   * sync. It is only checked between callbacks and when a callback proposes, so a slow callback can
   * exceed it.
   */
  static final long MAX_WAIT_NANOS = 200_000;

  /** No proposal waits, or the loop is taking those that wait. */
  private static final int NONE = 0;

  /** Proposals of callbacks wait, and the loop is not woken yet. */
  private static final int OWED = 1;

  /** The loop is woken, and will take all proposals that wait. */
  private static final int WOKEN = 2;

  private static final AtomicIntegerFieldUpdater<ProposalWakeup> STATE =
      AtomicIntegerFieldUpdater.newUpdater(ProposalWakeup.class, "state");

  private final TaskLoop loop;
  private final Clock clock;
  private final Runnable task;
  private volatile int state;

  /**
   * The thread that is running callbacks now, or null. Not volatile: a thread only compares it with
   * itself, and always sees its own writes.
   */
  private @Nullable Thread caller;

  /* The fields below are only used by the thread that runs callbacks. */

  /** When the first of the waiting proposals was made. */
  private long owedSince;

  /** Whether the last callback has proposed, so that {@link #MAX_WAIT_NANOS} was checked then. */
  private boolean hasProposed;

  /**
   * Creates the wake-up of one group.
   *
   * @param task takes the queued proposals, after it has called {@link #taking}; runs on the loop
   */
  ProposalWakeup(TaskLoop loop, Clock clock, Runnable task) {
    this.loop = loop;
    this.clock = clock;
    this.task = task;
  }

  /** Called after a proposal was queued. */
  void proposed(long now) {
    if (caller == Thread.currentThread()) {
      proposedByCallback(now);
    } else if (state != WOKEN && STATE.getAndSet(this, WOKEN) != WOKEN) {
      loop.execute(task);
    }
  }

  private void proposedByCallback(long now) {
    hasProposed = true;
    if (state == NONE && STATE.compareAndSet(this, NONE, OWED)) {
      owedSince = now;
    } else if (now - owedSince >= MAX_WAIT_NANOS) {
      wakeIfOwed();
    }
  }

  /** Wakes the loop if proposals of callbacks wait. */
  void wakeIfOwed() {
    if (state == OWED && STATE.compareAndSet(this, OWED, WOKEN)) {
      loop.execute(task);
    }
  }

  /**
   * Called before each callback, by the thread that runs it.
   *
   * @param more whether other callbacks follow; if not, a proposal of this one wakes the loop at
   *     once
   */
  void beforeCallback(boolean more) {
    caller = more ? Thread.currentThread() : null;
    if (!hasProposed && state == OWED && clock.nanos() - owedSince >= MAX_WAIT_NANOS) {
      wakeIfOwed();
    }
    hasProposed = false;
  }

  /** Called by the loop before it takes the queued proposals. */
  void taking() {
    state = NONE;
  }
}
