package io.github.skywalker.api;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The application's part of a group: it executes the chosen values, in the same order on every
 * node.
 *
 * <p>{@code execute} must be deterministic: the same values in the same order must produce the same
 * state on every node. So it must not depend on clocks, random numbers or anything else outside the
 * machine. For the time, use {@link Execution#time}. A slow {@code execute} delays other groups
 * only for a moment: see {@link NodeOptions#applyLoops}. {@code execute} must not wait for a
 * proposal in its own group, because that proposal is executed only after {@code execute} has
 * returned.
 *
 * <p>A machine that holds resources implements {@link CloseableMachine}.
 *
 * <p>Any call may throw {@link DamagedStateException} if a checksum proves that the machine's files
 * are damaged, or {@link UnavailableStateException} if the machine must be opened again. The text
 * of any exception is cut at 1,000 characters, and its control characters are escaped.
 *
 * <p>A call that has not returned for 3 s <i>hangs</i>: the health reports it, and a master hands
 * the group over. After 10 s, the node is unready if the call is no query, and the machines of
 * another member work. Each such call keeps a thread. A node has 128 spare threads for each apply
 * loop, and 16 each for captured queries, checkpoints, digests and {@link GroupType}. When all of
 * one kind hang, the other groups wait.
 *
 * <p>Thread: apply loop, from the first execution on. {@link #machineId}, {@link #version}, {@link
 * #usesTime} and {@link #storesOwnState} may also be called on other threads. The thread of the
 * apply loop can change, but it never makes two calls at the same time, and each call sees the
 * effects of the previous ones. Under light load, it can be the network thread; another thread then
 * serves the network if a call takes longer than a few milliseconds.
 */
public interface StateMachine {

  /** The smallest id of a user's machine. Smaller ids are reserved for built-in machines. */
  int FIRST_USER_MACHINE_ID = 1001;

  /**
   * The id that proposals use to select this machine. It must be at least {@link
   * #FIRST_USER_MACHINE_ID}, which is the default, and unique in the group.
   *
   * <p>Within one instance, the first machine of a group executes all its commands, and then the
   * next one. Proposals to an added machine end with {@link Status#UNAVAILABLE} until the running
   * members and followers have it. A replica that lacks it halts at its first command, and
   * continues after a start with the machine. Checkpoints keep the last state of a removed machine,
   * so a later release can add it again. Never use its id for another machine.
   */
  default int machineId() {
    return FIRST_USER_MACHINE_ID;
  }

  /**
   * Declares whether this object may serve several groups. Unless it is {@link
   * MachineScope#STATELESS} or stores its own state, it never executes the log of a replica a
   * second time without loading a checkpoint first: the replica stops instead. An object without
   * fields needs no declaration. The result must not change. Default: {@link MachineScope#REPLICA}.
   * Thread: any.
   */
  default MachineScope machineScope() {
    return MachineScope.REPLICA;
  }

  /**
   * The newest version of the machine's behaviour. Raise it in a release that adds a command or
   * changes the effect of one. The machine must execute each value as the {@link Execution#version}
   * of that value demands, which is any version from 0 up to this one. The group's version rises
   * when all members have a higher one: see {@link GroupOptions#autoRaiseVersions}. A node whose
   * machine is older than its group halts that group.
   *
   * <p>The result must not be negative, and must not change. Default: 0, for a machine without
   * versions.
   */
  default int version() {
    return 0;
  }

  /**
   * Returns the check that decides once whether a command can be decoded. The node that puts a
   * proposal or a message into the log calls it, and all replicas get the result as {@link
   * Execution#validity}. So a release that decodes fewer or more commands cannot give a command in
   * the log another meaning. A class that only passes the calls on to another machine should pass
   * this call on, too.
   *
   * <p>The result must not change. Default: empty, so that no command is checked. Thread: any.
   */
  default Optional<CommandCheck> commandCheck() {
    return Optional.empty();
  }

  /**
   * Returns the types of the commands and of the state. The group stores their description, and a
   * release that does not fit it executes nothing. A class that only passes the calls on to another
   * machine should pass this call on, too.
   *
   * <p>The types must not change. Default: empty, so that nothing is compared. Thread: any.
   */
  default Optional<MachineTypes> machineTypes() {
    return Optional.empty();
  }

  /**
   * Returns the source of the group's history, if the machine describes its changes in the present
   * version of the group. The node asks before each instance, and uses the first source of a group.
   * A class that only passes the calls on to another machine should pass this call on, too.
   * Default: empty.
   */
  default Optional<HistorySource> historySource() {
    return Optional.empty();
  }

  /**
   * Returns the object that divides the state when a shard is split. A class that only passes the
   * calls on to another machine should pass this call on, too. Default: empty, so that a split is
   * refused. Thread: any.
   */
  default Optional<Splitting> splitting() {
    return Optional.empty();
  }

  /**
   * Tells the machine the version of its group, for the calls that have no {@link Execution}:
   * wake-ups, queries, checkpoints and digests. The version is 0 until the first call. The node
   * calls this method after an instance that has raised the version, and before it loads a
   * checkpoint with another version. It may repeat a call. Keep the version in a field, and not in
   * the state. Default: does nothing.
   *
   * @param version equal to the {@link Execution#version} of the next execution
   */
  default void onGroupVersion(int version) {}

  /**
   * Tells a new machine the name of its managed group, before it gets any state, command or query.
   * {@link Shard#ofGroup} then tells its shard. The call may be repeated with the same name. Keep
   * the name in a field, and not in the state. Default: does nothing. Thread: the one that has
   * created the machine.
   */
  default void onGroupName(String name) {}

  /**
   * Executes one value.
   *
   * @param execution the value, with its instance and origin
   * @return the output for the callback of the proposal; may be null. Return a {@code byte[]},
   *     because other objects reach neither a client nor another node. The node copies the array
   *     before the next call, so the machine may use it again.
   * @throws Exception if the machine has a fault. If the value throws on each full member, the
   *     group {@linkplain GroupOptions#skipFailedCommands skips it}. Otherwise the group serves
   *     nothing on this node, and its {@link GroupListener} receives the reason. See {@link
   *     ClusterControl#failedCommand}. For an operation that is invalid for the application, return
   *     an output that says so instead.
   */
  @Nullable Object execute(Execution execution) throws Exception;

  /**
   * Executes all values that one instance contains for this machine. By default it calls {@link
   * #execute} for each. Override it if the machine can write a batch more efficiently. Add a {@link
   * FailedExecution} to an exception that a single value causes.
   *
   * @param executions the values, in order
   * @return one output for each value, in the same order. Different outputs must not share an
   *     array.
   * @throws Exception as {@link #execute}
   */
  default @Nullable Object[] executeAll(List<Execution> executions) throws Exception {
    @Nullable Object[] outputs = new @Nullable Object[executions.size()];
    for (int i = 0; i < outputs.length; i++) {
      Object output = execute(executions.get(i));
      outputs[i] = output instanceof byte[] bytes ? bytes.clone() : output;
    }
    return outputs;
  }

  /**
   * Like {@link #executeAll(List)}, which it calls by default, but passes each output on as soon as
   * it exists. Override this method instead of the other one if outputs can be large: the node then
   * keeps those of one instance within {@link NodeOptions#maxResultBytes}. No caller gets an output
   * before this method has returned.
   *
   * <p>That bound counts only arrays of more than 1 KiB, and those of {@link #executeAll} only when
   * it has returned. If the smaller results of all waiting requests exceed the heap, lower {@link
   * NodeOptions#maxPendingProposals} and {@link NodeOptions#maxPendingReads}.
   *
   * @param outputs takes one output for each value, in the same order, on the calling thread. It
   *     copies an array at once.
   * @throws Exception as {@link #execute}
   */
  default void executeEach(List<Execution> executions, Consumer<@Nullable Object> outputs)
      throws Exception {
    for (Object output : executeAll(executions)) {
      outputs.accept(output);
    }
  }

  /**
   * Whether the value that has just thrown has left no trace: no change of the state, no event and
   * no message. The node asks after an exception of {@link #execute}, or after one of {@link
   * #executeEach} that has a {@link FailedExecution} and follows the outputs of all earlier values.
   *
   * <p>If the group then {@linkplain GroupOptions#skipFailedCommands skips the value}, this machine
   * continues with the other values of the instance. {@code executeEach} gets them in a further
   * call, also if there are none. Default: false, so that new machines must load a checkpoint and
   * execute the log after it. A class that only passes the calls on to another machine should pass
   * this call on, too.
   */
  default boolean hasUndoneFailure() {
    return false;
  }

  /**
   * Whether the machine needs {@link Execution#time} or {@link #wakeUp}. Its group then needs
   * {@link GroupOptions#useMaster}. Proposals to such a machine are refused with {@link
   * Status#UNAVAILABLE} until the group has a time. In a new cluster, this takes a moment after the
   * first start of a majority of the founders. Default: false.
   */
  default boolean usesTime() {
    return false;
  }

  /**
   * The time at which {@link #wakeUp} must be called next, for example the earliest expiry of a
   * lease. Called after every instance from the first execution on, so it must be fast, and it may
   * depend only on the state of the machine. Default: empty. Return true in {@link #usesTime} if
   * you override this method; otherwise the node logs an error, and never wakes the machine.
   *
   * <p>Replicas that execute the same log with and without wake-ups would differ. So if you correct
   * {@link #usesTime} for a group that has data, return a time only after a command in a new {@link
   * #version}.
   */
  default Optional<Instant> wakeUpTime() {
    return Optional.empty();
  }

  /**
   * Called when the time of the group has reached {@link #wakeUpTime}: on every node between the
   * same two executions, and before any execution with the new time. The call does not depend on
   * proposals, because the master proposes an empty value if there is none. If {@link #wakeUpTime}
   * still returns a time that is over, the next call follows after a pause of 10 ms, which grows to
   * a second.
   *
   * <p>A machine that stores its own state stores the effects of this call together with those of
   * the next execution or in {@link #afterWakeUp}, not before. After a restart, the calls since
   * {@link #executedUpTo} come again.
   *
   * @param time the time of the group
   * @throws Exception as {@link #execute}
   */
  default void wakeUp(Instant time) throws Exception {}

  /**
   * Like {@link #wakeUp(Instant)}, which it calls by default, for a machine that emits or sends.
   */
  default void wakeUp(Instant time, Effects effects) throws Exception {
    wakeUp(time);
  }

  /**
   * Like {@link #wakeUp(Instant, Effects)}, which it calls by default, for a machine that must
   * finish all due work before the next command or query. Each call should do a part that takes
   * less than a second. A class that only passes the calls on to another machine should pass this
   * call on, too.
   *
   * <p>In a group with data, this changes the results of commands. So return true only from a new
   * {@link #version} on.
   *
   * @param format as in {@link Execution#format}. A node of 0.8.0 calls the other method instead.
   * @return whether the node must call this method again at once. Default: false.
   */
  default boolean wakeUpStep(Instant time, Effects effects, int format) throws Exception {
    wakeUp(time, effects);
    return false;
  }

  /**
   * Called at the end of an instance in which {@link #wakeUp} was called, after the executions of
   * that instance, if it has any. A machine that stores its own state can now store the effects of
   * the wake-up, with this instance as its {@link #executedUpTo}. Default: does nothing.
   *
   * @throws Exception as {@link #execute}
   */
  default void afterWakeUp(long instance) throws Exception {}

  /**
   * Returns options if the machine emits events, or sends or receives messages: see {@link
   * Effects}. At most one machine of a group has them. The result must not change. Default: empty.
   * Thread: any.
   *
   * <p>The feed is stored with checkpoints. So after a crash, such a machine loads the newest
   * checkpoint and executes the log after it, whatever {@link #executedUpTo} returns.
   *
   * <p>After {@link Node#close}, it continues from its stored state if it is the only machine of
   * its group.
   */
  default Optional<FeedOptions> feedOptions() {
    return Optional.empty();
  }

  /**
   * Makes the machine empty. Called before the first execution after a start, for a machine with
   * {@link #feedOptions} that {@link #storesOwnState} and has no checkpoint to load. Such a machine
   * must override it. If a machine overrides it, it is also called before a state is fetched for
   * which the disk has no other room.
   *
   * @throws IOException if the state cannot be deleted; the group halts on this node
   */
  default void discardStoredState() throws IOException {
    throw new IOException(
        getClass().getName()
            + " has a feed and stores its own state, so it must override discardStoredState");
  }

  /**
   * Announces {@link #discardStoredState} on a full disk, while another call may still run. If that
   * call waits for disk space, make it throw, because only the deletion frees space. The node only
   * logs the exceptions of that call and of this one. It continues with the same machine, so the
   * deletion must make it usable again. May be called repeatedly, and must not block. Thread: any.
   *
   * <p>A managed group gets new machines instead: see {@link CloseableMachine#beforeClose}.
   */
  default void beforeDiscard() {}

  /**
   * The highest instance whose effects the machine already contains. Instances up to it are not
   * executed again. Default: 0, for a machine that starts empty. A machine that stores its own
   * state durably returns the instance of that state. It is called before the first execution, and
   * again only before the machine loads the state of a {@linkplain RepairCause repair}.
   *
   * <p>The result must be an {@link Execution#instance} of this group. If the log of the node ends
   * before it, the replica takes no proposals until it has asked the group, and halts if the group
   * has not reached that instance.
   *
   * <p>That happens if you delete the data directory, and keep the files of the machine. Put the
   * directory back, or move the files away, and restart the node.
   */
  default long executedUpTo() {
    return 0;
  }

  /**
   * Tells a machine that {@link #storesOwnState} its replica, before any execution. The machine can
   * store the owner with its first change, and refuse a state that the owner does not {@linkplain
   * StateOwner#continues continue}. A checkpoint must not contain the owner, because a restore
   * loads it in another cluster. Default: does nothing. Thread: the one that opens the group.
   *
   * @throws IOException if the state is that of another group. The replica is then not opened.
   */
  default void claimStoredState(StateOwner owner) throws IOException {}

  /**
   * Whether the machine stores its own state. The machines of its group then execute a value only
   * when the log of this node holds it on disk. So after a crash, the node knows the values that
   * the state contains, and compares them with those of the other nodes.
   *
   * <p>Default: true if the class overrides {@link #executedUpTo}. A class that only passes the
   * calls on to another machine should pass this call on, too.
   */
  default boolean storesOwnState() {
    return OverridesExecutedUpTo.BY_CLASS.get(getClass());
  }

  /**
   * Returns the object that saves and loads the state of this machine. Default: empty, for a
   * machine without checkpoints. Its group then keeps the whole log and replays it at each start.
   *
   * <p>A machine that is added to an existing group starts empty. {@link Checkpoint#restore} is not
   * called for it if the checkpoint comes from a node that did not have the machine.
   */
  default Optional<Checkpoint> checkpoint() {
    return Optional.empty();
  }

  /**
   * Captures the current state for a comparison between the nodes. It is called between two
   * instances, some seconds after a change, and less often if digests take long. The result may be
   * closed without a computation. It is also called for the {@linkplain Checkpoint#needsTrial
   * trial} of a checkpoint. Like {@link Checkpoint#capture} it must be fast, because the execution
   * waits for it: take a reference to immutable data or a snapshot, and leave the computation to
   * {@link StateDigest#compute}.
   *
   * <p>If the digests of two nodes differ, the machine is not deterministic, or a node has lost a
   * part of its state. Each node logs an error with the group, the instance and the nodes, and
   * calls {@link NodeObserver#statesDiffer}. The group then has a {@link Dispute}: all states are
   * kept, and only a majority with equal digests serves until an operator decides. So releases that
   * run side by side must compute the same digest.
   *
   * <p>Any release may add a digest. To change one, raise the {@link #version}, and compute the
   * former digest until {@link #onGroupVersion} names the new version.
   *
   * <p>All digests of a node take at most a twentieth of a core over time, so one that takes a
   * second is repeated after about 40 s. A stop or a move then accepts the last comparison, if no
   * member has started since. After each start, a rollout waits for one digest of each group. So
   * for a large state, update the digest with each change. Until a comparison has ended, a replica
   * that lags may load the checkpoint of a wrong one. If the digest throws, the node logs a
   * warning, and stops and moves continue without a comparison.
   *
   * <p>Default: empty, for a machine whose state is not compared. It takes checkpoints only if
   * {@link Checkpoint#needsTrial} is false.
   *
   * @throws IOException if the state cannot be captured; this node then compares nothing at this
   *     instance
   */
  default Optional<StateDigest> stateDigest() throws IOException {
    return Optional.empty();
  }
}
