package io.github.skywalker.machine;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.StateMachines.ExecutionFailedException;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.MemoryAlarm;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which machine of a group is being called and since when, and describes failed calls.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
final class MachineCalls {
  private final int group;
  private final Clock clock;

  /** When the present call began; {@link Long#MIN_VALUE} if no machine is being called. */
  private volatile long callSince = Long.MIN_VALUE;

  private volatile int calledMachine;

  MachineCalls(int group, Clock clock) {
    this.group = group;
    this.clock = clock;
  }

  /** Executes entries with one call, and returns their outputs. */
  @Nullable Object[] execute(StateMachine machine, long instance, List<Execution> executions)
      throws ExecutionFailedException {
    String failure;
    Throwable thrown = null;
    begin(machine.machineId());
    try {
      @Nullable Object[] outputs = machine.executeAll(executions);
      if (outputs.length == executions.size()) {
        return outputs;
      }
      failure = " returned " + outputs.length + " outputs for " + executions.size() + " executions";
    } catch (Throwable fault) {
      failure = " failed: " + fault;
      thrown = fault;
    } finally {
      end();
    }
    throw failure(instance, failure, thrown);
  }

  /** Describes an exception of a machine. */
  ExecutionFailedException failure(int machine, long instance, Throwable thrown) {
    calledMachine = machine;
    return failure(instance, " failed: " + thrown, thrown);
  }

  private ExecutionFailedException failure(
      long instance, String failure, @Nullable Throwable thrown) {
    if (thrown != null) {
      MemoryAlarm.check(thrown);
    }
    return new ExecutionFailedException(
        "machine "
            + calledMachine
            + " of group "
            + group
            + failure
            + ", at instance "
            + instance
            + "; all nodes execute the same value, so the group probably halts on each of them",
        thrown);
  }

  void begin(int machine) {
    calledMachine = machine;
    callSince = clock.nanos();
  }

  /**
   * Also clears an interrupt that the machine has caused. It would close the next file channel that
   * this thread uses.
   */
  void end() {
    callSince = Long.MIN_VALUE;
    boolean unused = Thread.interrupted();
  }

  /**
   * Returns the duration of the present call so far, in nanoseconds; 0 if no machine is being
   * called. Thread: any.
   */
  long blockedNanos() {
    long since = callSince;
    return since == Long.MIN_VALUE ? 0 : Math.max(0, clock.nanos() - since);
  }

  /** Returns the id of the machine that was called last. Thread: any. */
  int calledMachine() {
    return calledMachine;
  }
}
