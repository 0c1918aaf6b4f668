package io.github.skywalker.paxos.runtime;

import com.google.common.collect.MapMaker;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.io.ByteStreams;
import com.google.common.io.CountingOutputStream;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.util.MemoryAlarm;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the machines of a node that share their state. A group may have a first state of its own,
 * so a different one proves nothing. But it is proof if the factory of the first group creates
 * another state than before, or if an object changes before its first command, because no command
 * has reached these machines. Nor may a new object have the state of another group. Rule H19.
 *
 * <p>Thread: any.
 */
final class SharedStates {
  private static final Logger log = LoggerFactory.getLogger(SharedStates.class);
  private static final int NO_GROUP = -1;

  /** A checkpoint may contain the time of its writing, whose text varies by this length. */
  private static final int TIME_TEXT_BYTES = 10;

  /** The longest pause of a new replica for a comparison with another one. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** The digest of a state; if it has none, the hash and the size of its stream. */
  private record Sample(@Nullable HashCode digest, @Nullable HashCode stream, long bytes) {
    boolean differsFrom(@Nullable Sample other) {
      return other != null
          && (digest == null) == (other.digest == null)
          && !(Objects.equals(digest, other.digest)
              && Math.abs(bytes - other.bytes) <= TIME_TEXT_BYTES);
    }
  }

  /** The machines of one factory in the program, in all groups. */
  private static final class Kind {
    final MachineSupplier first;
    volatile @Nullable Sample empty;

    /** The first group that has given one of the machines a state. Guarded by this object. */
    int user = NO_GROUP;

    Kind(MachineSupplier first) {
      this.first = first;
    }
  }

  /** The parts of a replica that call its machines. */
  record Runner(Lanes.Lane lane, Applier applier) {}

  /** The objects of one class and id that the program passes, in all groups. */
  private static final class Family {
    /** The state with which the first one began; null if it cannot be sampled. */
    final @Nullable Sample usual;

    /** The unused objects that began with another state. */
    final Map<StateMachine, Sample> unusual = new MapMaker().weakKeys().makeMap();

    /** The first open replica that has given its object a state, and the first state of that. */
    final AtomicReference<@Nullable User> user = new AtomicReference<>();

    /** Whether a comparison has shown that groups have first states of their own. */
    volatile boolean hasOwnStates;

    Family(@Nullable Sample usual) {
      this.usual = usual;
    }
  }

  private record User(Runner runner, StateMachine machine, Sample first) {}

  private final Map<Object, Kind> kinds = new ConcurrentHashMap<>();
  private final Map<Object, Family> families = new ConcurrentHashMap<>();

  private static Object familyOf(StateMachine machine) {
    return List.of(machine.getClass(), machine.machineId());
  }

  /**
   * Notes the first state of a new object. If that is unusual, it is compared with the state of
   * another group, before the lane of the object runs anything. Call it while that lane is idle.
   *
   * @param refuse stops the replica of the object
   */
  void opened(StateMachine machine, Runner runner, Runnable refuse) {
    Sample first = attempt(() -> sampleOf(machine));
    Family family = families.computeIfAbsent(familyOf(machine), _ -> new Family(first));
    if (first == null || family.usual == null || !first.differsFrom(family.usual)) {
      return;
    }
    family.unusual.put(machine, first);
    User user = family.user.get();
    if (user != null && !family.hasOwnStates) {
      runner.lane.runWith(
          user.runner.lane,
          PATIENCE,
          () -> {
            if (!user.runner.applier.isStopped() && !runner.applier.isStopped()) {
              Sample own = attempt(() -> sampleOf(machine));
              if (user.first.differsFrom(own)
                  && Objects.equals(own, attempt(() -> sampleOf(user.machine)))) {
                refuse.run();
              } else {
                family.hasOwnStates = true;
              }
            }
          });
    }
  }

  /** Returns whether an object has changed since it was {@link #opened}. Its first use follows. */
  boolean hasChanged(StateMachine machine, Runner runner) {
    Family family = families.get(familyOf(machine));
    if (family == null || family.usual == null) {
      return false;
    }
    Sample first = Objects.requireNonNullElse(family.unusual.remove(machine), family.usual);
    // A higher version of the group may change the format of the state.
    return !family.user.compareAndSet(null, new User(runner, machine, first))
        && machine.version() == 0
        && first.differsFrom(attempt(() -> sampleOf(machine)));
  }

  /** Forgets an object whose replica has ended. */
  @SuppressWarnings("ReferenceEquality") // A machine may compare its state in equals.
  void ended(StateMachine machine) {
    Family family = families.get(familyOf(machine));
    if (family != null) {
      family.user.updateAndGet(user -> user != null && user.machine == machine ? null : user);
    }
  }

  /**
   * Returns whether a new machine already has a state of another machine.
   *
   * @param machine has neither executed nor loaded anything; the caller may call it
   * @param isUse whether it does so next
   * @param replays whether it begins with the first instance of the log
   */
  boolean isShared(
      StateMachine machine, MachineSupplier supplier, int group, boolean isUse, boolean replays) {
    if (machine.machineScope() != MachineScope.REPLICA) {
      return false;
    }
    Kind created = new Kind(supplier);
    Object key = List.of(machine.getClass(), machine.machineId(), supplier.getClass());
    Kind kind = kinds.computeIfAbsent(key, none -> created);
    if (kind == created) {
      Sample first = attempt(() -> sampleOf(machine));
      // A faulty digest may differ for each object. That is no sharing, and the trial reports it.
      boolean varies =
          first != null
              && first.digest() != null
              && first.differsFrom(attempt(() -> sampleOfNew(supplier)));
      kind.empty = varies ? null : first;
    }
    synchronized (kind) {
      kind.user = isUse && kind.user == NO_GROUP ? group : kind.user;
      if (kind.user == NO_GROUP || (kind.user == group && !replays)) {
        return false;
      }
    }
    Sample empty = kind.empty;
    return empty != null
        && empty.differsFrom(attempt(() -> sampleOf(machine)))
        && empty.differsFrom(attempt(() -> sampleOfNew(kind.first)));
  }

  private static @Nullable Sample attempt(Callable<@Nullable Sample> sample) {
    try {
      return sample.call();
    } catch (Exception | Error failed) { // A machine may lack a state until its first command.
      MemoryAlarm.check(failed);
      log.debug("A new machine has no checkpoint or digest.", failed);
      return null;
    }
  }

  @SuppressWarnings("try") // The resource only closes the machine.
  private static @Nullable Sample sampleOfNew(MachineSupplier supplier) throws Exception {
    StateMachine machine = supplier.create();
    try (AutoCloseable closing = machine instanceof CloseableMachine open ? open::close : null) {
      return sampleOf(machine);
    }
  }

  private static @Nullable Sample sampleOf(StateMachine machine) throws IOException {
    try (StateDigest digest = machine.stateDigest().orElse(null)) {
      if (digest != null) {
        return new Sample(Hashing.sha256().hashBytes(digest.compute()), null, 0);
      }
    }
    if (!(machine.checkpoint().orElse(null) instanceof StreamCheckpoint stream)) {
      return null;
    }
    StreamCheckpoint.StreamWriter writer = stream.captureStream();
    var hashed = new HashingOutputStream(Hashing.sha256(), ByteStreams.nullOutputStream());
    CountingOutputStream counted = new CountingOutputStream(hashed);
    try {
      writer.writeTo(new DataOutputStream(counted));
    } finally {
      writer.close();
    }
    return new Sample(null, hashed.hash(), counted.getCount());
  }
}
