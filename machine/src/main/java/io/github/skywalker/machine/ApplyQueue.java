package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The values and tasks that wait for the machines of one group, in order. Normally, they wait as
 * tasks of the apply loop, with the values in memory. When the values use too much memory, later
 * ones are added to a {@link Backlog}, which does not keep values in memory, until the machines
 * have caught up. Rule Q4.
 *
 * <p>Thread: any, unless a method says otherwise. Guarded by this object. Its lock is also held
 * while tasks are passed to the loop, so that they stay in order.
 */
public final class ApplyQueue {

  /** The approximate memory that a value uses in addition to its bytes. */
  private static final int VALUE_OVERHEAD_BYTES = 256;

  /** The approximate memory that each entry of a value uses in addition to its bytes. */
  private static final int ENTRY_OVERHEAD_BYTES = 96;

  private static final AtomicLongFieldUpdater<ApplyQueue> UNAPPLIED =
      AtomicLongFieldUpdater.newUpdater(ApplyQueue.class, "unappliedBytes");

  /** The number of steps after which other groups on the same loop can run. */
  private static final int MAX_STEPS_AT_ONCE = 64;

  private final Executor loop;
  private final Applier applier;
  private final Applier.ValueReader log;
  private final LogGate gate;
  private final UnappliedBudget budget;
  private final UnappliedBudget.Share share;
  private volatile long unappliedBytes;
  private volatile long addedUpTo;

  /**
   * Usually empty. Contains two backlogs if values were added after a checkpoint that is loaded
   * after the first backlog.
   */
  private List<Backlog> backlogs = List.of();

  private boolean abandoned;
  private volatile boolean hasBacklog;

  /** See {@link #expectValues}. Thread: the one that adds values. */
  private @Nullable BuiltInState beforeNext;

  ApplyQueue(Executor loop, Applier applier, Applier.ValueReader log, UnappliedBudget budget) {
    this.budget = budget;
    this.share = budget.new Share();
    this.loop = loop;
    this.applier = applier;
    this.log = log;
    this.gate = new LogGate(loop);
  }

  /**
   * Adds the value of the next instance. Thread: any, but only one at a time.
   *
   * @param time the time of the group after the value: {@link BuiltInState#time}
   * @param verdicts the result of {@link BuiltInState#execute} for the value
   */
  @NotInlined
  public synchronized void add(
      long instance, Value value, long time, List<Verdict> verdicts, Callers callers) {
    addedUpTo = instance;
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
    inOrder(new Chosen(this, instance, value, time, verdicts, callers));
  }

  private static int heapBytesOf(Value value) {
    return value.bytes().length
        + VALUE_OVERHEAD_BYTES
        + value.entries().size() * ENTRY_OVERHEAD_BYTES;
  }

  /**
   * A value with the arguments of {@link #add}. It is also the task that applies it from memory.
   */
  record Chosen(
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
      if (queue.applier.defers(this)) {
        return;
      }
      try {
        queue.applier.apply(this);
      } finally {
        release();
      }
    }

