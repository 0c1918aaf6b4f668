package io.github.skywalker.machine;

import static io.github.skywalker.util.PrintableCopy.printable;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.ApplyQueue.Chosen;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.MachineFailedException.Rest;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.checkpoint.CheckedFile;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies chosen values and checkpoints to the user's state machines of one group, and reports the
 * results. It stops at the first failure, and then reports values as lost.
 *
 * <p>The group loop adds the values to the {@link #queue}, and the apply loop calls the machines.
 * So a slow machine does not block the group.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
public final class Applier {

  private static final Logger logger = LoggerFactory.getLogger(Applier.class);

  /** Reads values that are no longer in memory from the log. Thread: apply loop. */
  public interface ValueReader {

    /** Returns the value of an instance that the log contains. */
    Value read(long instance) throws IOException;
  }

  /** See {@link #runTrial}. */
  public interface Trial {
    void run() throws IOException;
  }

  /**
   * A task that waits for an instance.
   *
   * @param otherwise runs instead if the instance will not be applied
   */
  private record AwaitedInstance(long instance, Runnable then, Runnable otherwise) {}

  private static final @Nullable Object[] NO_OUTPUTS = {};

  private final Executor loop;
  private final ApplyQueue queue;
  private final Captures captures;
  private final SpillStore outputStore;
  private final ApplyListener listener;

  private volatile CommandPipeline pipeline;
  private volatile long appliedUpTo;
  private volatile Skips skips = Skips.NONE;

  /** The time that was last passed to {@link ApplyListener#wakeUpAt}. */
  private long toldWakeUp = Long.MAX_VALUE;

  /** Set when a machine has failed or the applier is closed. No machine is called from then on. */
  private volatile boolean stopped;

  private volatile boolean closed;

  /** The value in which the machines wait for a skip; null if there is none. */
  private volatile @Nullable InterruptedValue interrupted;

  /** Whether the state will be deleted, so that a failure of the running call does not count. */
  private volatile boolean isDiscarding;

  private volatile boolean loading;

  /** The callers that wait for the value that is being applied; null if there is none. */
  private volatile @Nullable Callers applying;

  /** The tasks that wait for an instance, the lowest one first; null if there is none. */
  private @Nullable PriorityQueue<AwaitedInstance> awaited;

  /**
   * Creates an applier. Asks each machine for the last instance that it has executed.
   *
   * @param outputs holds the large outputs
   * @param loop runs the tasks of the group on its apply loop, one after the other
   */
  public Applier(
      int group,
      MachineSource machines,
      StoredResults results,
      SpillStore outputs,
      UnappliedBudget budget,
      FeedState feed,
      Executor loop,
      Clock clock,
      ValueReader log,
      ApplyListener listener) {
    this.loop = loop;
    this.outputStore = outputs;
    this.listener = listener;
    this.pipeline = new CommandPipeline(group, machines, results, feed, clock, this::isStopped);
    this.queue = new ApplyQueue(loop, this, log, budget);
    this.captures = new Captures(this, loop);
  }

  /** Returns the values and tasks that wait for the machines. Thread: any. */
  public ApplyQueue queue() {
    return queue;
  }

  /** Returns the access to the state of the machines. Thread: any. */
  public Captures captures() {
    return captures;
  }

  /** Returns the present machines with their tables. Thread: any. */
  public CommandPipeline pipeline() {
    return pipeline;
  }

  /** Returns the present machines. Thread: any. */
  public StateMachines machines() {
    return pipeline.machines();
  }

  /** Returns the events and messages of the group. Thread: any. */
  public FeedState feed() {
    return machines().feed().state;
  }

  /**
   * Returns the highest instance that any machine had executed when this applier was created, or
   * has loaded from a checkpoint since then. After a start, a machine that stores its own state may
   * be ahead of the log. Thread: any.
   */
  public long heldUpTo() {
    return machines().heldUpTo();
  }

  /** Returns the last applied instance. Thread: any. */
  public long appliedUpTo() {
    return appliedUpTo;
  }

  /** Returns whether no machine is called any more, or none until {@link #resume}. Thread: any. */
  public boolean isStopped() {
    return stopped || interrupted != null;
  }

  /**
   * Returns whether a machine may be reading the files of a checkpoint. If this is false after
   * {@link #close}, no machine reads them any more. Thread: any.
   */
  public boolean isLoading() {
    return loading;
  }

  /** Returns the commands that are not executed. Thread: any. */
  public Skips skips() {
    return skips;
  }

  /** Sets the commands that are not executed. Call it before their values are added. */
  public void skip(Skips known) {
    skips = known;
  }

  /* Values. */

  @NotInlined
  void apply(Chosen chosen) {
    long instance = chosen.instance();
    Callers callers = chosen.callers();
    if (!stopped && instance != appliedUpTo + 1) {
      fail(
          instance,
          "instance " + instance + " cannot be applied after instance " + appliedUpTo,
          null);
    }
    if (stopped) {
      noteProposal(instance, callers);
      reportLost(callers);
      return;
    }
    finish(chosen, new ValueOutputs(outputStore, callers.size() > 0), null);
  }

  /** Executes a value, or the rest of an interrupted one. */
  private void finish(Chosen chosen, ValueOutputs large, @Nullable Rest rest) {
    try {
      if (!execute(chosen, large, rest)) {
        return;
      }
    } finally {
      if (interrupted == null) {
        large.close();
      }
    }
    tellWakeUp(chosen.instance(), chosen.time());
    runAwaited();
  }

  /** Executes a value, and reports its results. Returns false if the machines have stopped. */
  private boolean execute(Chosen chosen, ValueOutputs large, @Nullable Rest rest) {
    long instance = chosen.instance();
    Callers callers = chosen.callers();
    List<Verdict> verdicts = chosen.verdicts();
    @Nullable Object[] outputs = NO_OUTPUTS;
    applying = callers.size() == 0 ? null : callers;
    try {
      outputs =
          rest != null
              ? rest.run()
              : pipeline.execute(instance, chosen.time(), chosen.value(), verdicts, skips, large);
    } catch (MachineFailedException failed) {
      MachineFailure failure = describe(failed, chosen.value(), verdicts, callers);
      MachineFailure.First first = failure.first();
      if (first != null && first.isUndone()) {
        interrupted =
            new InterruptedValue(chosen, large, requireNonNull(failed.rest), new ArrayDeque<>());
        listener.machineFailed(failure);
        runAwaited();
        return false;
      }
      stopped = true;
      if (isDiscarding) {
        logEndedCall(failure.thrown());
      } else {
        listener.machineFailed(failure);
      }
      runAwaited();
    } catch (ExecutionFailedException failure) {
      fail(instance, String.valueOf(failure.getMessage()), failure.getCause());
    } catch (RuntimeException fault) {
      fail(
          instance,
          "instance " + instance + " cannot be applied: " + ExceptionText.of(fault),
          fault);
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

  /** Describes a failure, and finds out whether it allows an automatic skip. Rule K8. */
  private MachineFailure describe(
      MachineFailedException failed, Value value, List<Verdict> verdicts, Callers callers) {
    Commands commands = Commands.of(value.entries(), verdicts);
    MachineFailure failure = failed.failure(commands);
    long instance = failure.instance();
    boolean isUndone = failed.rest != null && !stopped && !queue.isAbandoned();
    boolean canRenew = listener.canRenewMachines();
    if (!(isUndone || canRenew)
        || !value.marks().isFormat9()
        || !failed.concernsOneCaller(commands)
        || !listener.maySkipAt(instance)
        || pipeline.thrown().mayHaveExecuted(instance)) {
      return failure;
    }
    pipeline.thrown().add(instance, failed.thrownAt(), failure.problem());
    noteProposal(instance, callers);
    return failure.as(
        new MachineFailure.First(isUndone, canRenew, pipeline.thrown().unexecutedAt(instance)));
  }

  /** Keeps the time of a proposal, because new machines may throw at it without its callers. */
  void noteProposal(long instance, Callers callers) {
    callers
        .lastSubmittedNanos()
        .ifPresent(nanos -> pipeline.thrown().noteProposal(instance, nanos));
  }

  /**
   * Notes that former machines of the group on this node may have executed the values up to an
   * instance.
   */
  public void noteFormerMachines(long executedUpTo) {
    pipeline.thrown().noteExecuted(executedUpTo);
  }

  /**
   * Continues the interrupted value without its failed command, and then the later values. Rule K9.
   * Thread: any.
   *
   * @param then runs on the apply loop when the machines take other calls again
   */
  public void resume(Runnable then) {
    loop.execute(() -> {
      InterruptedValue held = interrupted;
      if (held == null || stopped) {
        return; // The task of the stop ends the value.
      }
      interrupted = null;
      held.runDeferredAfter(() -> {
        feed().resume();
        finish(held.chosen(), held.large(), held.rest());
        then.run();
      });
    });
  }

  /** Keeps a task of the queue until the interrupted value ends. Returns false if there is none. */
  boolean defers(Runnable task) {
    InterruptedValue held = interrupted;
    return held != null && held.deferred().add(task);
  }

  /** Stops the machines for good if they wait in a value. */
  void dropInterrupted() {
    InterruptedValue held = interrupted;
    if (held != null) {
      stopped = true;
      interrupted = null;
      held.runDeferredAfter(() -> {
        held.large().close();
        feed().abandon();
        reportLost(held.chosen().callers());
      });
    }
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
    long next = pipeline.wakeUpAt();
    // A later time is told when the former one is over. The group then finds no machine due.
    if (next < toldWakeUp || (time != 0 && toldWakeUp <= Timestamp.millis(time))) {
      toldWakeUp = next;
      listener.wakeUpAt(instance, next);
    }
  }

  /** Stops, because the state of the machines is not that of this group. Rule V7. */
  public void refuseState(String why) {
    fail(appliedUpTo + 1, why, null);
  }

  void fail(long instance, String why, @Nullable Throwable fault) {
    stopped = true;
    listener.failed(instance, why, fault);
    runAwaited();
  }

  void reportLost(Callers callers) {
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

  /** Stops, because the machines lack a value, so that no later one may be applied. */
  void lose(Callers callers) {
    stopped = true;
    reportLost(callers);
    runAwaited();
  }

  /**
   * Runs a task on the apply loop as soon as all values up to an instance are applied. Thread: any.
   *
   * @param otherwise runs instead if this applier has failed or was closed
   */
  public void whenApplied(long instance, Runnable then, Runnable otherwise) {
    loop.execute(() -> {
      if (awaited == null) {
        awaited = new PriorityQueue<>(1, Comparator.comparingLong(AwaitedInstance::instance));
      }
      awaited.add(new AwaitedInstance(instance, then, otherwise));
      runAwaited();
    });
  }

  private void runAwaited() {
    while (awaited != null && (isStopped() || awaited.element().instance <= appliedUpTo)) {
      AwaitedInstance due = awaited.remove();
      awaited = awaited.isEmpty() ? null : awaited;
      (isStopped() ? due.otherwise : due.then).run();
    }
  }

  /** Calls {@link FeedState#trimTo} between two values, ahead of a backlog. Thread: any. */
  public void trimEvents(long keptBytes, Runnable then) {
    loop.execute(() -> {
      feed().trimTo(keptBytes);
      then.run();
    });
  }

  /* Checkpoints. */

  /** See {@link ApplyQueue#restore}. */
  void restore(long instance, long time, CheckpointSource checkpoint, boolean trusted) {
    boolean isLoaded = load(instance, time, checkpoint, trusted);
    MachineSource source = machines().source();
    CompletableFuture<Void> free = captures.allClosed();
    var _ =
        free.isDone()
            ? free.thenRun(source::closeReplaced)
            : free.thenRunAsync(source::closeReplaced, loop);
    if (isLoaded) {
      appliedUpTo = instance;
      listener.restored(instance);
      tellWakeUp(instance, time);
      runAwaited();
    }
  }

  /** Returns whether the machines contain the checkpoint now. */
  private boolean load(long instance, long time, CheckpointSource checkpoint, boolean trusted) {
    // Set before `stopped` is read, so that after close() either isLoading() is true or nothing is
    // loaded.
    loading = true;
    try {
      return !stopped && pipeline.restore(instance, time, checkpoint, trusted);
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      if (isDiscarding) {
        logEndedCall(fault);
        return false;
      }
      fail(
          instance,
          String.format(
              "the checkpoint of group %s at instance %s was not loaded: %s",
              listener.labels().ofGroup(pipeline.group), instance, ExceptionText.quote(fault)),
          fault);
      return false;
    } finally {
      loading = false;
    }
  }

  /**
   * Runs the trial of one machine's checkpoint, unless the machines have stopped. It counts as a
   * call of that machine, and as {@linkplain #isLoading a load}.
   */
  public void runTrial(int machine, Trial trial) throws IOException {
    loading = true; // Keeps the data directory locked, as in load().
    machines().calls().begin(machine);
    try {
      if (isStopped()) {
        throw new IOException("The state machines have stopped");
      }
      trial.run();
    } finally {
      machines().calls().end();
      loading = false;
    }
  }

  /** Reports the callers of an instance as covered by the last checkpoint. */
  void covered(Backlog.Waiting waiting) {
    if (!waiting.callers().claim()) {
      return;
    }
    for (int i = 0; i < waiting.callers().size(); i++) {
      Caller caller = waiting.callers().at(i);
      if (caller != null) {
        covered(caller, waiting.verdicts().get(i));
      }
    }
  }

  void covered(Caller caller, Verdict verdict) {
    if (stopped) {
      listener.lost(caller);
    } else {
      listener.covered(caller, verdict);
    }
  }

  /**
   * Writes the feed and the outputs of requests with an id, after the last value. Only machines
   * that store their own state need them. Thread: apply loop.
   */
  public void keepForNextStart(CheckedFile outputs) throws IOException {
    loading = true; // Keeps the data directory locked, as in load().
    try {
      if (!closed) {
        machines().keepFeed();
        pipeline.keepOutputs(outputs);
      }
    } finally {
      loading = false;
    }
  }

  /* The end of the machines, and their replacement. */

  /**
   * Stops calling the machines, as after a failure. Later values are reported as lost. Thread: any.
   */
  public void stop() {
    stopped = true;
    loop.execute(() -> {
      dropInterrupted();
      runAwaited();
    });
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
    stop(); // Ends the tasks that wait for an instance.
  }

  /** Calls {@link StateMachine#beforeDiscard} of stopped machines. Rule H5. Thread: any. */
  public void announceDiscard() {
    isDiscarding = true;
    for (StateMachine machine : machines().inOrderOfOptions()) {
      try {
        if (machine.storesOwnState()) {
          machine.beforeDiscard();
        }
      } catch (RuntimeException | Error fault) {
        MemoryAlarm.check(fault);
        logger.error(
            "Group {}: beforeDiscard of the machine {} has failed.",
            listener.labels().ofGroup(pipeline.group),
            machine.getClass().getName(),
            printable(fault));
      }
    }
  }

  private void logEndedCall(@Nullable Throwable fault) {
    logger.info(
        "Group {}: a call of a machine has failed before the deletion of its state: {}",
        listener.labels().ofGroup(pipeline.group),
        fault == null ? "its result is wrong" : ExceptionText.quote(fault));
  }

  /**
   * Deletes the events and messages of stopped machines.
   *
   * @param ofMachines whether the machines also delete the state that they have stored
   */
  public void discardState(boolean ofMachines) throws IOException {
    Invariant.check(stopped, "The state of running machines is deleted");
    for (StateMachine machine : machines().inOrderOfOptions()) {
      if (ofMachines && machine.storesOwnState()) {
        machine.discardStoredState();
      }
    }
    feed().clear();
  }

  /** See {@link ApplyQueue#restart}. */
  void restart(CommandPipeline next, BooleanSupplier mayRun) {
    noteFormerMachines(appliedUpTo);
    next.follow(pipeline);
    pipeline = next;
    feed().clear();
    isDiscarding = false;
    appliedUpTo = 0;
    toldWakeUp = Long.MAX_VALUE;
    stopped = false; // Before the checks, so that a concurrent stop is not lost.
    if (closed || !mayRun.getAsBoolean()) {
      stopped = true;
    }
  }
}
