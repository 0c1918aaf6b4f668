package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The values and tasks that wait for the machines of one group, in order. Normally, they wait as
 * tasks of the apply loop, with the values in memory. When the values use too much memory, later
 * ones are added to a {@link Backlog}, which does not keep values in memory, until the machines
 * have caught up. Rule Q4.
 *
 * <p>Guarded by this object. Its lock is also held while tasks are passed to the loop, so that they
 * stay in order.
 */
final class ApplyQueue {

  /** Handles the instances whose turn has come. Thread: apply loop. */
  interface Handler {

    /** Applies a value that was kept in memory. */
    void apply(long instance, Value value, long time, List<Verdict> verdicts, Callers callers);

    /**
     * Reads the value of an instance from the log, and applies it. Returns its size in bytes.
     *
     * @throws IOException if the value cannot be read
     */
    int apply(BuiltInState state, long instance, Callers callers) throws IOException;

    /** Called if a value from the log has caused an exception. No later value can be applied. */
    void failed(long instance, Callers callers, Throwable why);

    /** Called if a checkpoint covers the instance, so that it is not applied. */
    void covered(Backlog.Waiting waiting);

    /** Called if the instance will not be applied, because the backlog was abandoned. */
    void lost(Callers callers);
  }

  /** The approximate memory that a value uses in addition to its bytes. */
  private static final int VALUE_OVERHEAD_BYTES = 256;

  /** The approximate memory that each entry of a value uses in addition to its bytes. */
  private static final int ENTRY_OVERHEAD_BYTES = 96;

  private static final AtomicLongFieldUpdater<ApplyQueue> UNAPPLIED =
      AtomicLongFieldUpdater.newUpdater(ApplyQueue.class, "unappliedBytes");

  /** The number of steps after which other groups on the same loop can run. */
  private static final int MAX_STEPS_AT_ONCE = 64;

  private final Executor loop;
  private final Handler handler;
  private final LogGate gate;
  private final UnappliedBudget budget;
  private final UnappliedBudget.Share share;
  private volatile long unappliedBytes;

  /**
   * Usually empty. Contains two backlogs if values were added after a checkpoint that is loaded
   * after the first backlog.
   */
  private List<Backlog> backlogs = List.of();

  private boolean abandoned;
  private volatile boolean hasBacklog;

  /** See {@link #expectValues}. Thread: the one that adds values. */
  private @Nullable BuiltInState beforeNext;

  ApplyQueue(Executor loop, Handler handler, UnappliedBudget budget) {
    this.budget = budget;
    this.share = budget.new Share();
    this.loop = loop;
    this.handler = handler;
    this.gate = new LogGate(loop);
  }

  /** See {@link Applier#add}. */
  @NotInlined
  synchronized void addValue(
      long instance, Value value, long time, List<Verdict> verdicts, Callers callers) {
    UNAPPLIED.addAndGet(this, value.bytes().length);
    if (beforeNext != null && beforeNext.executedUpTo() + 1 == instance) {
      openUnlessOpen(beforeNext);
    }
    Backlog last = last();
    if (last != null && !last.isCovered()) {
      last.addInstance(instance, value.bytes().length, new Backlog.Waiting(callers, verdicts));
      return;
    }
    share.take(heapBytesOf(value));
    addTask(null, new HeldValue(this, instance, value, time, verdicts, callers));
  }

  private static int heapBytesOf(Value value) {
    return value.bytes().length
        + VALUE_OVERHEAD_BYTES
        + value.entries().size() * ENTRY_OVERHEAD_BYTES;
  }

  /** The task for a value that is kept in memory. */
  private record HeldValue(
      ApplyQueue queue,
      long instance,
      Value value,
      long time,
      List<Verdict> verdicts,
      Callers callers)
      implements LogGate.AfterLog {

    @Override
    @NotInlined
    public void run() {
      try {
        queue.handler.apply(instance, value, time, verdicts, callers);
      } finally {
        release();
      }
    }

    @Override
    public void abandon() {
      try {
        queue.handler.lost(callers);
      } finally {
        release();
      }
    }

    private void release() {
      queue.share.giveBack(heapBytesOf(value));
      UNAPPLIED.addAndGet(queue, -value.bytes().length);
    }
  }

