package io.github.skywalker.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The user's state machines of one group. This class records how far each of them has executed, and
 * loads checkpoints into them.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
public final class StateMachines {

  private static final class Slot {
    volatile StateMachine machine;
    final int id;

    /** The last instance that the machine had executed at the start, or has loaded. */
    long executedUpTo;

    /**
     * Whether the machine has executed a value. Others are not asked for a time, because a new
     * machine is installed at different instances on the nodes. Only the log and checkpoints set
     * this field: a machine that has loaded a checkpoint returns its instance from {@code
     * executedUpTo} without any execution. Rule T3.
     */
    boolean isUsed;

    Slot(StateMachine machine) {
      this.machine = machine;
      this.id = machine.machineId();
    }
  }

  private final MachineCalls calls;
  final BooleanSupplier stopped;

  /** In the order of the ids. */
  private final Slot[] slots;

  private final MachineSource source;
  private volatile List<StateMachine> inOrderOfOptions;
  private final boolean storeOwnState;
  private final boolean executeLogAgain;

  private final MachineFeed feed;

  private volatile long heldUpTo;

  /** Whether the last call of {@link Checkpoint#restore} has thrown. */
  private boolean hasFailedToLoad;

  /**
   * Asks each machine for the last instance that it has executed.
   *
   * @param stopped whether no machine may be called any more; checked before each call
   */
  StateMachines(
      int group, MachineSource source, FeedState feedState, Clock clock, BooleanSupplier stopped) {
    List<StateMachine> machines = source.machines();
    this.source = source;

    this.calls = new MachineCalls(group, clock);
    this.feed = new MachineFeed(feedState, machines, calls);
    this.stopped = stopped;
    this.slots = machines.stream().map(Slot::new).toArray(Slot[]::new);
    for (Slot slot : slots) {
      WakeUpCheck.report(slot.machine);
      // A machine that skipped values would not emit their events again. Rule O2.
      boolean replays = slot.id == feed.machineId();
      slot.executedUpTo = replays ? 0 : slot.machine.executedUpTo();
    }
    Arrays.sort(slots, Comparator.comparingInt(slot -> slot.id));
    this.heldUpTo = executed().max().orElseThrow();
    this.storeOwnState = machines.stream().anyMatch(StateMachine::storesOwnState);
    this.executeLogAgain =
        machines.stream()
            .anyMatch(each -> each.machineId() == feed.machineId() || !each.storesOwnState());
    this.inOrderOfOptions = machines;
  }

  private @Nullable Slot slotOf(int id) {
    for (Slot slot : slots) {
      if (slot.id == id) {
        return slot;
      }
    }
    return null;
  }

  private LongStream executed() {
    return Arrays.stream(slots).mapToLong(slot -> slot.executedUpTo);
  }

  List<Integer> ids() {
    return Arrays.stream(slots).map(slot -> slot.id).toList();
  }

  List<StateMachine> all() {
    return Arrays.stream(slots).map(slot -> slot.machine).toList();
  }

  /** Thread: any. */
  public List<StateMachine> inOrderOfOptions() {
    return inOrderOfOptions;
  }

  public StateMachine get(int id) {
    return requireNonNull(slotOf(id)).machine;
  }

  /** Returns the first source of a history; null if its machine will not execute an instance. */
  @Nullable HistorySource historySourceFor(long instance) {
    for (Slot slot : slots) {
      Optional<HistorySource> source = slot.machine.historySource();
      if (source.isPresent()) {
        return instance > slot.executedUpTo ? source.get() : null;
      }
    }
    return null;
  }

  /** Whether no machine may be called any more. */
  boolean areStopped() {
    return stopped.getAsBoolean();
  }

  /** Whether a machine had executed an instance at the start, or has loaded it. */
  boolean hasExecuted(int id, long instance) {
    Slot slot = slotOf(id);
    return slot != null && instance <= slot.executedUpTo;
  }

  /** Whether a machine has ever executed a command. */
  public boolean isUsed(int id) {
    Slot slot = slotOf(id);
    return slot != null && slot.isUsed;
  }

  void noteUsed(int id) {
    Slot slot = slotOf(id);
    if (slot != null && !slot.isUsed) {
      slot.isUsed = true;
      source.used(id);
    }
  }

  /** Returns the machine of a command, and notes it as used. */
  StateMachine forCommand(int id, long instance) throws ExecutionFailedException {
    Slot slot = slotOf(id);
    if (slot == null) {
      throw new ExecutionFailedException(
          "an entry at instance "
              + instance
              + " is for machine "
              + id
              + ", which the group does not have on this node. Add the machine to the options of"
              + " the group, and start the node again. To remove a machine for good, propose"
              + " nothing more to it, take a checkpoint of the group on each node, and then start"
              + " the nodes without it",
          null);
    }
    if (!slot.isUsed) {
      noteUsed(id);
    }
    return slot.machine;
  }

  /**
   * Lets a machine with a feed continue from its stored state, if {@link Applier#keepForNextStart}
   * has written the feed of the same instance. Must be called before the first value is added. Rule
   * O2.
   *
   * @param isTrusted whether the stored state may be used
   */
  public void resumeFeed(boolean isTrusted) throws IOException {
    // Other machines would need the messages of earlier values.
    long instance = feed.resume(isTrusted && slots.length == 1);
    if (instance > 0) {
      slots[0].executedUpTo = instance;
      heldUpTo = instance;
    }
  }

