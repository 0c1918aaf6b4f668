package io.github.skywalker.machine;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.MemoryAlarm;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which machine of a group is being called and since when, and describes failed calls.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
final class MachineCalls {
  /** Whether a class of machines overrides {@link StateMachine#executeAll}. */
  private static final ClassValue<Boolean> HAS_BATCHES =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          try {
            return type.getMethod("executeAll", List.class).getDeclaringClass()
                != StateMachine.class;
          } catch (NoSuchMethodException renamed) { // An obfuscator may have changed the name.
            return true;
          }
        }
      };

  private final int group;
  private final Clock clock;

  /** When the present call began; {@link Long#MIN_VALUE} if no machine is being called. */
  private volatile long callSince = Long.MIN_VALUE;

  private volatile int calledMachine;

  MachineCalls(int group, Clock clock) {
    this.group = group;
    this.clock = clock;
  }

  /**
   * Executes the entries of a value for one machine, and returns their outputs. The array may
   * belong to the machine, so callers must not change it.
   */
  @Nullable Object[] execute(StateMachine machine, long instance, List<Execution> executions)
      throws MachineFailedException {
    boolean hasBatches = HAS_BATCHES.get(machine.getClass());
    int count = executions.size(); // The machine may change the list.
    int done = 0;
    @Nullable Object[] outputs;
    begin(machine.machineId());
    try {
      if (hasBatches) {
        outputs = Objects.requireNonNull(machine.executeAll(executions), "the outputs are null");
      } else { // As the default method does, but the failing command is known.
        outputs = new @Nullable Object[count];
        for (; done < outputs.length; done++) {
          outputs[done] = machine.execute(executions.get(done));
        }
      }
    } catch (Throwable fault) {
      throw new MachineFailedException(
          describe(instance, fault), done, hasBatches ? count : done + 1);
    } finally {
      end();
    }
    if (outputs.length != count) {
      String problem = "returned " + outputs.length + " outputs for " + count + " executions";
      throw new MachineFailedException(
          new MachineFailure(group, instance, calledMachine, problem, null, List.of()), 0, count);
    }
    return outputs;
  }

  /** Describes an exception of a machine in a call that has no command. */
  MachineFailedException failure(int machine, long instance, Throwable thrown) {
    calledMachine = machine;
    return new MachineFailedException(describe(instance, thrown), 0, 0);
  }

  private MachineFailure describe(long instance, Throwable thrown) {
    MemoryAlarm.check(thrown);
    return MachineFailure.of(group, instance, calledMachine, thrown);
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
