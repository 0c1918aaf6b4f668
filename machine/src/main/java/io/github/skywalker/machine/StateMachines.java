package io.github.skywalker.machine;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The user's state machines of one group. This class calls them, and records how far each of them
 * has executed and how long the present call takes.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
final class StateMachines {

  /** Thrown if the machines cannot execute a value. No later value may be applied then. */
  static class ExecutionFailedException extends Exception {

    private static final long serialVersionUID = 1L;

    ExecutionFailedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** The latest time that machines can be called at. */
  private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);

  private final int group;
  private final MachineCalls calls;
  private final BooleanSupplier stopped;
  private final Map<Integer, StateMachine> machines = new TreeMap<>();

  /** The last instance that each machine has executed, by machine id. */
  private final Map<Integer, Long> executedUpTo = new TreeMap<>();

  /** The machines that need the time of the group. */
  private final List<StateMachine> timed;

  private final boolean storeOwnState;
  private final RequestTable requests;
  private final SessionTable sessions;
  private final ExecutedVersions versions;
  private final MachineFeed feed;

  /** Owns the large outputs of the present or last value. */
  private ValueOutputs held = new ValueOutputs(SpillStore.onHeap(), false);

  /** The messages and replies of the present value; null if it has no steps of the feed. */
  private @Nullable FeedPass messages;

  /**
   * The machines that have executed a value. Others are not asked for a time, because a new machine
   * is installed at different instances on the nodes. Only the log and checkpoints fill this set: a
   * machine that has loaded a checkpoint returns its instance from {@code executedUpTo} without any
   * execution. Rule T3.
   */
  private final Set<Integer> used = new TreeSet<>();

  /** The machine of the last entry that was due, and its id; null before the first one. */
  private @Nullable StateMachine last;

  private int lastId;

  /** The era of the last value or checkpoint; see {@link Timestamp}. */
  private int era;

  /** The mark of the present value; see {@link Marks#isDiskFull}. */
  private boolean isDiskFull;

  private volatile long heldUpTo;

  /**
   * The indexes of the {@link Commands} of the present value that an operator has skipped. Rule K3.
   */
  private final BitSet skipped = new BitSet(0);

  /**
   * When the next machine wants to be called, in milliseconds since 1970; {@link Long#MAX_VALUE} if
   * none does, and {@link Long#MIN_VALUE} if the machines were not asked yet.
   */
  private long wakeUpAt = Long.MIN_VALUE;

  /**
   * Asks each machine for the last instance that it has executed.
   *
   * @param stopped whether no machine may be called any more; checked before each call
   */
  StateMachines(
      int group,
      List<StateMachine> machines,
      StoredResults results,
      FeedState feedState,
      Clock clock,
      BooleanSupplier stopped) {
    this.requests = new RequestTable(results);
    this.sessions = new SessionTable(results);
    this.group = group;
    this.calls = new MachineCalls(group, clock);
    this.feed = new MachineFeed(feedState, machines, calls);
    this.stopped = stopped;
    boolean interruptedBefore = Thread.currentThread().isInterrupted();
    for (StateMachine machine : machines) {
      WakeUpCheck.report(group, machine);
      this.machines.put(machine.machineId(), machine);
      boolean replays = machine.machineId() == feed.machineId(); // Rule O2.
      this.executedUpTo.put(machine.machineId(), replays ? 0 : machine.executedUpTo());
    }
    this.versions = new ExecutedVersions(group, this.machines);
    if (!interruptedBefore) {
      // A machine may have interrupted the thread, which must not affect later calls.
      boolean unused = Thread.interrupted();
    }
    this.heldUpTo = Collections.max(executedUpTo.values());
    this.storeOwnState = machines.stream().anyMatch(StateMachine::storesOwnState);
    this.timed = this.machines.values().stream().filter(StateMachine::usesTime).toList();
  }

  /** See {@link Applier#resumeFeed}. Other machines would need the messages of earlier values. */
  void resumeFeed(boolean isTrusted) throws IOException {
    long instance = feed.resume(isTrusted && machines.size() == 1);
    if (instance > 0) {
      executedUpTo.put(feed.machineId(), instance);
      heldUpTo = instance;
    }
  }

  /** See {@link Applier#keepFeed}. */
  void keepFeed() throws IOException {
    if (machines.size() == 1) {
      feed.keep();
    }
  }

