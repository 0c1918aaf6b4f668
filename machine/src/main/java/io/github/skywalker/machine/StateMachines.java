package io.github.skywalker.machine;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The user's state machines of one group. This class records how far each of them has executed, and
 * loads checkpoints into them.
 *
 * <p>Thread: apply loop, unless a method says otherwise.
 */
final class StateMachines {

  private final int group;
  private final MachineCalls calls;
  private final BooleanSupplier stopped;
  private final Map<Integer, StateMachine> machines = new TreeMap<>();

  /** The last instance that each machine has executed, by machine id. */
  private final Map<Integer, Long> executedUpTo = new TreeMap<>();

  private final List<StateMachine> inOrderOfOptions;
  private final boolean storeOwnState;
  private final MachineFeed feed;

  /**
   * The machines that have executed a value. Others are not asked for a time, because a new machine
   * is installed at different instances on the nodes. Only the log and checkpoints fill this set: a
   * machine that has loaded a checkpoint returns its instance from {@code executedUpTo} without any
   * execution. Rule T3.
   */
  private final Set<Integer> used = new TreeSet<>();

  private volatile long heldUpTo;

  /**
   * Asks each machine for the last instance that it has executed.
   *
   * @param stopped whether no machine may be called any more; checked before each call
   */
  StateMachines(
      int group,
      List<StateMachine> machines,
      FeedState feedState,
      Clock clock,
      BooleanSupplier stopped) {
    this.group = group;
    this.calls = new MachineCalls(group, clock);
    this.feed = new MachineFeed(feedState, machines, calls);
    this.stopped = stopped;
    for (StateMachine machine : machines) {
      WakeUpCheck.report(group, machine);
      this.machines.put(machine.machineId(), machine);
      boolean replays = machine.machineId() == feed.machineId(); // Rule O2.
      this.executedUpTo.put(machine.machineId(), replays ? 0 : machine.executedUpTo());
    }
    this.heldUpTo = Collections.max(executedUpTo.values());
    this.storeOwnState = machines.stream().anyMatch(StateMachine::storesOwnState);
    this.inOrderOfOptions = machines;
  }

  /** Returns the machines in the order of their ids. */
  Collection<StateMachine> all() {
    return machines.values();
  }

  /** Thread: any. */
  List<StateMachine> inOrderOfOptions() {
    return inOrderOfOptions;
  }

  /** Whether no machine may be called any more. */
  boolean areStopped() {
    return stopped.getAsBoolean();
  }

  /** Whether a machine had executed an instance at the start, or has loaded it. */
  boolean hasExecuted(int id, long instance) {
    return instance <= executedUpTo.getOrDefault(id, 0L);
  }

  /** Returns the ids of the machines that have ever executed a command. */
  Set<Integer> used() {
    return used;
  }

  boolean isUsed(int id) {
    return used.contains(id);
  }

  void noteUsed(int id) {
    used.add(id);
  }

  /** Returns the machine of a command, and notes it as used. */
  StateMachine forCommand(int id, long instance) throws ExecutionFailedException {
    used.add(id);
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
    return machine;
  }

  /** See {@link Applier#resumeFeed}. Other machines would need the messages of earlier values. */
  void resumeFeed(boolean isTrusted) throws IOException {
    long instance = feed.resume(isTrusted && machines.size() == 1);
    if (instance > 0) {
      executedUpTo.put(feed.machineId(), instance);
      heldUpTo = instance;
    }
  }

  /** See {@link Applier#keepForNextStart}. */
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

  /** Captures the state of the machines that offer digests; see {@link Captures#digests}. */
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

  /** See {@link CommandPipeline#restore}. */
  boolean restore(long instance, CheckpointSource checkpoint, boolean trusted) throws IOException {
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
