package io.github.skywalker.paxos.runtime;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteStreams;
import com.google.common.io.CountingOutputStream;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.util.MemoryAlarm;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the factories of a node whose machines share their state. A group may have a first state of
 * its own, so a different one proves nothing. But it is proof if the factory of the first group
 * creates another state than before, because no command has reached that machine. Rule H19.
 *
 * <p>Thread: any.
 */
final class SharedStates {
  private static final Logger log = LoggerFactory.getLogger(SharedStates.class);
  private static final int NO_GROUP = -1;

  /** A checkpoint may contain the time of its writing, whose text varies by this length. */
  private static final int TIME_TEXT_BYTES = 10;

  /** The digest of a state; if it has none, the size of its stream. */
  private record Sample(@Nullable HashCode digest, long bytes) {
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

  private final Map<Object, Kind> kinds = new ConcurrentHashMap<>();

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
        return new Sample(Hashing.sha256().hashBytes(digest.compute()), 0);
      }
    }
    if (!(machine.checkpoint().orElse(null) instanceof StreamCheckpoint stream)) {
      return null;
    }
    StreamCheckpoint.StreamWriter writer = stream.captureStream();
    CountingOutputStream counted = new CountingOutputStream(ByteStreams.nullOutputStream());
    try {
      writer.writeTo(new DataOutputStream(counted));
    } finally {
      writer.close();
    }
    return new Sample(null, counted.getCount());
  }
}