  /** Returns whether all machines support checkpoints. */
  boolean hasCheckpoints() {
    return machines.values().stream().allMatch(machine -> machine.checkpoint().isPresent());
  }

  /** Returns whether any machine stores its own state. */
  boolean storeOwnState() {
    return storeOwnState;
  }

  /** Whether these machines can take the place of others. Calls only these. Thread: any. */
  boolean canReplace(StateMachines former) {
    return machines.keySet().equals(former.machines.keySet());
  }

  /** See {@link Applier.MachineSet#leastExecuted}. */
  long leastExecuted() {
    return Collections.min(executedUpTo.values());
  }

  /** See {@link Applier.MachineSet#hasStored}. */
  boolean hasStored(long instance) {
    return machines.keySet().stream()
        .allMatch(
            id ->
                (id == feed.machineId() ? feed.storedUpTo : executedUpTo.getOrDefault(id, 0L))
                    >= instance);
  }

  /** See {@link Applier#heldUpTo}. Thread: any. */
  long heldUpTo() {
    return heldUpTo;
  }

  /** Like the other {@code execute}, for a value whose large outputs nobody needs. */
  @Nullable Object[] execute(
      long instance, long timestamp, Value value, List<Verdict> verdicts, Skips skips)
      throws ExecutionFailedException {
    try (ValueOutputs unwanted = new ValueOutputs(SpillStore.onHeap(), false)) {
      return execute(instance, timestamp, value, verdicts, skips, unwanted);
    }
  }

  /**
   * Wakes the machines that are due, and executes the entries of one value.
   *
   * @param timestamp the {@link Timestamp} of the group; 0 if it has none
   * @param verdicts the verdict for each entry
   * @param skips the commands that are not executed
   * @param large takes the large outputs, which the result then has as {@link HeldBytes}
   * @return the output for each entry; null if no machine has executed it, and a {@link
   *     FirstResult} if it belongs to a request that is not executed again
   */
  @NotInlined
  @Nullable Object[] execute(
      long instance,
      long timestamp,
      Value value,
      List<Verdict> verdicts,
      Skips skips,
      ValueOutputs large)
      throws ExecutionFailedException {
    held = large;
    List<Entry> entries = value.entries();
    Marks marks = value.marks();
    isDiskFull = marks.isDiskFull();
    long time = Timestamp.millis(timestamp);
    if (Timestamp.era(timestamp) != era) {
      era = Timestamp.era(timestamp);
      requests.timeWasReset(time);
    }
    Instant now = Instant.ofEpochMilli(time);
    feed.begin(instance, versions, marks);
    List<StateMachine> woken = time >= wakeUpAt && time != 0 ? wakeUp(instance, now) : List.of();
    sessions.expire(time);
    skipped.clear();
    StateMachine only = skips.isEmpty() ? onlyMachine(instance, entries, verdicts) : null;
    @Nullable Object[] outputs =
        only != null
            ? executeAll(only, instance, now, entries)
            : executeAndRaise(instance, now, entries, verdicts, skips);
    if (!stopped.getAsBoolean()) {
      endWakeUps(instance, woken);
      findWakeUp(instance, time);
      feed.end(instance, time, versions, used);
    }
    return outputs;
  }

