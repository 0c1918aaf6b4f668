package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CommandCheck;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StateOwner;
import io.github.skywalker.machine.WakeUpCheck;
import io.github.skywalker.testkit.sim.world.CheckpointFiles;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Release;
import io.github.skywalker.testkit.sim.world.Trace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A user's machine on a simulated node. After each call, its state and outputs are compared with
 * those of the other nodes. A {@link RecordingMachine} or {@link CountingMachine} beside it checks
 * the order of the proposals, and provides the outputs that the node gets for them.
 */
@NullMarked
public final class HostedMachine implements QueryMachine {

  public static final String NO_EXCEPTION = "no exception";

  /** The largest number of commands in an event. */
  private static final int SHOWN_COMMANDS = 4;

  /** The part of a checkpoint that belongs to the user's machine. */
  private static final String FILES = "files";

  /** An empty file in the checkpoints that the new release has written. */
  private static final String OF_NEW_RELEASE = "new-release";

  private final Host host;
  private final ReplicaName node;
  private final int nodeId;
  private final int group;
  private final StateMachine machine;
  private final StateMachine recorder;
  private final HostedMachines all;
  private final ReplicaStates states;
  private final CheckpointFiles files;

  private final CommandText text;
  private final Judge judge;
  private final Trace trace;
  private final long durableUpTo;
  private final SharedOutputs sharedOutputs;

  /** The last instance whose effects the machine contains. */
  private long heldUpTo;

  private int groupVersion;

  /**
   * Takes over a new machine.
   *
   * @param durableUpTo the result of {@link StateMachine#executedUpTo}
   * @param recorder a machine of the simulator that has executed the same instances
   */
  HostedMachine(
      Host host,
      ReplicaName node,
      int group,
      StateMachine machine,
      long durableUpTo,
      StateMachine recorder,
      HostedMachines all) {
    this.host = host;
    this.nodeId = host.id();
    this.node = node;
    this.machine = machine;
    this.sharedOutputs = new SharedOutputs(machine);
    WakeUpCheck.report(machine); // The node sees only this wrapper.
    this.group = group;
    this.durableUpTo = durableUpTo;
    this.heldUpTo = durableUpTo;
    this.recorder = recorder;
    this.all = all;
    this.states = all.statesOf(new HostedMachines.Key(group, recorder.machineId()));
    this.files = new CheckpointFiles(host.disk(), all.scratch());
    this.text = all.text;
    this.judge = all.judge;
    this.trace = all.trace;
  }

  /** Fails the run because a method of the user's machine has thrown an exception. */
  static void failed(Judge judge, ReplicaName replica, String during, Throwable thrown) {
    failed(judge, replica, during, thrown, "");
  }

  /** Fails the run because of an exception, with further lines at the end of the message. */
  static void failed(
      Judge judge, ReplicaName replica, String during, Throwable thrown, String advice) {
    StringBuilder frames = new StringBuilder();
    StackTraceElement[] stack = thrown.getStackTrace();
    for (int i = 0; i < stack.length && !isOwn(stack[i]); i++) {
      frames.append("\n      at ").append(stack[i]);
    }
    judge.fail(NO_EXCEPTION, "%s: %s throws %s%s%s", replica, during, thrown, frames, advice);
  }

  private static boolean isOwn(StackTraceElement frame) {
    return frame.getClassName().startsWith(HostedMachine.class.getPackageName() + ".");
  }

  @Override
  public int machineId() {
    return recorder.machineId();
  }

  @Override
  public int version() {
    return machine.version();
  }

  @Override
  public void onGroupVersion(int version) {
    groupVersion = version;
    machine.onGroupVersion(version);
  }

  @Override
  public void onGroupName(String name) {
    states.groupName = name;
    machine.onGroupName(name);
  }

  @Override
  public Optional<Splitting> splitting() {
    return machine.splitting();
  }

