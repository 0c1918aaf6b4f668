package io.github.skywalker.machine;

import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The values and tasks that wait for the machines of one group, in order. Normally, they wait as
 * tasks of the apply loop, with the values in memory. When the values use too much memory, later
 * ones are added to a {@link Backlog}, which does not keep values in memory, until the machines
 * have caught up. Rule Q4.
 */
final class ApplyQueue {

  /** Handles the instances of a backlog. Thread: apply loop. */
  interface BacklogHandler {

    /**
     * Reads the value of an instance from the log, and applies it. Returns its size in bytes.
     *
     * @throws IOException if the value cannot be read
     */
    int apply(BuiltInState state, long instance, Callers callers) throws IOException;

    /** Called if {@link #apply} has thrown an exception. No later value can be applied. */
    void failed(long instance, Callers callers, Throwable why);

    /** Called if a checkpoint covers the instance, so that it is not applied. */
    void covered(Backlog.Waiting waiting);

    /** Called if the instance will not be applied, because the backlog was abandoned. */
    void lost(Callers callers);
  }

  /**
   * The next chosen value.
   *
   * @param bytes the size of the value in bytes
   * @param heldBytes the approximate memory that the value uses
   * @param waiting the callers that wait for its entries
   */
  record QueuedValue(long instance, int bytes, int heldBytes, Backlog.Waiting waiting) {}

  /** The number of steps after which other groups on the same loop can run. */
  private static final int MAX_STEPS_AT_ONCE = 64;

  private final Executor loop;
  private final BacklogHandler handler;
  private final LogGate gate;
  private final UnappliedBudget budget;
  private final UnappliedBudget.Share share;
  private final AtomicLong unappliedBytes = new AtomicLong();
  private final AtomicLong heldBytes = new AtomicLong();

  // Guards `backlogs`, `gate` and `abandoned`. Also held while tasks are passed to the loop, so
  // that they stay in order.
  private final Object lock = new Object();

  /**
   * Usually empty. Contains two backlogs if values were added after a checkpoint that is loaded
   * after the first backlog.
   */
  private final ArrayDeque<Backlog> backlogs = new ArrayDeque<>();

  private boolean abandoned;
  private volatile boolean hasBacklog;

  /** See {@link #expectValues}. Thread: the one that adds values. */
  private @Nullable BuiltInState beforeNext;

  ApplyQueue(Executor loop, BacklogHandler handler, UnappliedBudget budget) {
    this.budget = budget;
    this.share = budget.new Share();
    this.loop = loop;
    this.handler = handler;
    this.gate = new LogGate(loop);
  }

  /**
   * Adds a value.
   *
   * @param apply the task that applies the value if it is kept in memory
   */
  @NotInlined
  void addValue(QueuedValue value, Runnable apply) {
    unappliedBytes.addAndGet(value.bytes);
    synchronized (lock) {
      if (beforeNext != null && beforeNext.executedUpTo() + 1 == value.instance) {
        openUnlessOpen(beforeNext);
      }
      Backlog last = backlogs.peekLast();
      if (last != null && !last.isCovered()) {
        last.addInstance(value.instance, value.bytes, value.waiting);
        return;
      }
      heldBytes.addAndGet(value.heldBytes);
      share.take(value.heldBytes);
      addTask(
          null,
          new LogGate.AfterLog(
              value.instance,
              () -> finish(value, apply),
              () -> finish(value, () -> handler.lost(value.waiting.callers()))));
    }
  }

  /** Runs the last step of a value that is kept in memory. */
  @NotInlined
  private void finish(QueuedValue value, Runnable step) {
    try {
      step.run();
    } finally {
      heldBytes.addAndGet(-value.heldBytes);
      share.giveBack(value.heldBytes);
      unappliedBytes.addAndGet(-value.bytes);
    }
  }

  /** Adds a task; see {@link Applier#inOrder(Object, Runnable)}. */
  void addTask(@Nullable Object kind, Runnable task) {
    synchronized (lock) {
      Backlog last = backlogs.peekLast();
      if (last != null) {
        last.addTask(kind, task);
      } else {
        gate.execute(task);
      }
    }
  }

  /**
   * Adds a task that loads a checkpoint. The checkpoint covers all instances that were added
   * before.
   */
  void restore(long instance, Runnable load) {
    synchronized (lock) {
      backlogs.forEach(Backlog::markCovered);
      addTask(null, new LogGate.AfterLog(instance, load, load));
      continueIfWaiting();
    }
  }

  /** Adds instances that were added before once more. All earlier backlogs must be covered. */
  void replay(Backlog again) {
    synchronized (lock) {
      open(again);
    }
  }

  private void open(Backlog backlog) {
    backlogs.add(backlog);
    hasBacklog = true;
    if (backlogs.size() == 1) {
      gate.execute(this::catchUp);
    }
  }