  /**
   * Recognizes the usual value: all entries are for the machine {@link #last}, and must be executed
   * without a look at the request table. Returns that machine, or null for any other value.
   */
  private @Nullable StateMachine onlyMachine(
      long instance, List<Entry> entries, List<Verdict> verdicts) {
    if (entries.isEmpty() || !skipped.isEmpty() || instance <= heldUpTo || stopped.getAsBoolean()) {
      return null;
    }
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.machine() != lastId
          || entry.request() != null
          || verdicts.get(i) != Verdict.EXECUTE) {
        return null;
      }
    }
    return last;
  }

  @NotInlined
  private @Nullable Object[] executeAll(
      StateMachine machine, long instance, Instant now, List<Entry> entries)
      throws ExecutionFailedException {
    List<Execution> executions = new ArrayList<>(entries.size());
    Payloads payloads = new Payloads();
    int version = versions.of(lastId);
    Effects effects = feed.effectsOf(lastId);
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      executions.add(
          new Execution(
              group,
              instance,
              entry.node(),
              payloads.of(entry),
              now,
              version,
              isDiskFull,
              effects,
              Optional.empty(),
              Optional.empty()));
    }
    return calls.execute(machine, instance, executions, (position, output) -> held.hold(output));
  }

  /** A higher version applies from the next instance on. Rule U1. */
  private @Nullable Object[] executeAndRaise(
      long instance, Instant now, List<Entry> entries, List<Verdict> verdicts, Skips skips)
      throws ExecutionFailedException {
    MachineVersions next = versions.after(entries, verdicts);
    versions.requireSupported(next);
    Commands commands = Commands.of(entries, verdicts);
    skips.mark(instance, commands.verdicts(), skipped);
    @Nullable Object[] outputs =
        noteWrapped(entries, verdicts)
            ? executeWithMessages(instance, now, commands)
            : executeInSessions(instance, now, commands);
    versions.set(next);
    return commands.byEntry(outputs, entries.size());
  }

  private @Nullable Object[] executeWithMessages(long instance, Instant now, Commands commands)
      throws ExecutionFailedException {
    if (feed.contains(instance)) {
      return executeInSessions(instance, now, FeedPass.withoutSteps(commands));
    }
    try (FeedPass pass = new FeedPass(feed.state, commands)) {
      messages = pass;
      @Nullable Object[] outputs = executeInSessions(instance, now, pass.due);
      if (!stopped.getAsBoolean()) {
        pass.finish(outputs);
      }
      return outputs;
    } finally {
      messages = null;
    }
  }

  /**
   * Notes the machines in the entries of sessions and of the feed as used. Returns whether a value
   * has steps of the feed.
   */
  private boolean noteWrapped(List<Entry> entries, List<Verdict> verdicts) {
    boolean hasSteps = false;
    int noted = -1;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      boolean isStep = entry.machine() == Entry.FEED;
      if ((isStep || entry.isOfSession()) && verdicts.get(i) == Verdict.EXECUTE) {
        int target = entry.targetMachine();
        if (target != noted) {
          used.add(target); // Also for a repetition, as checkpoints record it.
        }
        noted = target;
        hasSteps |= isStep;
      }
    }
    return hasSteps;
  }

  @NotInlined
  private @Nullable Object[] executeInSessions(long instance, Instant now, Commands commands)
      throws ExecutionFailedException {
    SessionTable.Pass pass =
        commands.spans().isEmpty()
            ? null
            : sessions.new Pass(instance, now.toEpochMilli(), commands);
    Commands due = pass == null ? commands : pass.due;
    List<Entry> entries = due.entries();
    List<Verdict> verdicts = due.verdicts();
    StateMachine only = messages == null ? onlyMachine(instance, entries, verdicts) : null;
    @Nullable Object[] outputs =
        only != null
            ? executeAll(only, instance, now, entries)
            : executeByMachine(instance, now, entries, verdicts);
    if (pass == null) {
      return outputs;
    }
    return pass.finish(
        outputs,
        held,
        machine -> only != null || instance > executedUpTo.getOrDefault(machine, 0L));
  }

  private @Nullable Object[] executeByMachine(
      long instance, Instant now, List<Entry> entries, List<Verdict> verdicts)
      throws ExecutionFailedException {
    @Nullable Object[] outputs = new @Nullable Object[entries.size()];
    BitSet due = new BitSet();
    for (int i = 0; i < entries.size(); i++) {
      int machine = entries.get(i).machine();
      boolean isBuiltIn =
          machine == Entry.TIME_RESET || machine == Entry.RAISE_VERSIONS || machine == Entry.SKIP;
      due.set(i, verdicts.get(i) == Verdict.EXECUTE && !isBuiltIn);
    }
    while (!due.isEmpty() && !stopped.getAsBoolean()) {
      executeNextMachine(instance, now, entries, due, outputs);
    }
    return outputs;
  }

  /** Calls {@link StateMachine#wakeUp} of each machine that is due, and returns these. Rule T3. */
  private List<StateMachine> wakeUp(long instance, Instant now) throws ExecutionFailedException {
    List<StateMachine> woken = new ArrayList<>();
    for (StateMachine machine : timed) {
      int id = machine.machineId();
      boolean isDone = instance <= executedUpTo.getOrDefault(id, 0L);
      if (stopped.getAsBoolean() || isDone || !used.contains(id)) {
        continue;
      }
      calls.begin(id);
      try {
        Optional<Instant> due = machine.wakeUpTime();
        if (due.isPresent() && !due.get().isAfter(now)) {
          machine.wakeUp(now, feed.effectsOf(id));
          woken.add(machine);
        }
      } catch (Throwable fault) {
        throw calls.failure(id, instance, fault);
      } finally {
        calls.end();
      }
    }
    return woken;
  }

  private void endWakeUps(long instance, List<StateMachine> woken) throws ExecutionFailedException {
    for (int i = 0; i < woken.size(); i++) {
      int id = woken.get(i).machineId();
      calls.begin(id);
      try {
        woken.get(i).afterWakeUp(instance);
      } catch (Throwable fault) {
        throw calls.failure(id, instance, fault);
      } finally {
        calls.end();
      }
    }
  }

  private void findWakeUp(long instance, long time) throws ExecutionFailedException {
    if (time == 0) {
      wakeUpAt = timed.isEmpty() ? Long.MAX_VALUE : 0; // At once, so that the group gets a time.
      return;
    }
    long first = Long.MAX_VALUE;
    for (StateMachine machine : timed) {
      if (!used.contains(machine.machineId())) {
        continue;
      }
      calls.begin(machine.machineId());
      try {
        Optional<Instant> wanted = machine.wakeUpTime();
        if (wanted.isPresent()) {
          first = Math.min(first, millisUpTo(wanted.get()));
        }
      } catch (Throwable fault) {
        throw calls.failure(machine.machineId(), instance, fault);
      } finally {
        calls.end();
      }
    }
    wakeUpAt = first;
  }

  /** Converts a time to milliseconds since 1970, rounded up. */
  private static long millisUpTo(Instant time) {
    if (time.isAfter(LAST)) {
      return Long.MAX_VALUE;
    }
    return time.isAfter(Instant.EPOCH) ? time.plusNanos(999_999).toEpochMilli() : 1;
  }

  /**
   * Returns when a machine wants to be called next, in milliseconds since 1970. That time may be
   * over. {@link Long#MAX_VALUE} if no machine wants to be called.
   */
  long wakeUpAt() {
    return wakeUpAt;
  }

  /**
   * Executes all due entries that have the same machine as the first due entry. One call passes all
   * of them, so that a machine that stores its own state can store the instance together with it.
   */
  private void executeNextMachine(
      long instance, Instant now, List<Entry> entries, BitSet due, @Nullable Object[] outputs)
      throws ExecutionFailedException {
    int id = entries.get(due.nextSetBit(0)).machine();
    used.add(id);
    int version = versions.of(id);
    long time = now.toEpochMilli();
    List<Execution> executions = new ArrayList<>(due.cardinality());
    int[] indexes = new int[due.cardinality()];
    // The requests that are executed now, with the index of their entry, and repeated entries.
    Map<RequestId, Integer> requested = Collections.emptyMap();
    Map<Integer, RequestId> repeated = Collections.emptyMap();
    for (int i = due.nextSetBit(0); i >= 0; i = due.nextSetBit(i + 1)) {
      Entry entry = entries.get(i);
      if (entry.machine() != id) {
        continue;
      }
      due.clear(i);
      if (skipped.get(i)) {
        outputs[i] = FirstResult.SKIPPED;
        continue;
      }
      RequestId request = entry.request();
      if (request != null) {
        outputs[i] = requests.find(request, time);
        if (outputs[i] != null) {
          continue;
        }
        if (requested.isEmpty()) {
          requested = new TreeMap<>();
          repeated = new TreeMap<>();
        }
        if (requested.putIfAbsent(request, i) != null) {
          repeated.put(i, request);
          continue;
        }
      }
      indexes[executions.size()] = i;
      executions.add(
          new Execution(
              group,
              instance,
              entry.node(),
              entry.payload(),
              now,
              version,
              isDiskFull,
              feed.effectsOf(id),
              messages == null ? Optional.empty() : messages.sender(i),
              messages == null ? Optional.empty() : messages.reply(i)));
    }
    StateMachine machine = machines.get(id);
    if (machine == null) {
      throw new ExecutionFailedException(
          "an entry at instance "
              + instance
              + " is for machine "
              + id
              + ", which group "
              + group
              + " does not have on this node. Add the machine to the options of the group, and"
              + " start the node again. To remove a machine for good, propose nothing more to it,"
              + " take a checkpoint of the group on each node, and then start the nodes without it",
          null);
    }
    last = machine;
    lastId = id;
    boolean isNew = instance > executedUpTo.getOrDefault(id, 0L);
    if (isNew && !executions.isEmpty()) {
      @Nullable Object[] results;
      try {
        results =
            calls.execute(
                machine,
                instance,
                executions,
                (position, output) -> hold(indexes[position], output));
      } catch (MachineFailedException failed) {
        throw failed.inValue(position -> indexes[position]);
      }
      for (int i = 0; i < results.length; i++) {
        outputs[indexes[i]] = results[i];
      }
    }
    requested.forEach((request, i) -> requests.add(request, time, instance, outputs[i], isNew));
    repeated.forEach((i, request) -> outputs[i] = requests.find(request, time));
  }

  private @Nullable Object hold(int command, @Nullable Object output) {
    return messages != null && messages.takes(command, output) ? null : held.hold(output);
  }

  /** Captures the state of all machines. */
  Capture capture(long instance) throws IOException {
    try {
      byte[] open = sessions.encode();
      return Capture.of(
          instance,
          machines.values(),
          requests.isEmpty() && open.length == 0 ? null : requests.copy(open),
          feed.state.capture(),
          calls::begin);
    } finally {
      calls.end();
    }
  }

  /** Captures the state of the machines that offer digests; see {@link Applier#captureDigests}. */
  SortedMap<Integer, StateDigest> captureDigests(long instance) throws IOException {
    SortedMap<Integer, StateDigest> captured = new TreeMap<>();
    if (heldUpTo > instance) {
      return captured;
    }
    try {
      for (StateMachine machine : machines.values()) {
        calls.begin(machine.machineId());
        machine.stateDigest().ifPresent(digest -> captured.put(machine.machineId(), digest));
      }
      return captured;
    } catch (IOException | RuntimeException | Error failed) {
      captured.values().forEach(StateDigest::close);
      throw failed;
    } finally {
      calls.end();
    }
  }

  /**
   * Loads a checkpoint into the machines. If {@code trusted}, skips those that have already
   * executed its instance.
   *
   * @param timestamp the time of the group at that instance, as for {@link #execute}
   * @param trusted see {@link Applier#restore}
   * @return false if no machine may be called any more, and a machine has not loaded the checkpoint
   */
  boolean restore(long instance, long timestamp, CheckpointSource checkpoint, boolean trusted)
      throws IOException, ExecutionFailedException {
    return restore(instance, timestamp, checkpoint.versions(), checkpoint, trusted);
  }

  /** Like the other {@code restore}, for a caller that knows the versions at that instance. */
  boolean restore(
      long instance,
      long timestamp,
      MachineVersions reached,
      CheckpointSource checkpoint,
      boolean trusted)
      throws IOException, ExecutionFailedException {
    versions.requireSupported(reached);
    versions.set(reached);
    long time = Timestamp.millis(timestamp);
    era = Timestamp.era(timestamp);
    sessions.restore(requests.restore(checkpoint.requests()));
    feed.restore(instance, checkpoint, versions, trusted);
    List<StateMachine> behind = new ArrayList<>();
    for (StateMachine machine : machines.values()) {
      int id = machine.machineId();
      if (checkpoint.isUsed(id)) {
        used.add(id);
      }
      if (trusted && executedUpTo.getOrDefault(id, 0L) >= instance) {
        continue;
      }
      if (checkpoint.contains(id)) {
        behind.add(machine);
      } else {
        // A new machine. It is empty, or has executed only later instances.
        executedUpTo.merge(id, instance, Math::max);
      }
    }
    if (behind.isEmpty()) {
      findWakeUp(instance, time);
      return true;
    }
    checkpoint.begin();
    for (StateMachine machine : behind) {
      if (stopped.getAsBoolean()) {
        return false;
      }
      restore(machine, instance, checkpoint);
    }
    heldUpTo = Collections.max(executedUpTo.values());
    checkpoint.end();
    findWakeUp(instance, time);
    return true;
  }

  private void restore(StateMachine machine, long instance, CheckpointSource checkpoint)
      throws IOException {
    int id = machine.machineId();
    Checkpoint support =
        machine
            .checkpoint()
            .orElseThrow(() -> new IOException("machine " + id + " does not support checkpoints"));
    calls.begin(id);
    try {
      support.restore(instance, checkpoint.directoryOf(id));
    } finally {
      calls.end();
    }
    executedUpTo.put(id, instance);
  }

  /** Returns the calls of the machines, for other threads to watch. Thread: any. */
  MachineCalls calls() {
    return calls;
  }

  /** Thread: any. */
  MachineFeed feed() {
    return feed;
  }
}