  /** An exception fails the run, and {@link #executeEach} has not passed the earlier outputs on. */
  @Override
  public boolean hasUndoneFailure() {
    return false;
  }

  @Override
  public MachineScope machineScope() {
    return machine.machineScope();
  }

  /**
   * Leaves each command to the replicas. Two releases that decode it differently then give
   * different outputs, and the run fails with that command. With the check, a replica would only
   * wait.
   */
  @Override
  public Optional<CommandCheck> commandCheck() {
    return Optional.empty();
  }

  @Override
  public Optional<HistorySource> historySource() {
    return machine.historySource();
  }

  @Override
  public Optional<MachineTypes> machineTypes() {
    return machine.machineTypes();
  }

  @Override
  public long executedUpTo() {
    return durableUpTo;
  }

  @Override
  public void claimStoredState(StateOwner owner) throws IOException {
    machine.claimStoredState(owner);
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
    try {
      Optional<Instant> due = machine.wakeUpTime();
      states.noteTimer(heldUpTo, due.filter(TimerTrial::canCome).isPresent());
      return due;
    } catch (RuntimeException | Error thrown) {
      failed(judge, node, "wakeUpTime", thrown);
      throw thrown;
    }
  }

  @Override
  public void wakeUp(Instant time) throws Exception {
    wakeUp(time, Effects.NONE);
  }

  @Override
  public void wakeUp(Instant time, Effects effects) throws Exception {
    long instance = all.appliedUpTo(host, group) + 1;
    make(new MachineCall(group, instance, time, true, List.of(), groupVersion), effects);
  }

  /** The call makes all steps of the user's machine, so none remains. */
  @Override
  public boolean wakeUpStep(Instant time, Effects effects, int format) throws Exception {
    wakeUp(time, effects);
    return false;
  }

  @Override
  public void afterWakeUp(long instance) throws Exception {
    try {
      machine.afterWakeUp(instance);
    } catch (Exception | Error thrown) {
      failed(judge, node, "afterWakeUp", thrown);
      throw thrown;
    }
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return machine.feedOptions();
  }

  @Override
  public void beforeDiscard() {
    machine.beforeDiscard();
  }

  @Override
  public void discardStoredState() throws IOException {
    heldUpTo = 0;
    recorder.discardStoredState();
    trace.event(nodeId, "discards its stored state");
    try {
      machine.discardStoredState();
      states.loaded(node, 0, ReplicaStates.digestOf(machine), "after discardStoredState", "");
    } catch (Throwable thrown) {
      failed(judge, node, "discardStoredState", thrown);
      throw thrown instanceof IOException known ? known : new IOException(thrown);
    }
  }

