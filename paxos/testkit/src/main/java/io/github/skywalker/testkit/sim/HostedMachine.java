package io.github.skywalker.testkit.sim;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A user's machine on a simulated node. After each call, its state and outputs are compared with
 * those of the other nodes. A {@link RecordingMachine} beside it checks the order of the calls.
 */
@NullMarked
final class HostedMachine implements StateMachine {

  static final String NO_EXCEPTION = "no exception";
  static final String CHECKED_OUTPUTS = "checked outputs";

  /** The largest number of commands in an event. */
  private static final int SHOWN_COMMANDS = 4;

  /** The part of a checkpoint that belongs to the user's machine. */
  private static final String FILES = "files";

  private final String node;
  private final int nodeId;
  private final int group;
  private final StateMachine machine;
  private final RecordingMachine recorder;
  private final ReplicaStates states;
  private final CheckpointFiles files;
  private final BiConsumer<byte[], @Nullable Object> outputCheck;
  private final CommandText text;
  private final Judge judge;
  private final Trace trace;
  private final long durableUpTo;
  private final LongSupplier appliedUpTo;

  /** The output of an execution. */
  final class Output {
    private final Object recorded;
    private final byte[] command;
    private final @Nullable Object output;

    private Output(Object recorded, byte[] command, @Nullable Object output) {
      this.recorded = recorded;
      this.command = command;
      this.output = output;
    }

    /** Returns the output of the {@link RecordingMachine}. */
    Object recorded() {
      return recorded;
    }

    /** Calls the user's check, and fails the run if it throws. */
    void check() {
      try {
        outputCheck.accept(command.clone(), output);
      } catch (RuntimeException | Error refused) {
        judge.fail(
            CHECKED_OUTPUTS,
            "the check of an output has failed: %s\n  command  %s\n  output   %s",
            refused,
            text.of(command),
            text.ofOutput(output));
      }
    }
  }

  /**
   * Takes over a new machine.
   *
   * @param durableUpTo the result of {@link StateMachine#executedUpTo}
   * @param appliedUpTo the last instance that the group has applied on this node
   */
  HostedMachine(
      int nodeId,
      int group,
      StateMachine machine,
      long durableUpTo,
      LongSupplier appliedUpTo,
      RecordingMachine recorder,
      ReplicaStates states,
      CheckpointFiles files,
      Experiment experiment,
      Judge judge,
      Trace trace) {
    this.nodeId = nodeId;
    this.node = "node " + nodeId;
    this.machine = machine;
    this.group = group;
    this.durableUpTo = durableUpTo;
    this.appliedUpTo = appliedUpTo;
    this.recorder = recorder;
    this.states = states;
    this.files = files;
    this.outputCheck = experiment.outputCheck();
    this.text = new CommandText(experiment.commandText());
    this.judge = judge;
    this.trace = trace;
  }

  /** Fails the run because a method of the user's machine has thrown an exception. */
  static void failed(Judge judge, String replica, String during, Throwable thrown) {
    StringBuilder frames = new StringBuilder();
    StackTraceElement[] stack = thrown.getStackTrace();
    for (int i = 0; i < stack.length && !isOwn(stack[i]); i++) {
      frames.append("\n      at ").append(stack[i]);
    }
    judge.fail(NO_EXCEPTION, "%s: %s throws %s%s", replica, during, thrown, frames);
  }

  private static boolean isOwn(StackTraceElement frame) {
    return frame.getClassName().startsWith(HostedMachine.class.getPackageName() + ".");
  }

  @Override
  public int machineId() {
    return recorder.machineId();
  }

  @Override
  public long executedUpTo() {
    return durableUpTo;
  }

  @Override
  public boolean storesOwnState() {
    return machine.storesOwnState();
  }

  @Override
  public boolean usesTime() {
    return machine.usesTime();
  }

  @Override
  public Optional<Instant> wakeUpTime() {
    return machine.wakeUpTime();
  }

  @Override
  public void wakeUp(Instant time) throws Exception {
    make(new MachineCall(group, appliedUpTo.getAsLong() + 1, time, true, List.of()));
  }

  @Override
  public Object execute(Execution execution) throws Exception {
    return executeAll(List.of(execution))[0];
  }

  @Override
  public Object[] executeAll(List<Execution> executions) throws Exception {
    Object[] recorded = recorder.executeAll(executions);
    MachineCall call = MachineCall.of(executions);
    List<@Nullable Object> outputs = make(call);
    Object[] all = new Object[recorded.length];
    for (int i = 0; i < all.length; i++) {
      byte[] command = call.commands().get(i).bytes();
      all[i] = new Output(recorded[i], command, outputs.get(i));
    }
    return all;
  }

  private List<@Nullable Object> make(MachineCall call) throws Exception {
    if (call.isWakeUp()) {
      trace.event(nodeId, "wakes up at %s", call.time());
    } else {
      String commands = text.of(call, SHOWN_COMMANDS);
      trace.event(nodeId, "executes instance %d: %s", call.instance(), commands);
    }
    List<@Nullable Object> outputs;
    try {
      outputs = call.make(machine, (byte) nodeId);
    } catch (Throwable thrown) {
      String commands = text.of(call, ReplicaStates.MAX_COMMANDS);
      failed(judge, node, "instance " + call.instance() + " (" + commands + ")", thrown);
      throw thrown;
    }
    states.called(node, call, outputs, digest());
    return outputs;
  }

  private byte @Nullable [] digest() throws Exception {
    try {
      return ReplicaStates.digestOf(machine);
    } catch (Throwable thrown) {
      failed(judge, node, "stateDigest", thrown);
      throw thrown;
    }
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    return recorder.stateDigest();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return machine.checkpoint().map(own -> new HostedCheckpoint(own, recorder.checkpoint().get()));
  }

  /** Saves the user's machine and the recorder in the same checkpoint. */
  private final class HostedCheckpoint implements Checkpoint {
    private final Checkpoint own;
    private final Checkpoint ofRecorder;

    HostedCheckpoint(Checkpoint own, Checkpoint ofRecorder) {
      this.own = own;
      this.ofRecorder = ofRecorder;
    }

    @Override
    public Snapshot capture() throws IOException {
      Snapshot captured;
      try {
        captured = own.capture();
      } catch (Throwable thrown) {
        failed(judge, node, "the capture of a checkpoint", thrown);
        throw thrown;
      }
      Snapshot recorded = ofRecorder.capture();
      return new Snapshot() {
        @Override
        public void writeTo(Path directory) throws IOException {
          recorded.writeTo(directory);
          files.save(directory.resolve(FILES), local -> write(captured, local));
        }

        @Override
        public void close() {
          recorded.close();
          captured.close();
        }
      };
    }

    private void write(Snapshot captured, Path directory) throws IOException {
      try {
        captured.writeTo(directory);
      } catch (Throwable thrown) {
        failed(judge, node, "writing a checkpoint", thrown);
        throw thrown;
      }
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      ofRecorder.restore(instance, directory);
      trace.event(nodeId, "loads the checkpoint of instance %d", instance);
      files.load(directory.resolve(FILES), local -> restoreFrom(instance, local));
    }

    private void restoreFrom(long instance, Path directory) throws IOException {
      try {
        own.restore(instance, directory);
        byte[] digest = ReplicaStates.digestOf(machine);
        states.loaded(
            node, instance, digest, "after it has loaded the checkpoint of instance " + instance);
      } catch (Throwable thrown) {
        failed(judge, node, "loading the checkpoint of instance " + instance, thrown);
        throw thrown instanceof IOException known ? known : new IOException(thrown);
      }
    }
  }
}
