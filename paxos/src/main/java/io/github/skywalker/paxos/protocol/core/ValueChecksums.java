package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Value;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The checksums of executed values that are not among the chosen values in memory. They allow a
 * comparison with the values of other nodes: Rules V1, V6. There are three kinds:
 *
 * <ul>
 *   <li>the last chosen value, if it is too large for the memory, or a checkpoint covers it
 *   <li>the values above {@code chosenUpTo} that a machine had applied before the start
 *   <li>the value for which a peer was asked last; see {@link LogComparison}
 * </ul>
 */
final class ValueChecksums {

  /** Null instead of empty, which saves memory in thousands of groups. */
  private @Nullable TreeMap<Long, Integer> byInstance;

  private long pinnedInstance;
  private int pinnedChecksum;

  void put(long instance, int checksum) {
    if (byInstance == null) {
      byInstance = new TreeMap<>();
    }
    byInstance.put(instance, checksum);
  }

  /** Keeps one checksum that {@link #removeUpTo} does not remove. */
  void pin(long instance, int checksum) {
    pinnedInstance = instance;
    pinnedChecksum = checksum;
  }

  OptionalInt get(long instance) {
    if (instance == pinnedInstance && instance != 0) {
      return OptionalInt.of(pinnedChecksum);
    }
    Integer checksum = byInstance == null ? null : byInstance.get(instance);
    return checksum == null ? OptionalInt.empty() : OptionalInt.of(checksum);
  }

  /** Whether an instance has a checksum, and it is not that of a value. */
  boolean differs(long instance, Value value) {
    OptionalInt own = get(instance);
    return own.isPresent() && own.getAsInt() != value.checksum();
  }

  /** The highest instance with a checksum; 0 if there is none. */
  long last() {
    return byInstance == null ? 0 : byInstance.lastKey();
  }

  void removeUpTo(long instance) {
    if (byInstance != null) {
      byInstance.headMap(instance, true).clear();
      byInstance = byInstance.isEmpty() ? null : byInstance;
    }
  }

  void clear() {
    byInstance = null;
    pinnedInstance = 0;
  }
}