  /** The task for a checkpoint. It is loaded even if the log is abandoned. */
  private record Load(long instance, Runnable load) implements LogGate.AfterLog {
    @Override
    public void run() {
      load.run();
    }

    @Override
    public void abandon() {
      load.run();
    }
  }

  private @Nullable Backlog last() {
    return backlogs.isEmpty() ? null : backlogs.get(backlogs.size() - 1);
  }

  /** Adds a task; see {@link Applier#inOrder(Object, Runnable)}. */
  void addTask(@Nullable Object kind, Runnable task) {
    synchronized (this) {
      Backlog last = last();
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
    synchronized (this) {
      backlogs.forEach(Backlog::markCovered);
      addTask(null, new Load(instance, load));
      continueIfWaiting();
    }
  }

  /** Adds instances that were added before once more. All earlier backlogs must be covered. */
  void replay(Backlog again) {
    synchronized (this) {
      open(again);
    }
  }

  private void open(Backlog backlog) {
    backlogs = SmallLists.with(backlogs, backlog);
    hasBacklog = true;
    if (backlogs.size() == 1) {
      gate.execute(this::catchUp);
    }
  }

  /** See {@link Applier#expectValues}. */
  void expectValues(BuiltInState state, long maxUsedBytes) {
    beforeNext = budget.hasRoom(maxUsedBytes) || state.isFoundingUnknown() ? null : state.copy();
  }

  /** See {@link Applier#limit}. */
  boolean limit(BuiltInState state, long maxBytes) {
    beforeNext = null;
    if (share.bytes() > Math.min(maxBytes, budget.freeBytes())) {
      synchronized (this) {
        openUnlessOpen(state);
      }
    }
    return hasBacklog;
  }

  /** Makes the values after a state go to a backlog. */
  private void openUnlessOpen(BuiltInState state) {
    Backlog last = last();
    if (last == null || last.isCovered()) {
      open(new Backlog(state.copy(), state.executedUpTo()));
    }
  }

  /** Returns whether there is a backlog. */
  boolean hasBacklog() {
    return hasBacklog;
  }

  long unappliedBytes() {
    return unappliedBytes;
  }

  long heldBytes() {
    return share.bytes();
  }

  /** Sets the instance up to which the log can be read. */
  void setReadableUpTo(long instance) {
    synchronized (this) {
      backlogs.forEach(backlog -> backlog.setReadableUpTo(instance));
      continueIfWaiting();
    }
  }

  /** See {@link Applier#setLoggedUpTo}. */
  void setLoggedUpTo(long instance) {
    synchronized (this) {
      gate.setLoggedUpTo(instance);
      continueIfWaiting();
    }
  }

  /** Reports the instances of the backlogs, and those that wait for the log, as lost. */
  void abandon() {
    synchronized (this) {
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
    if (!backlogs.isEmpty() && backlogs.get(0).setWaitingForLog(false)) {
      loop.execute(this::catchUp);
    }
  }

  /** Applies the instances of the backlogs, up to the last one that can be read from the log. */
  private void catchUp() {
    for (int steps = 0; ; steps++) {
      Runnable step;
      synchronized (this) {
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
    while (!backlogs.isEmpty() && backlogs.get(0).isEmpty()) {
      // The remaining bytes belong to instances that were covered or lost.
      UNAPPLIED.addAndGet(this, -backlogs.get(0).bytes());
      backlogs = SmallLists.without(backlogs, backlogs.get(0));
    }
    return backlogs.isEmpty() ? null : backlogs.get(0);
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
        UNAPPLIED.addAndGet(this, -bytes);
        synchronized (this) {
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
    synchronized (this) {
      return backlog.isCovered();
    }
  }

  /** See {@link Applier#waitsForLog}. */
  boolean waitsForLog(long instance) {
    return instance > gate.loggedUpTo();
  }
}
