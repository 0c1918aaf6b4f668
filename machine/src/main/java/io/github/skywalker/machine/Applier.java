package io.github.skywalker.machine;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.UnavailableStateException;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies chosen values to the user's state machines of one group, in the order of the instances,
 * and reports the results.
 *
 * <p>The group loop adds the values, and the apply loop calls the machines. So a slow machine does
 * not block the group. If the machines are too far behind, later values are not kept in memory, but
 * read from the log when the machines reach them; see {@link #limit}.
 */
public final class Applier {

  /** Receives the result of {@link #capture}. Thread: apply loop. */
  public interface CaptureCallback {

    /** Called with the captured state, which the receiver must close. */
    void captured(Capture capture);

    /** Called if the state could not be captured. */
    void failed(Throwable why);
  }

  /** Reads values that are no longer in memory from the log. Thread: apply loop. */
  public interface ValueReader {

    /** Returns the value of an instance that the log contains. */
    Value read(long instance) throws IOException;
  }

  private static final Logger logger = LoggerFactory.getLogger(Applier.class);

  /** The approximate memory that a value uses in addition to its bytes. */
  private static final int VALUE_OVERHEAD_BYTES = 256;

  /** The approximate memory that each entry of a value uses in addition to its bytes. */
  private static final int ENTRY_OVERHEAD_BYTES = 96;

  /**
   * A task that waits for an instance.
   *
   * @param otherwise runs instead if the instance will not be applied
   */
  private record AwaitedInstance(long instance, Runnable then, Runnable otherwise) {}

  /** Machines that have not been called yet. */
  public static final class MachineSet {
    private final StateMachines machines;
    private final List<StateMachine> inOrderOfOptions;

    private MachineSet(StateMachines machines, List<StateMachine> inOrderOfOptions) {
      this.machines = machines;
      this.inOrderOfOptions = inOrderOfOptions;
    }

    /** Returns the last instance that every machine has executed. */
    public long leastExecuted() {
      return machines.leastExecuted();
    }

    /**
     * Returns whether all machines have stored the state of an instance, also one that must load a
     * checkpoint for its feed.
     */
    public boolean hasStored(long instance) {
      return machines.hasStored(instance);
    }

    /** Whether no machine has executed anything. */
    public boolean isEmpty() {
      return machines.heldUpTo() == 0;
    }
  }

  private final int group;
  private final Executor loop;
  private final ApplyQueue queue;
  private final Function<List<StateMachine>, MachineSet> preparation;
  private volatile StateMachines machines;
  private volatile List<StateMachine> inOrderOfOptions;
  private final CapturedStates captured = new CapturedStates(this::callFailed);
  private final SpillStore outputStore;
  private final ValueReader log;
  private final ApplyListener listener;
  private volatile long appliedUpTo;
  private volatile long addedUpTo;
  private volatile Skips skips = Skips.NONE;

  /** The time that was last passed to {@link ApplyListener#wakeUpAt}. Thread: apply loop. */
  private long toldWakeUp = Long.MAX_VALUE;

  /** Set when a machine has failed or this applier is closed. No machine is called from then on. */
  private volatile boolean stopped;

  private volatile boolean closed;

  /** Whether the state will be deleted, so that a failure of the running call does not count. */
  private volatile boolean isDiscarding;

  /** Whether the machines may be loading a checkpoint. */
  private volatile boolean loading;

  /** The callers that wait for the value that is being applied; null if there is none. */
  private volatile @Nullable Callers applying;

  /** The tasks that wait for an instance, the lowest one first. Thread: apply loop. */
  private final PriorityQueue<AwaitedInstance> awaited =
      new PriorityQueue<>((a, b) -> Long.compare(a.instance, b.instance));

  /**
   * Creates an applier. Asks each machine for the last instance that it has executed.
   *
   * @param outputs holds the large outputs
   * @param loop runs the tasks of the group on its apply loop, one after the other
   */
  public Applier(
      int group,
      List<StateMachine> machines,
      StoredResults results,
      SpillStore outputs,
      FeedState feed,
      Executor loop,
      Clock clock,
      ValueReader log,
      ApplyListener listener) {
    this.group = group;
    this.log = log;
    this.outputStore = outputs;
    this.loop = loop;
    this.queue = new ApplyQueue(loop, new BacklogSteps());
    this.preparation =
        its ->
            new MachineSet(new StateMachines(group, its, results, feed, clock, () -> stopped), its);
    this.machines = preparation.apply(machines).machines;
    this.inOrderOfOptions = machines;
    this.listener = listener;
  }

  /**
   * Adds the value of the next instance. Thread: any, but only one at a time.
   *
   * @param time the time of the group after the value: {@link BuiltInState#time}
   * @param verdicts the result of {@link BuiltInState#execute} for the value
   * @param callers the callers that wait for the entries
   */
  public void add(long instance, Value value, long time, List<Verdict> verdicts, Callers callers) {
    addedUpTo = instance;
    int bytes = value.bytes().length;
    queue.addValue(
        new ApplyQueue.QueuedValue(
            instance,
            bytes,
            bytes + VALUE_OVERHEAD_BYTES + value.entries().size() * ENTRY_OVERHEAD_BYTES,
            new Backlog.Waiting(callers, verdicts)),
        () -> apply(instance, value, time, verdicts, callers));
  }

  /**
   * Limits the memory for values that are not applied yet. Above the limit, later values are not
   * kept in memory until the machines have caught up. Thread: the one that calls {@link #add}.
   *
   * @param state the state of the group after the last added value
   * @param maxHeldBytes the approximate limit in bytes
   * @return whether values are not kept in memory now, so that {@link #setReadableUpTo} must be
   *     called
   */
  public boolean limit(BuiltInState state, long maxHeldBytes) {
    return queue.limit(state, maxHeldBytes);
  }

  /** Returns whether there are unapplied values that are not kept in memory. Thread: any. */
  public boolean hasBacklog() {
    return queue.hasBacklog();
  }

  /** Sets the instance up to which all values can be read from the log. */
  public void setReadableUpTo(long instance) {
    queue.setReadableUpTo(instance);
  }

  /**
   * Holds back the values and checkpoints above an instance, because the log does not hold their
   * records on disk yet. Call it before such a value is added, and again when the log has synced.
   * Initially, nothing is held back. Rule V6. Thread: the one that calls {@link #add}.
   */
  public void setLoggedUpTo(long instance) {
    queue.setLoggedUpTo(instance);
  }

  /** Returns whether {@link #setLoggedUpTo} holds the value of an instance back. Thread: any. */
  public boolean waitsForLog(long instance) {
    return queue.waitsForLog(instance);
  }

  /** Sets the commands that are not executed. Call it before their values are added. */
  public void skip(Skips known) {
    skips = known;
  }

  /** Returns the commands that are not executed. Thread: any. */
  public Skips skips() {
    return skips;
  }

  /**
   * Stops calling the machines, as after a failure. Later values are reported as lost. Thread: any.
   */
  public void stop() {
    stopped = true;
    loop.execute(this::runAwaited);
  }

  /**
   * Asks new machines for the last instance that they have executed. Thread: one that may block.
   *
   * @throws IllegalArgumentException if they differ from the present ones in their ids
   */
  public MachineSet prepare(List<StateMachine> next) {
    MachineSet prepared = preparation.apply(next);
    if (!prepared.machines.canReplace(machines)) {
      throw new IllegalArgumentException("they must have the ids of the former ones");
    }
    return prepared;
  }

  /**
   * Replaces the stopped machines, after the values and tasks that were added before. The new ones
   * begin before instance 1, so {@link #restore} and {@link #replay} must follow. Thread: the one
   * that calls {@link #add}.
   *
   * @param mayRun decides on the apply loop whether the new machines are called
   */
  public void restart(MachineSet next, BooleanSupplier mayRun) {
    queue.restore(
        0,
        () -> {
          machines = next.machines;
          feed().clear();
          inOrderOfOptions = next.inOrderOfOptions;
          isDiscarding = false;
          appliedUpTo = 0;
          toldWakeUp = Long.MAX_VALUE;
          stopped = false; // Before the checks, so that a concurrent stop is not lost.
          if (closed || !mayRun.getAsBoolean()) {
            stopped = true;
          }
        });
  }

  /**
   * Applies the values that were added before {@link #restart} again, from the log. {@link
   * #setReadableUpTo} must follow. Thread: the one that calls {@link #add}.
   *
   * @param from the state of the group before the first of these values; is changed
   * @param upTo the last instance that was added
   */
  public void replay(BuiltInState from, long upTo) {
    queue.replay(new Backlog(from, upTo));
  }

  /** Returns whether {@link #discardState} can make some machines delete their stored state. */
  public static boolean canDiscard(List<StateMachine> machines) {
    return machines.stream().allMatch(MachineCalls::canDiscard);
  }

  /** Calls {@link StateMachine#beforeDiscard} of stopped machines. Rule H5. Thread: any. */
  public void announceDiscard() {
    isDiscarding = true;
    for (StateMachine machine : inOrderOfOptions) {
      try {
        if (machine.storesOwnState()) {
          machine.beforeDiscard();
        }
      } catch (RuntimeException | Error fault) {
        MemoryAlarm.check(fault);
        logger.error(
            "Group {}: beforeDiscard of the machine {} has failed.",
            group,
            machine.getClass().getName(),
            fault);
      }
    }
  }

  private void logEndedCall(@Nullable Throwable fault) {
    logger.info(
        "Group {}: a call of a machine has failed before the deletion of its state: {}",
        group,
        fault == null ? "its result is wrong" : ExceptionText.quote(fault));
  }

  /**
   * Deletes the events and messages of stopped machines. Thread: apply loop.
   *
   * @param ofMachines whether the machines also delete the state that they have stored
   */
  public void discardState(boolean ofMachines) throws IOException {
    Invariant.check(stopped, "The state of running machines is deleted");
    for (StateMachine machine : inOrderOfOptions) {
      if (ofMachines && machine.storesOwnState()) {
        machine.discardStoredState();
      }
    }
    feed().clear();
  }

  /** Returns whether no machine is called any more. Thread: any. */
  public boolean isStopped() {
    return stopped;
  }

  /** Returns whether any machine stores its own state. */
  public boolean storesOwnState() {
    return machines.storeOwnState();
  }

  /**
   * Drops the unapplied values that are not kept in memory or wait for the log, and reports them as
   * lost. Earlier values are still applied. Thread: any.
   */
  public void abandon() {
    queue.abandon();
  }

  /**
   * Stops calling machines. Does not wait for a call that has begun. Reports all unapplied values
   * as lost, including the value that is being applied. Thread: any.
   */
  public void close() {
    closed = true;
    stopped = true;
    Callers present = applying;
    if (present != null) {
      reportLost(present);
    }
    queue.close();
    loop.execute(this::runAwaited);
  }

  /**
   * Returns whether a machine may be reading the files of a checkpoint. If this is false after
   * {@link #close}, no machine reads them any more. Thread: any.
   */
  public boolean isLoading() {
    return loading;
  }

  /** Runs a task on the apply loop, after all values and tasks that were added before. */
  public void inOrder(Runnable task) {
    inOrder(null, task);
  }

  /**
   * Runs a task on the apply loop, after all values and tasks that were added before.
   *
   * @param kind the kind of the task, or null. If the machines are behind, the task may replace a
   *     waiting one of the same kind.
   */
  public void inOrder(@Nullable Object kind, Runnable task) {
    queue.addTask(kind, task);
  }

  /**
   * Runs a task on the apply loop as soon as all values up to an instance are applied.
   *
   * @param otherwise runs instead if this applier has failed or was closed
   */
  public void whenApplied(long instance, Runnable then, Runnable otherwise) {
    loop.execute(
        () -> {
          awaited.add(new AwaitedInstance(instance, then, otherwise));
          runAwaited();
        });
  }

  /**
   * Captures the state of all machines at one instance: after all values that were added before,
   * and before all values that are added later.
   *
   * @param instance the last added instance. Must not be below {@link #heldUpTo}, because a machine
   *     would then capture a later state.
   */
  public void capture(long instance, CaptureCallback then) {
    queue.addTask(
        null,
        () -> {
          if (stopped || appliedUpTo != instance || machines.heldUpTo() > instance) {
            then.failed(new IOException("The state machines are not at instance " + instance));
            return;
          }
          Capture capture;
          try {
            capture = machines.capture(instance);
          } catch (IOException | RuntimeException | Error fault) {
            MemoryAlarm.check(fault);
            callFailed(fault);
            then.failed(fault);
            return;
          }
          if (stopped) { // The node may have closed the loop that would write the capture.
            try (capture) {
              then.failed(new IOException("The state machines have stopped"));
            }
            return;
          }
          captured.add(capture);
          then.captured(capture);
        });
  }

  /**
   * Captures the state of the machines that offer digests, after the last applied instance. The
   * caller must close each captured state. Thread: apply loop, between two values.
   *
   * @return the captured states by machine id; empty if a machine is ahead of the instance
   */
  public SortedMap<Integer, StateDigest> captureDigests() throws IOException {
    SortedMap<Integer, StateDigest> digests;
    try {
      digests = machines.captureDigests(appliedUpTo);
    } catch (IOException | RuntimeException thrown) {
      callFailed(thrown);
      throw thrown;
    }
    if (stopped) { // The node may have closed the loop that would compute them.
      digests.values().forEach(StateDigest::close);
      digests.clear();
    }
    digests.replaceAll((machine, digest) -> captured.add(digest));
    return digests;
  }

  /** See {@link QueryMachine#captureQuery}. The caller closes the result. Thread: apply loop. */
  public Optional<CapturedQuery> captureQuery(QueryMachine machine, byte[] question)
      throws Exception {
    // The node may have closed the loop that would answer it.
    return stopped ? Optional.empty() : machine.captureQuery(question).map(captured::add);
  }

  /** Returns whether an exception of a machine concerns the state of this replica as a whole. */
  public static boolean concernsState(Throwable thrown) {
    return DamagedStateException.isCauseOf(thrown) || UnavailableStateException.isCauseOf(thrown);
  }

  /**
   * Takes the exception of a call that changes no state: a read, a digest or a snapshot. Stops the
   * machines if it {@link #concernsState}. Thread: any.
   */
  public void callFailed(Throwable thrown) {
    if (stopped || !concernsState(thrown)) {
      return;
    }
    StateMachines called = machines;
    loop.execute(
        () -> {
          if (!stopped && machines == called) {
            fail(
                appliedUpTo + 1,
                "a machine cannot read its state: " + ExceptionText.quote(thrown),
                thrown);
          }
        });
  }

  /** Returns a future that completes when all captured states are closed. Thread: any. */
  public CompletableFuture<Void> capturesClosed() {
    return captured.closed();
  }

  /** Returns the events and messages of the group. Thread: any. */
  public FeedState feed() {
    return machines.feed().state;
  }

  /** Calls {@link FeedState#trimTo} between two values, ahead of a backlog. Thread: any. */
  public void trimEvents(long keptBytes, Runnable then) {
    loop.execute(
        () -> {
          feed().trimTo(keptBytes);
          then.run();
        });
  }

  /** Returns the connection between the present machines and the feed. Thread: any. */
  public MachineFeed machineFeed() {
    return machines.feed();
  }

  /** Returns the machines, in the order of the options. Thread: any. */
  public List<StateMachine> machines() {
    return inOrderOfOptions;
  }

  /**
   * Loads a checkpoint into the machines, after the values that are in memory were applied. Skips
   * the unapplied values that are not in memory, because the checkpoint contains their effects.
   * Values that are added later are applied after the checkpoint. If {@code trusted}, skips the
   * machines that have already executed the instance. A machine that the checkpoint does not
   * contain keeps its state, because it has not executed any value yet.
   *
   * @param time the time of the group at that instance: {@link BuiltInState#time}
   * @param trusted whether the results of {@link StateMachine#executedUpTo} are correct. They may
   *     be wrong if the process has crashed while the machines were loading a checkpoint.
   */
  public void restore(long instance, long time, CheckpointSource checkpoint, boolean trusted) {
    addedUpTo = Math.max(addedUpTo, instance);
    queue.restore(
        instance,
        () -> {
          if (load(instance, time, checkpoint, trusted)) {
            appliedUpTo = instance;
            listener.restored(instance);
            tellWakeUp(instance, time);
            runAwaited();
          }
        });
  }

  /** Returns whether the machines contain the checkpoint now. */
  private boolean load(long instance, long time, CheckpointSource checkpoint, boolean trusted) {
    // Set before `stopped` is read, so that after close() either isLoading() is true or nothing is
    // loaded.
    loading = true;
    try {
      if (stopped) {
        return false;
      }
      return machines.restore(instance, time, checkpoint, trusted);
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      if (isDiscarding) {
        logEndedCall(fault);
        return false;
      }
      fail(
          instance,
          "the checkpoint of group "
              + group
              + " at instance "
              + instance
              + " was not loaded: "
              + ExceptionText.quote(fault),
          fault);
      return false;
    } finally {
      loading = false;
    }
  }

  /**
   * Lets a machine with a feed continue from its stored state, if {@link #keepFeed} has written the
   * feed of the same instance. Must be called before the first value is added. Rule O2.
   *
   * @param isTrusted whether the stored state may be used
   */
  public void resumeFeed(boolean isTrusted) throws IOException {
    machines.resumeFeed(isTrusted);
  }

  /** Writes the feed for the next start, after the last value. Thread: apply loop. */
  public void keepFeed() throws IOException {
    loading = true; // Keeps the data directory locked, as in load().
    try {
      if (!closed) {
        machines.keepFeed();
      }
    } finally {
      loading = false;
    }
  }

  /** Reports an entry as covered by the checkpoint of the last {@link #restore} call. */
  public void covered(Caller caller) {
    queue.addTask(
        null,
        () -> {
          if (stopped) {
            listener.lost(caller);
          } else {
            listener.covered(caller, Verdict.EXECUTE);
          }
        });
  }

  @NotInlined
  private void apply(
      long instance, Value value, long time, List<Verdict> verdicts, Callers callers) {
    if (!stopped && instance != appliedUpTo + 1) {
      fail(
          instance,
          "instance " + instance + " cannot be applied after instance " + appliedUpTo,
          null);
    }
    if (stopped) {
      reportLost(callers);
      return;
    }
    try (ValueOutputs large = new ValueOutputs(outputStore, callers.size() > 0)) {
      if (!execute(instance, value, time, verdicts, callers, large)) {
        return;
      }
    }
    tellWakeUp(instance, time);
    runAwaited();
  }

  /** Executes a value, and reports its results. Returns false if the machines have stopped. */
  private boolean execute(
      long instance,
      Value value,
      long time,
      List<Verdict> verdicts,
      Callers callers,
      ValueOutputs large) {
    List<Entry> entries = value.entries();
    @Nullable Object[] outputs = new @Nullable Object[0];
    applying = callers;
    try {
      outputs = machines.execute(instance, time, value, verdicts, skips, large);
    } catch (MachineFailedException failed) {
      stopped = true;
      MachineFailure failure = failed.failure(entries, verdicts);
      if (isDiscarding) {
        logEndedCall(failure.thrown());
      } else {
        listener.machineFailed(failure);
      }
      runAwaited();
    } catch (StateMachines.ExecutionFailedException failure) {
      fail(instance, String.valueOf(failure.getMessage()), failure.getCause());
    } catch (RuntimeException fault) {
      fail(instance, "instance " + instance + " cannot be applied: " + fault, fault);
    }
    if (stopped) {
      feed().abandon();
      reportLost(callers);
      return false;
    }
    applying = null;
    if (callers.claim()) {
      answer(instance, callers, verdicts, outputs);
    }
    appliedUpTo = instance;
    listener.applied(instance);
    return true;
  }

  private void answer(
      long instance, Callers callers, List<Verdict> verdicts, @Nullable Object[] outputs) {
    for (int i = 0; i < callers.size(); i++) {
      Caller caller = callers.at(i);
      try {
        if (caller != null) {
          listener.answered(caller, verdicts.get(i), instance, outputs[i]);
        }
      } catch (RuntimeException | Error fault) {
        callers.giveBack(i);
        throw fault;
      }
    }
  }

  private void tellWakeUp(long instance, long time) {
    long next = machines.wakeUpAt();
    // A later time is told when the former one is over. The group then finds no machine due.
    if (next < toldWakeUp || (time != 0 && toldWakeUp <= Timestamp.millis(time))) {
      toldWakeUp = next;
      listener.wakeUpAt(instance, next);
    }
  }

  private void fail(long instance, String why, @Nullable Throwable fault) {
    stopped = true;
    listener.failed(instance, why, fault);
    runAwaited();
  }

  private void reportLost(Callers callers) {
    if (!callers.claim()) {
      return;
    }
    for (int i = 0; i < callers.size(); i++) {
      Caller caller = callers.at(i);
      if (caller != null) {
        listener.lost(caller);
      }
    }
  }

  private void runAwaited() {
    while (!stopped && !awaited.isEmpty() && awaited.element().instance <= appliedUpTo) {
      awaited.remove().then.run();
    }
    while (stopped && !awaited.isEmpty()) {
      awaited.remove().otherwise.run();
    }
  }

  /** Handles the instances of a backlog. Thread: apply loop. */
  private final class BacklogSteps implements ApplyQueue.BacklogHandler {

    @Override
    public int apply(BuiltInState state, long instance, Callers callers) throws IOException {
      if (stopped) {
        reportLost(callers);
        return 0;
      }
      Value value = log.read(instance);
      List<Verdict> verdicts = state.execute(instance, value);
      Applier.this.apply(instance, value, state.time(), verdicts, callers);
      return value.bytes().length;
    }

    @Override
    public void failed(long instance, Callers callers, Throwable why) {
      fail(instance, "instance " + instance + " cannot be applied from the log: " + why, why);
      reportLost(callers);
    }

    @Override
    public void covered(Backlog.Waiting waiting) {
      if (stopped) {
        reportLost(waiting.callers());
        return;
      }
      if (!waiting.callers().claim()) {
        return;
      }
      for (int i = 0; i < waiting.callers().size(); i++) {
        Caller caller = waiting.callers().at(i);
        if (caller != null) {
          listener.covered(caller, waiting.verdicts().get(i));
        }
      }
    }

    @Override
    public void lost(Callers callers) {
      stopped = true; // The machines lack this value, so no later value may be applied.
      reportLost(callers);
      runAwaited();
    }
  }

  /** Returns whether all machines support checkpoints. */
  public boolean hasCheckpoints() {
    return machines.hasCheckpoints();
  }

  /** Returns the first machines. Must be called before the first value is added. */
  public MachineSet firstMachines() {
    return new MachineSet(machines, inOrderOfOptions);
  }

  /**
   * Returns the highest instance that any machine had executed when this applier was created, or
   * has loaded from a checkpoint since then. After a start, a machine that stores its own state may
   * be ahead of the log. Thread: any.
   */
  public long heldUpTo() {
    return machines.heldUpTo();
  }

  /** Returns a chosen instance beyond which no machine and no feed has come. Thread: any. */
  public long reachedUpTo() {
    return Math.max(addedUpTo, heldUpTo());
  }

  /** Returns the last applied instance. Thread: any. */
  public long appliedUpTo() {
    return appliedUpTo;
  }

  /** Returns the total size of all values that are not applied yet, in bytes. Thread: any. */
  public long unappliedBytes() {
    return queue.unappliedBytes();
  }

  /**
   * Returns the approximate memory that is used by values that are not applied yet, in bytes.
   * Thread: any.
   */
  public long heldBytes() {
    return queue.heldBytes();
  }

  /**
   * Returns the duration of the present call of a machine so far, in nanoseconds; 0 if no machine
   * is being called. Thread: any.
   */
  public long blockedNanos() {
    return machines.calls().blockedNanos();
  }

  /** Returns the id of the machine that was called last. Thread: any. */
  public int calledMachine() {
    return machines.calls().calledMachine();
  }
}
