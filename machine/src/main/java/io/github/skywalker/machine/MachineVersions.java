package io.github.skywalker.machine;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A version for each machine of a group: those that the group has reached, or those that a node
 * supports. Immutable. Rule U1.
 *
 * @param byMachine the versions above 0, by machine id
 */
public record MachineVersions(SortedMap<Integer, Integer> byMachine) {

  /** Version 0 for each machine. */
  public static final MachineVersions NONE = new MachineVersions(Collections.emptySortedMap());

  /** Copies the versions above 0. */
  public MachineVersions {
    SortedMap<Integer, Integer> copy = new TreeMap<>(byMachine);
    copy.values().removeIf(version -> version <= 0);
    byMachine = Collections.unmodifiableSortedMap(copy);
  }

  /** Returns the versions in a map of machine ids. */
  public static MachineVersions of(Map<Integer, Integer> byMachine) {
    MachineVersions versions =
        byMachine.isEmpty() ? NONE : new MachineVersions(new TreeMap<>(byMachine));
    return versions.isNone() ? NONE : versions;
  }

  /** Returns the version of a machine; 0 if it has none. */
  public int get(int machine) {
    return byMachine.getOrDefault(machine, 0);
  }

  /** Returns whether each machine has version 0. */
  public boolean isNone() {
    return byMachine.isEmpty();
  }

  /** Returns whether no machine has a higher version in {@code other}. */
  public boolean covers(MachineVersions other) {
    if (other.byMachine.isEmpty()) {
      return true; // Saves two iterators for each value.
    }
    for (Map.Entry<Integer, Integer> each : other.byMachine.entrySet()) {
      if (get(each.getKey()) < each.getValue()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the higher version for each machine. */
  public MachineVersions max(MachineVersions other) {
    if (covers(other)) {
      return this;
    }
    Map<Integer, Integer> higher = new TreeMap<>(byMachine);
    other.byMachine.forEach((machine, version) -> higher.merge(machine, version, Math::max));
    return of(higher);
  }

  /** Returns the lower version for each machine. */
  public MachineVersions min(MachineVersions other) {
    if (other.covers(this)) {
      return this;
    }
    Map<Integer, Integer> lower = new TreeMap<>(byMachine);
    lower.replaceAll((machine, version) -> Math.min(version, other.get(machine)));
    return of(lower);
  }

  /** Encodes each machine id and its version, with four bytes each. */
  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES * byMachine.size());
    byMachine.forEach((machine, version) -> out.putInt(machine).putInt(version));
    return out.array();
  }

  /** Reads all complete pairs that remain in a buffer. */
  static MachineVersions decode(ByteBuffer in) {
    Map<Integer, Integer> versions = new TreeMap<>();
    while (in.remaining() >= 2 * Integer.BYTES) {
      versions.put(in.getInt(), in.getInt());
    }
    return of(versions);
  }

  /** Returns, for example, "version 2 of machine 1001". */
  @Override
  public String toString() {
    return isNone()
        ? "version 0"
        : byMachine.entrySet().stream()
            .map(each -> "version " + each.getValue() + " of machine " + each.getKey())
            .collect(Collectors.joining(" and "));
  }
}