  @Override
  public @Nullable Object execute(Execution execution) throws Exception {
    return executeAll(List.of(execution))[0];
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public @Nullable Object[] executeAll(List<Execution> executions) throws Exception {
    List<Execution> proposals = executions.stream().filter(MachineCall::isProposal).toList();
    @Nullable Object[] recorded =
        proposals.isEmpty() ? new Object[0] : recorder.executeAll(proposals);
    MachineCall call = MachineCall.of(executions);
    @Nullable Object[] outputs = make(call, executions.get(0).effects()).toArray();
    for (int i = 0, proposal = 0; i < outputs.length; i++) {
      if (MachineCall.isProposal(executions.get(i))) {
        all.outputs()
            .add(
                new HostedMachines.Key(group, machineId()),
                Payload.operation(executions.get(i).value()),
                call.commands().get(i).bytes(),
                outputs[i],
                isRefusal(outputs[i]));
        outputs[i] = recorded[proposal++];
      }
    }
    return outputs;
  }

  private boolean isRefusal(@Nullable Object output) {
    try {
      return machine instanceof RefusingMachine refusing && refusing.isRefusal(output);
    } catch (RuntimeException | Error thrown) {
      failed(judge, node, "isRefusal", thrown);
      throw thrown;
    }
  }

  /** Passes the outputs on after the whole call, because they are compared first. */
  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public void executeEach(List<Execution> executions, Consumer<@Nullable Object> outputs)
      throws Exception {
    Arrays.stream(executeAll(executions)).forEachOrdered(outputs);
  }

  private List<@Nullable Object> make(MachineCall call, Effects ofNode) throws Exception {
    if (call.isWakeUp()) {
      trace.event(nodeId, "wakes up at %s", call.time());
    } else {
      String commands = text.of(call, SHOWN_COMMANDS);
      String version = call.version() == 0 ? "" : " in version " + call.version();
      trace.event(nodeId, "executes instance %d%s: %s", call.instance(), version, commands);
    }
    CallEffects effects = CallEffects.passingTo(ofNode);
    List<@Nullable Object> outputs;
    try {
      outputs = call.make(machine, (byte) nodeId, effects, sharedOutputs);
      sharedOutputs.endCall();
    } catch (Throwable thrown) {
      String commands = text.of(call, ReplicaStates.MAX_COMMANDS);
      failed(
          judge,
          node,
          "instance " + call.instance() + " (" + commands + ")",
          thrown,
          states.releases().explainException(call));
      throw thrown;
    }
    heldUpTo = call.instance();
    states.called(node, call, outputs, effects, digest());
    outputs.forEach(output ->
        WrongKeys.checkOutput(
            output,
            () -> "One of the commands " + text.of(call, ReplicaStates.MAX_COMMANDS),
            judge));
    return outputs;
  }

  /**
   * Returns the last instance that the machine contains, and notes its answer. The recorder answers
   * an empty payload.
   */
  @Override
  public byte[] query(byte[] payload) throws Exception {
    if (payload.length == 0) {
      return ((QueryMachine) recorder).query(payload);
    }
    byte[] question = Payload.command(ByteBuffer.wrap(payload));
    String asked = text.ofOutput(question);
    Answer answer;
    try {
      answer = Answer.of(node, heldUpTo, groupVersion, machine, question);
    } catch (RuntimeException | Error thrown) {
      failed(judge, node, "the query " + asked, thrown);
      throw thrown;
    }
    trace.event(nodeId, "answers %s: %s", asked, answer.text(text));
    states.answered(answer);
    WrongKeys.checkOutput(answer.bytes(), () -> "The query " + asked, judge);
    states.loaded(node, heldUpTo, digest(), "after it has answered the question " + asked, "");
    return ByteBuffer.allocate(Long.BYTES).putLong(heldUpTo).array();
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
  public Optional<StateDigest> stateDigest() throws IOException {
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
          if (node.release() == Release.NEW) {
            host.disk().open(directory.resolve(OF_NEW_RELEASE)).close();
          }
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
    public boolean needsTrial() {
      return false; // The simulator checks each load itself.
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      ofRecorder.restore(instance, directory);
      heldUpTo = instance;
      trace.event(nodeId, "loads the checkpoint of instance %d", instance);
      String advice = Releases.explainCheckpoint(writerOf(directory), node.release());
      files.load(directory.resolve(FILES), local -> restoreFrom(instance, local, advice));
    }

    private Release writerOf(Path checkpoint) throws IOException {
      if (node.release() == Release.ONLY) {
        return Release.ONLY;
      }
      return host.disk().exists(checkpoint.resolve(OF_NEW_RELEASE)) ? Release.NEW : Release.OLD;
    }

    private void restoreFrom(long instance, Path directory, String advice) throws IOException {
      try {
        own.restore(instance, directory);
        byte[] digest = ReplicaStates.digestOf(machine);
        states.loaded(
            node,
            instance,
            digest,
            "after it has loaded the checkpoint of instance " + instance,
            advice);
      } catch (Throwable thrown) {
        failed(judge, node, "loading the checkpoint of instance " + instance, thrown, advice);
        throw thrown instanceof IOException known ? known : new IOException(thrown);
      }
    }
  }
}
