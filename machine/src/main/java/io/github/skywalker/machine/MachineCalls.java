package io.github.skywalker.machine;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FailedExecution;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which machine of a group is being called and since when, and describes failed calls.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
public final class MachineCalls {
  /** Returns the object that stands for the output of the execution at a position. */
  interface Holder {
    @Nullable Object hold(int position, @Nullable Object output);
  }

  interface Call {
    void run() throws Exception;
  }

  /** The method of a machine that gets the commands. */
  private enum Method {
    EXECUTE,
    EXECUTE_ALL,
    EXECUTE_EACH
  }

  /** The most general method that a class of machines overrides. */
  private static final ClassValue<Method> METHOD =
      new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> type) {
          try {
            if (overrides(type, "executeEach", List.class, Consumer.class)) {
              return Method.EXECUTE_EACH;
            }
            return overrides(type, "executeAll", List.class) ? Method.EXECUTE_ALL : Method.EXECUTE;
          } catch (NoSuchMethodException renamed) { // An obfuscator may have changed the name.
            return Method.EXECUTE_EACH;
          }
        }
      };

  private final int group;
  final Clock clock;

  /** When the present call began; {@link Long#MIN_VALUE} if no machine is being called. */
  private volatile long callSince = Long.MIN_VALUE;

  private volatile int calledMachine;

  MachineCalls(int group, Clock clock) {
    this.group = group;
    this.clock = clock;
  }

  private static boolean overrides(Class<?> type, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    return type.getMethod(name, parameters).getDeclaringClass() != StateMachine.class;
  }

  /** Returns whether the outputs of an instance come from a machine's own {@code executeAll}. */
  public static boolean returnsAllOutputsAtOnce(StateMachine machine) {
    return METHOD.get(machine.getClass()) == Method.EXECUTE_ALL;
  }

  /** Returns whether a machine stores no state, or can delete it. */
  public static boolean canDiscard(StateMachine machine) {
    try {
      return !machine.storesOwnState() || overrides(machine.getClass(), "discardStoredState");
    } catch (NoSuchMethodException renamed) { // An obfuscator may have changed the name.
      return false;
    }
  }

  /** Takes the outputs of one call. */
  private static final class Outputs implements Consumer<@Nullable Object> {
    final @Nullable Object[] all;
    final Holder holder;
    int count;

    Outputs(int expected, Holder holder) {
      this.all = new @Nullable Object[expected];
      this.holder = holder;
    }

    @Override
    public void accept(@Nullable Object output) {
      if (count < all.length) {
        all[count] = holder.hold(count, output);
      }
      count++;
    }
  }

  /** Executes the entries of a value for one machine, and returns their outputs. */
  @Nullable Object[] execute(
      StateMachine machine, long instance, List<Execution> executions, Holder holder)
      throws MachineFailedException {
    return executeRest(machine, instance, executions, new Outputs(executions.size(), holder));
  }

  /** Executes the entries that have no output yet. */
  private @Nullable Object[] executeRest(
      StateMachine machine, long instance, List<Execution> executions, Outputs outputs)
      throws MachineFailedException {
    Method method = METHOD.get(machine.getClass());
    int count = outputs.all.length; // The machine may change the list.
    begin(machine.machineId());
    try {
      int format = count == 0 ? LogFormat.present() : executions.getFirst().format();
      var _ = LogFormat.call(format, () -> call(machine, method, executions, outputs));
    } catch (Throwable fault) {
      MachineFailure failure = describe(instance, fault);
      OptionalInt only =
          method == Method.EXECUTE
              ? OptionalInt.of(outputs.count)
              : FailedExecution.find(fault, executions.size() == count ? executions : List.of());
      if (only.isEmpty()) {
        throw new MachineFailedException(failure, 0, count);
      }
      var failed = new MachineFailedException(failure, only.getAsInt(), only.getAsInt() + 1);
      if (method != Method.EXECUTE_ALL
          && only.getAsInt() == outputs.count
          && hasUndone(machine, fault)) {
        failed.rest =
            () -> {
              outputs.all[outputs.count++] = FirstResult.Thrown.of(failure.problem());
              return executeRest(machine, instance, executions, outputs);
            };
      }
      throw failed;
    } finally {
      end();
    }
    if (outputs.count != count) {
      String problem = "returned " + outputs.count + " outputs for " + count + " executions";
      throw new MachineFailedException(
          new MachineFailure(group, instance, calledMachine, problem, null, List.of()), 0, count);
    }
    return outputs.all;
  }

  private static boolean hasUndone(StateMachine machine, Throwable fault) {
    try {
      return machine.hasUndoneFailure();
    } catch (RuntimeException second) {
      fault.addSuppressed(
          new IllegalStateException("hasUndoneFailure has thrown: " + ExceptionText.of(second)));
      return false;
    }
  }

  @SuppressWarnings("NullAway") // does not see the annotation of the outputs in another module
  private static Outputs call(
      StateMachine machine, Method method, List<Execution> executions, Outputs outputs)
      throws Exception {
    switch (method) {
      case EXECUTE -> { // As the default methods do, but the failing command is known.
        while (outputs.count < outputs.all.length) {
          outputs.accept(machine.execute(executions.get(outputs.count)));
        }
      }
      case EXECUTE_ALL -> {
        for (Object output :
            Objects.requireNonNull(machine.executeAll(executions), "the outputs are null")) {
          outputs.accept(output);
        }
      }
      case EXECUTE_EACH ->
          machine.executeEach(
              outputs.count == 0
                  ? executions
                  : new ArrayList<>(executions.subList(outputs.count, outputs.all.length)),
              outputs);
    }
    return outputs;
  }

  /** Makes a call of a machine that executes no command. */
  void call(int machine, long instance, Call call) throws MachineFailedException {
    begin(machine);
    try {
      call.run();
    } catch (Throwable fault) {
      throw new MachineFailedException(describe(instance, fault), 0, 0);
    } finally {
      end();
    }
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
    var _ = Thread.interrupted();
  }

  /**
   * Returns the duration of the present call of a machine so far, in nanoseconds; 0 if no machine
   * is being called. Thread: any.
   */
  public long blockedNanos() {
    long since = callSince;
    return since == Long.MIN_VALUE ? 0 : Math.max(0, clock.nanos() - since);
  }

  /** Returns the id of the machine that was called last. Thread: any. */
  public int calledMachine() {
    return calledMachine;
  }
}