  /** See {@link Applier#expectValues}. */
  void expectValues(BuiltInState state) {
    beforeNext = budget.freeBytes() > 0 || state.isFoundingUnknown() ? null : state.copy();
  }

  /** See {@link Applier#limit}. */
  boolean limit(BuiltInState state, long maxBytes) {
    beforeNext = null;
    if (heldBytes.get() > Math.min(maxBytes, budget.freeBytes())) {
      synchronized (lock) {
        openUnlessOpen(state);
      }
    }
    return hasBacklog;
  }

  /** Makes the values after a state go to a backlog. */
  private void openUnlessOpen(BuiltInState state) {
    Backlog last = backlogs.peekLast();
    if (last == null || last.isCovered()) {
      open(new Backlog(state.copy(), state.executedUpTo()));
    }
  }

  /** Returns whether there is a backlog. */
  boolean hasBacklog() {
    return hasBacklog;
  }

  long unappliedBytes() {
    return unappliedBytes.get();
  }

  long heldBytes() {
    return heldBytes.get();
  }

  /** Sets the instance up to which the log can be read. */
  void setReadableUpTo(long instance) {
    synchronized (lock) {
      backlogs.forEach(backlog -> backlog.setReadableUpTo(instance));
      continueIfWaiting();
    }
  }

  /** See {@link Applier#setLoggedUpTo}. */
  void setLoggedUpTo(long instance) {
    synchronized (lock) {
      gate.setLoggedUpTo(instance);
      continueIfWaiting();
    }
  }

  /** Reports the instances of the backlogs, and those that wait for the log, as lost. */
  void abandon() {
    synchronized (lock) {
      abandoned = true;
      gate.abandon();
    }
    setReadableUpTo(Long.MAX_VALUE);
  }

  /**
   * Like {@link #abandon}, but also reports the instances if a call of a machine never returns. The
   * thread that replaces the blocked one then runs the additional task.
   */
  void close() {
    abandon();
    share.giveBack(Long.MAX_VALUE);
    loop.execute(this::catchUp);
  }

  private void continueIfWaiting() {
    Backlog current = backlogs.peekFirst();
    if (current != null && current.setWaitingForLog(false)) {
      loop.execute(this::catchUp);
    }
  }

  /** Applies the instances of the backlogs, up to the last one that can be read from the log. */
  private void catchUp() {
    for (int steps = 0; ; steps++) {
      Runnable step;
      synchronized (lock) {
        Backlog current = first();
        if (current == null) {
          hasBacklog = false;
          return;
        }
        if (steps >= MAX_STEPS_AT_ONCE && !abandoned) {
          loop.execute(this::catchUp);
          return;
        }
        step = next(current);
        if (step == null) {
          current.setWaitingForLog(true);
          return;
        }
      }
      try {
        step.run();
      } catch (RuntimeException | Error fault) {
        loop.execute(this::catchUp); // The loop logs the exception and continues.
        throw fault;
      }
    }
  }

  private @Nullable Backlog first() {
    Backlog first = backlogs.peekFirst();
    while (first != null && first.isEmpty()) {
      // The remaining bytes belong to instances that were covered or lost.
      unappliedBytes.addAndGet(-first.bytes());
      backlogs.removeFirst();
      first = backlogs.peekFirst();
    }
    return first;
  }

  private @Nullable Runnable next(Backlog current) {
    Runnable task = current.peekTask();
    if (task != null) {
      Runnable admitted = gate.admit(task);
      if (admitted != null) {
        current.removeTask();
      }
      return admitted;
    }
    long instance = current.pollInstance();
    if (instance == 0) {
      return null;
    }
    Backlog.Waiting waiting = current.takeWaiting(instance);
    if (abandoned) {
      return () -> handler.lost(waiting.callers());
    }
    if (current.isCovered()) {
      return () -> handler.covered(waiting);
    }
    return () -> apply(current, instance, waiting);
  }

  private void apply(Backlog current, long instance, Backlog.Waiting waiting) {
    try {
      int bytes = handler.apply(current.state(), instance, waiting.callers());
      if (current.hasCounted(instance)) {
        unappliedBytes.addAndGet(-bytes);
        synchronized (lock) {
          current.applied(bytes);
        }
      }
    } catch (IOException unreadable) {
      if (isCovered(current)) {
        // A checkpoint was added in the meantime, and the value may be deleted from the log.
        handler.covered(waiting);
      } else {
        handler.failed(instance, waiting.callers(), unreadable);
      }
    } catch (RuntimeException | Error fault) {
      handler.failed(instance, waiting.callers(), fault);
      throw fault;
    }
  }

  private boolean isCovered(Backlog backlog) {
    synchronized (lock) {
      return backlog.isCovered();
    }
  }

  /** See {@link Applier#waitsForLog}. */
  boolean waitsForLog(long instance) {
    return instance > gate.loggedUpTo();
  }
}