  /** See {@link Applier#keepForNextStart}. */
  void keepFeed() throws IOException {
    if (slots.length == 1) {
      feed.keep();
    }
  }

  public boolean hasCheckpoints() {
    return all().stream().allMatch(machine -> machine.checkpoint().isPresent());
  }

  /** Returns whether any machine stores its own state. Thread: any. */
  public boolean storeOwnState() {
    return storeOwnState;
  }

  /**
   * Returns whether a start executes the log after the last checkpoint in any machine. Thread: any.
   */
  public boolean executeLogAgain() {
    return executeLogAgain;
  }

  /** Returns the last instance that every machine has executed. */
  public long leastExecuted() {
    return executed().min().orElseThrow();
  }

  /**
   * Returns whether all machines have stored the state of an instance, also one that must load a
   * checkpoint for its feed.
   */
  public boolean hasStored(long instance) {
    return Arrays.stream(slots)
        .allMatch(slot ->
            (slot.id == feed.machineId() ? feed.storedUpTo : slot.executedUpTo) >= instance);
  }

  /** See {@link Applier#heldUpTo}. Thread: any. */
  public long heldUpTo() {
    return heldUpTo;
  }

  /** Captures the state of the machines that offer digests; see {@link Captures#digests}. */
  SortedMap<Integer, StateDigest> captureDigests(long instance, Predicate<StateMachine> which)
      throws IOException {
    SortedMap<Integer, StateDigest> captured = new TreeMap<>();
    if (heldUpTo > instance) {
      return captured;
    }
    try {
      for (StateMachine machine : all().stream().filter(which).toList()) {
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

  /** See {@link CommandPipeline#restore}. */
  boolean restore(
      long instance, MachineVersions versions, CheckpointSource checkpoint, boolean trusted)
      throws IOException {
    List<Slot> behind = new ArrayList<>();
    for (Slot slot : slots) {
      slot.isUsed |= checkpoint.isUsed(slot.id);
      if (trusted && slot.executedUpTo >= instance) {
        continue;
      }
      if (checkpoint.contains(slot.id)) {
        behind.add(slot);
      } else {
        // A new machine. It is empty, or has executed only later instances.
        slot.executedUpTo = Math.max(slot.executedUpTo, instance);
      }
    }
    if (behind.isEmpty()) {
      return true;
    }
    checkpoint.begin();
    for (Slot slot : behind) {
      if (stopped.getAsBoolean()) {
        return false;
      }
      restore(renew(slot.id, versions.get(slot.id)), instance, checkpoint);
      slot.executedUpTo = instance;
    }
    heldUpTo = executed().max().orElseThrow();
    checkpoint.end();
    return true;
  }

  /** Lets the source release a machine, which {@link #renew(int, int)} must then replace. */
  void release(int id) {
    Slot slot = requireNonNull(slotOf(id));
    put(slot, source.release(slot.machine));
  }

  /** Returns the machine that loads a checkpoint in place of the present one with an id. */
  @SuppressWarnings("ReferenceEquality") // A machine may compare its state in equals.
  StateMachine renew(int id, int version) {
    Slot slot = requireNonNull(slotOf(id));
    StateMachine next = source.forCheckpoint(slot.machine);
    if (next != slot.machine) {
      put(slot, next);
      if (version > 0) {
        next.onGroupVersion(version);
      }
    }
    source.used(id);
    return next;
  }

  private void put(Slot slot, StateMachine next) {
    slot.machine = next;
    inOrderOfOptions =
        inOrderOfOptions.stream().map(each -> each.machineId() == slot.id ? next : each).toList();
    feed.replace(next);
  }

  private void restore(StateMachine machine, long instance, CheckpointSource checkpoint)
      throws IOException {
    int id = machine.machineId();
    Checkpoint support = checkpointOf(machine);
    Path directory = checkpoint.directoryOf(id);
    calls.begin(id);
    try {
      hasFailedToLoad = true;
      support.restore(instance, directory);
      hasFailedToLoad = false;
    } finally {
      calls.end();
    }
  }

  static Checkpoint checkpointOf(StateMachine machine) throws IOException {
    String name = "machine " + machine.machineId();
    return machine
        .checkpoint()
        .orElseThrow(() -> new IOException(name + " does not support checkpoints"));
  }

  public boolean hasFailedToLoad() {
    return hasFailedToLoad;
  }

  /** Thread: any. */
  public MachineSource source() {
    return source;
  }

  /** Returns the calls of the machines, for other threads to watch. Thread: any. */
  public MachineCalls calls() {
    return calls;
  }

  /** Returns the connection between the machines and the feed. Thread: any. */
  public MachineFeed feed() {
    return feed;
  }

  /** Returns the highest versions that the code of some machines supports. */
  public static MachineVersions versionsOf(List<StateMachine> machines) {
    Map<Integer, Integer> versions = new TreeMap<>();
    machines.forEach(machine -> versions.put(machine.machineId(), machine.version()));
    return MachineVersions.of(versions);
  }
}
