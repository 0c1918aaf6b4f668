package io.github.skywalker.machine;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.checkpoint.CheckedFile;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen values to the user's state machines of one group, in the order of the instances,
 * and reports the results. It keeps the order of values, checkpoints and tasks in an {@link
 * ApplyQueue}, and passes them to the {@link MachineRunner}.
 *
 * <p>The group loop adds the values, and the apply loop calls the machines. So a slow machine does
 * not block the group. If the machines are too far behind, later values are not kept in memory, but
 * read from the log when the machines reach them; see {@link #limit}.
 */
public final class Applier {

  /** Reads values that are no longer in memory from the log. Thread: apply loop. */
  public interface ValueReader {

    /** Returns the value of an instance that the log contains. */
    Value read(long instance) throws IOException;
  }

  /** Machines that have not been called yet. */
  public static final class MachineSet {
    private final CommandPipeline pipeline;

    private MachineSet(CommandPipeline pipeline) {
      this.pipeline = pipeline;
    }

    /** Returns the last instance that every machine has executed. */
    public long leastExecuted() {
      return pipeline.machines().leastExecuted();
    }

    /**
     * Returns whether all machines have stored the state of an instance, also one that must load a
     * checkpoint for its feed.
     */
    public boolean hasStored(long instance) {
      return pipeline.machines().hasStored(instance);
    }

    /** Whether no machine has executed anything. */
    public boolean isEmpty() {
      return pipeline.machines().heldUpTo() == 0;
    }
  }

  private final Executor loop;
  private final MachineRunner runner;
  private final Captures captures;
  private final ApplyQueue queue;
  private final ValueReader log;
  private volatile long addedUpTo;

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
      UnappliedBudget budget,
      FeedState feed,
      Executor loop,
      Clock clock,
      ValueReader log,
      ApplyListener listener) {
    this.log = log;
    this.loop = loop;
    this.queue = new ApplyQueue(loop, new Steps(), budget);
    this.runner =
        new MachineRunner(
            group,
            loop,
            stopped -> new CommandPipeline(group, machines, results, feed, clock, stopped),
            outputs,
            listener);
    this.captures = new Captures(runner, queue, loop);
  }

  /** Returns the access to the state of the machines. Thread: any. */
  public Captures captures() {
    return captures;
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
    queue.addValue(instance, value, time, verdicts, callers);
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
    queue.expectValues(state, maxUsedBytes);
  }

  /**
   * Limits the memory for values that are not applied yet. Above the limit, or above the free part
   * of the node's budget, later values are not kept in memory until the machines have caught up.
   * Thread: the one that calls {@link #add}.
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
    runner.skip(known);
  }

  /** Returns the commands that are not executed. Thread: any. */
  public Skips skips() {
    return runner.skips();
  }

  /**
   * Stops calling the machines, as after a failure. Later values are reported as lost. Thread: any.
   */
  public void stop() {
    runner.stop();
  }

  /**
   * Asks new machines for the last instance that they have executed. Thread: one that may block.
   *
   * @throws IllegalArgumentException if they differ from the present ones in their ids
   */
  public MachineSet prepare(List<StateMachine> next) {
    CommandPipeline prepared = runner.pipeline().successor(next);
    if (!prepared.machines().canReplace(runner.machines())) {
      throw new IllegalArgumentException("they must have the ids of the former ones");
    }
    return new MachineSet(prepared);
  }

  /**
   * Replaces the stopped machines, after the values and tasks that were added before. The new ones
   * begin before instance 1, so {@link #restore} and {@link #replay} must follow. Thread: the one
   * that calls {@link #add}.
   *
   * @param mayRun decides on the apply loop whether the new machines are called
   */
  public void restart(MachineSet next, BooleanSupplier mayRun) {
    queue.restore(0, () -> runner.restart(next.pipeline, mayRun));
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
    runner.announceDiscard();
  }

  /**
   * Deletes the events and messages of stopped machines. Thread: apply loop.
   *
   * @param ofMachines whether the machines also delete the state that they have stored
   */
  public void discardState(boolean ofMachines) throws IOException {
    runner.discardState(ofMachines);
  }

  /** Returns whether no machine is called any more. Thread: any. */
  public boolean isStopped() {
    return runner.isStopped();
  }

  /** Returns whether any machine stores its own state. */
  public boolean storesOwnState() {
    return runner.machines().storeOwnState();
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
    runner.close();
    queue.close();
    runner.stop(); // Ends the tasks that wait for an instance.
  }

  /**
   * Returns whether a machine may be reading the files of a checkpoint. If this is false after
   * {@link #close}, no machine reads them any more. Thread: any.
   */
  public boolean isLoading() {
    return runner.isLoading();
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
    loop.execute(() -> runner.await(instance, then, otherwise));
  }

  /** Returns the events and messages of the group. Thread: any. */
  public FeedState feed() {
    return runner.machines().feed().state;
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
    return runner.machines().feed();
  }

  /** Returns the machines, in the order of the options. Thread: any. */
  public List<StateMachine> machines() {
    return runner.machines().inOrderOfOptions();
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
    queue.restore(instance, () -> runner.restore(instance, time, checkpoint, trusted));
  }

  /**
   * Lets a machine with a feed continue from its stored state, if {@link #keepForNextStart} has
   * written the feed of the same instance. Must be called before the first value is added. Rule O2.
   *
   * @param isTrusted whether the stored state may be used
   */
  public void resumeFeed(boolean isTrusted) throws IOException {
    runner.machines().resumeFeed(isTrusted);
  }

  /**
   * Loads the outputs that {@link #keepForNextStart} has written. Must be called before the first
   * value is added. Rule E8.
   */
  public void resumeOutputs(byte[] kept) throws IOException {
    runner.pipeline().resumeOutputs(kept);
  }

  /**
   * Writes the feed and the outputs of requests with an id, after the last value. Only machines
   * that store their own state need them. Thread: apply loop.
   */
  public void keepForNextStart(CheckedFile outputs) throws IOException {
    runner.keepForNextStart(outputs);
  }

  /**
   * Frees the results that the node keeps for repetitions in this group. Call it after {@link
   * #close}, when no call of a machine runs and all captures are closed. Thread: any.
   */
  public void releaseResults() {
    runner.pipeline().releaseResults();
  }

  /** Reports an entry as covered by the checkpoint of the last {@link #restore} call. */
  public void covered(Caller caller) {
    queue.addTask(null, () -> runner.covered(caller, Verdict.EXECUTE));
  }

  /** Passes the instances of the queue to the runner. Thread: apply loop. */
  private final class Steps implements ApplyQueue.Handler {

    @Override
    public void apply(
        long instance, Value value, long time, List<Verdict> verdicts, Callers callers) {
      runner.apply(instance, value, time, verdicts, callers);
    }

    @Override
    public int apply(BuiltInState state, long instance, Callers callers) throws IOException {
      if (runner.isStopped()) {
        runner.reportLost(callers);
        return 0;
      }
      Value value = log.read(instance);
      List<Verdict> verdicts = state.execute(instance, value);
      runner.apply(instance, value, state.time(), verdicts, callers);
      return value.bytes().length;
    }

    @Override
    public void failed(long instance, Callers callers, Throwable why) {
      runner.fail(
          instance, "instance " + instance + " cannot be applied from the log: " + why, why);
      runner.reportLost(callers);
    }

    @Override
    public void covered(Backlog.Waiting waiting) {
      if (!waiting.callers().claim()) {
        return;
      }
      for (int i = 0; i < waiting.callers().size(); i++) {
        Caller caller = waiting.callers().at(i);
        if (caller != null) {
          runner.covered(caller, waiting.verdicts().get(i));
        }
      }
    }

    @Override
    public void lost(Callers callers) {
      runner.lose(callers);
    }
  }

  /** Returns whether all machines support checkpoints. */
  public boolean hasCheckpoints() {
    return runner.machines().hasCheckpoints();
  }

  /** Returns the first machines. Must be called before the first value is added. */
  public MachineSet firstMachines() {
    return new MachineSet(runner.pipeline());
  }

  /**
   * Returns the highest instance that any machine had executed when this applier was created, or
   * has loaded from a checkpoint since then. After a start, a machine that stores its own state may
   * be ahead of the log. Thread: any.
   */
  public long heldUpTo() {
    return runner.machines().heldUpTo();
  }

  /** Returns a chosen instance beyond which no machine and no feed has come. Thread: any. */
  public long reachedUpTo() {
    return Math.max(addedUpTo, heldUpTo());
  }

  /** Returns the number of open sessions. Thread: apply loop. */
  public int sessions() {
    return runner.pipeline().sessions();
  }

  /** Returns the last applied instance. Thread: any. */
  public long appliedUpTo() {
    return runner.appliedUpTo();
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
    return runner.machines().calls().blockedNanos();
  }

  /** Returns the id of the machine that was called last. Thread: any. */
  public int calledMachine() {
    return runner.machines().calls().calledMachine();
  }
}
