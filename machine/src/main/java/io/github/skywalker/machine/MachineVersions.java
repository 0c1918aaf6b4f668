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
 * @param descriptions the types of the machines in these versions, as far as a group has stored
 *     them, by machine id. Rule U9.
 */
public record MachineVersions(
    SortedMap<Integer, Integer> byMachine, Map<Integer, TypeDescription> descriptions) {

  /** Version 0 for each machine. */
  public static final MachineVersions NONE =
      new MachineVersions(Collections.emptySortedMap(), Map.of());

  /** Copies the versions above 0. */
  public MachineVersions {
    SortedMap<Integer, Integer> copy = new TreeMap<>(byMachine);
    copy.values().removeIf(version -> version <= 0);
    byMachine =
        copy.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(copy);
    descriptions =
        descriptions.isEmpty()
            ? Collections.emptySortedMap()
            : Collections.unmodifiableSortedMap(new TreeMap<>(descriptions));
  }

  /** Returns the versions in a map of machine ids. */
  public static MachineVersions of(Map<Integer, Integer> byMachine) {
    MachineVersions versions =
        byMachine.isEmpty() ? NONE : new MachineVersions(new TreeMap<>(byMachine), Map.of());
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

  /** Returns whether each machine has version 0, and no description. */
  public boolean isEmpty() {
    return isNone() && descriptions.isEmpty();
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

  /** Returns the higher version for each machine, with the first description of that version. */
  public MachineVersions max(MachineVersions other) {
    if (covers(other) && descriptions.keySet().containsAll(other.descriptions.keySet())) {
      return this;
    }
    SortedMap<Integer, Integer> higher = new TreeMap<>(byMachine);
    other.byMachine.forEach((machine, version) -> higher.merge(machine, version, Math::max));
    Map<Integer, TypeDescription> described = new TreeMap<>(descriptions);
    described.keySet().removeIf(machine -> get(machine) < other.get(machine));
    other.descriptions.forEach((machine, description) -> {
      if (get(machine) <= other.get(machine)) {
        described.putIfAbsent(machine, description);
      }
    });
    return new MachineVersions(higher, described);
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

  /**
   * Encodes each machine id and its version, with four bytes each. Each description follows as the
   * negative id, its length and its bytes.
   */
  byte[] encode() {
    int pairs = byMachine.size() + descriptions.size();
    int described =
        descriptions.values().stream().mapToInt(each -> each.compressed().length()).sum();
    ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES * pairs + described);
    byMachine.forEach((machine, version) -> out.putInt(machine).putInt(version));
    descriptions.forEach((machine, each) ->
        out.putInt(-machine).putInt(each.compressed().length()).put(each.bytes()));
    return out.array();
  }

  /** Reads all complete versions and descriptions that remain in a buffer. */
  public static MachineVersions decode(ByteBuffer in) {
    SortedMap<Integer, Integer> versions = new TreeMap<>();
    Map<Integer, TypeDescription> described = new TreeMap<>();
    while (in.remaining() >= 2 * Integer.BYTES) {
      int machine = in.getInt();
      int number = in.getInt();
      if (machine >= 0) {
        versions.put(machine, number);
      } else if (number >= 0 && number <= in.remaining()) {
        byte[] compressed = new byte[number];
        in.get(compressed);
        described.put(-machine, TypeDescription.ofBytes(compressed));
      }
    }
    MachineVersions read = new MachineVersions(versions, described);
    return read.isEmpty() ? NONE : read;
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