    @Override
    public void abandon() {
      if (queue.applier.defers(this::abandon)) {
        return;
      }
      try {
        queue.applier.lose(callers);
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
    return backlogs.isEmpty() ? null : backlogs.getLast();
  }

  /** Runs a task on the apply loop, after all values and tasks that were added before. */
  public void inOrder(Runnable task) {
    inOrder(null, task);
  }

  /**
   * Like {@link #inOrder(Runnable)}. If the machines are behind, the task may replace a waiting one
   * of the same kind.
   */
  public synchronized void inOrder(@Nullable Object kind, Runnable task) {
    Backlog last = last();
    if (last != null) {
      last.addTask(kind, task);
    } else {
      gate.execute(task instanceof LogGate.AfterLog ? task : deferrable(task));
    }
  }

  /** Returns a task that also waits for an {@link InterruptedValue}. */
  private Runnable deferrable(Runnable task) {
    return () -> {
      if (!applier.defers(deferrable(task))) {
        task.run();
      }
    };
  }

  /**
   * Loads a checkpoint into the machines, after the values that are in memory were applied. Skips
   * the unapplied values that are not in memory, because the checkpoint contains their effects.
   * Values that are added later are applied after the checkpoint. If {@code trusted}, skips the
   * machines that have already executed the instance. A machine that the checkpoint does not
   * contain keeps its state, because it has not executed any value yet.
   *
   * @param time the time of the group at that instance: {@link BuiltInState#time}
   * @param trusted whether the results of {@code StateMachine.executedUpTo} are correct. They may
   *     be wrong if the process has crashed while the machines were loading a checkpoint.
   */
  public synchronized void restore(
      long instance, long time, CheckpointSource checkpoint, boolean trusted) {
    addedUpTo = Math.max(addedUpTo, instance);
    coverAll(instance, () -> applier.restore(instance, time, checkpoint, trusted));
  }

  /**
   * Replaces the stopped machines, after the values and tasks that were added before. The new ones
   * begin before instance 1, so {@link #restore} and {@link #replay} must follow. Thread: the one
   * that calls {@link #add}.
   *
   * @param mayRun decides on the apply loop whether the new machines are called
   */
  public synchronized void restart(CommandPipeline next, BooleanSupplier mayRun) {
    coverAll(0, () -> applier.restart(next, mayRun));
  }

  /** Adds a task that replaces the effects of all instances that were added before. */
  private void coverAll(long instance, Runnable load) {
    backlogs.forEach(Backlog::markCovered);
    inOrder(new Load(instance, deferrable(load)));
    continueIfWaiting();
  }

  /** Reports an entry as covered by the checkpoint of the last {@link #restore} call. */
  public void covered(Caller caller) {
    inOrder(() -> applier.covered(caller, Verdict.EXECUTE));
  }

  /**
   * Applies the values that were added before {@link #restart} again, from the log. {@link
   * #setReadableUpTo} must follow. Thread: the one that calls {@link #add}.
   *
   * @param from the state of the group before the first of these values; is changed
   * @param upTo the last instance that was added
   */
  public synchronized void replay(BuiltInState from, long upTo) {
    open(new Backlog(from, upTo));
  }

  private void open(Backlog backlog) {
    backlogs = SmallLists.with(backlogs, backlog);
    hasBacklog = true;
    if (backlogs.size() == 1) {
      gate.execute(this::catchUp);
    }
  }

  /**
   * Keeps the next values out of the memory if the node has none left for them. Otherwise each of
   * thousands of groups could exceed the budget by one value. {@link #limit} must follow. Thread:
   * the one that calls {@link #add}.
   *
   * @param state the state of the group after the last added value
   * @param maxUsedBytes the part of the node's budget that may be in use
   */
  public void expectValues(BuiltInState state, long maxUsedBytes) {
    beforeNext = budget.hasRoom(maxUsedBytes) || state.isFoundingUnknown() ? null : state.copy();
  }

  /**
   * Limits the memory for values that are not applied yet. Above the limit, or above the free part
   * of the node's budget, later values are not kept in memory until the machines have caught up.
   * Thread: the one that calls {@link #add}.
   *
   * @param state the state of the group after the last added value
   * @param maxBytes the approximate limit in bytes
   * @return whether values are not kept in memory now, so that {@link #setReadableUpTo} must be
   *     called
   */
  public boolean limit(BuiltInState state, long maxBytes) {
    beforeNext = null;
    if (share.bytes > Math.min(maxBytes, budget.freeBytes())) {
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

  /** Returns whether there are unapplied values that are not kept in memory. */
  public boolean hasBacklog() {
    return hasBacklog;
  }

  /** Returns the total size of all values that are not applied yet, in bytes. */
  public long unappliedBytes() {
    return unappliedBytes;
  }

  /** Returns the approximate memory that is used by values that are not applied yet, in bytes. */
  public long heldBytes() {
    return share.bytes;
  }

  /** Sets the instance up to which all values can be read from the log. */
  public synchronized void setReadableUpTo(long instance) {
    backlogs.forEach(backlog -> backlog.setReadableUpTo(instance));
    continueIfWaiting();
  }

  /**
   * Holds back the values and checkpoints above an instance, because the log does not hold their
   * records on disk yet. Call it before such a value is added, and again when the log has synced.
   * Initially, nothing is held back. Rule V6. Thread: the one that calls {@link #add}.
   */
  public synchronized void setLoggedUpTo(long instance) {
    gate.setLoggedUpTo(instance);
    continueIfWaiting();
  }

  /**
   * Drops the unapplied values that are not kept in memory or wait for the log, and reports them as
   * lost. Earlier values are still applied.
   */
  public void abandon() {
    synchronized (this) {
      abandoned = true;
      loop.execute(applier::dropInterrupted);
      gate.abandon();
    }
    setReadableUpTo(Long.MAX_VALUE);
  }

  synchronized boolean isAbandoned() {
    return abandoned;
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
    for (int steps = 0; !applier.defers(this::catchUp); steps++) {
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
      return () -> applier.lose(waiting.callers());
    }
    if (current.isCovered()) {
      return () -> {
        if (applier.isStopped()) {
          applier.noteProposal(instance, waiting.callers());
        }
        applier.covered(waiting);
      };
    }
    return () -> apply(current, instance, waiting);
  }

  private void apply(Backlog current, long instance, Backlog.Waiting waiting) {
    try {
      int bytes = readAndApply(current.state, instance, waiting.callers());
      if (current.hasCounted(instance)) {
        UNAPPLIED.addAndGet(this, -bytes);
        synchronized (this) {
          current.applied(bytes);
        }
      }
    } catch (IOException unreadable) {
      if (isCovered(current)) {
        // A checkpoint was added in the meantime, and the value may be deleted from the log.
        applier.covered(waiting);
      } else {
        failed(instance, waiting.callers(), unreadable);
      }
    } catch (RuntimeException | Error fault) {
      failed(instance, waiting.callers(), fault);
      throw fault;
    }
  }

  /** Returns the size of the value in bytes. */
  private int readAndApply(BuiltInState state, long instance, Callers callers) throws IOException {
    if (applier.isStopped()) {
      applier.noteProposal(instance, callers);
      applier.reportLost(callers);
      return 0;
    }
    Value value = log.read(instance);
    List<Verdict> verdicts = state.execute(instance, value);
    applier.apply(new Chosen(this, instance, value, state.time(), verdicts, callers));
    return value.bytes().length;
  }

  private void failed(long instance, Callers callers, Throwable why) {
    applier.fail(instance, "instance " + instance + " cannot be applied from the log: " + why, why);
    applier.reportLost(callers);
  }

  private synchronized boolean isCovered(Backlog backlog) {
    return backlog.isCovered();
  }

  /** Returns whether {@link #setLoggedUpTo} holds the value of an instance back. */
  public boolean waitsForLog(long instance) {
    return instance > gate.loggedUpTo();
  }

  /** Returns a chosen instance beyond which no machine and no feed has come. */
  public long reachedUpTo() {
    return Math.max(addedUpTo, applier.heldUpTo());
  }
}
