package io.github.skywalker.paxos.group.versions;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.TypeDescription;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@link MachineTypes} of a group's machines on this node. Rule U9. Thread: any.
 *
 * @param byMachine the types of the machines that have some, by their ids
 * @param fingerprint equal on the nodes whose machines have equal types and versions; 0 if no
 *     machine has types
 */
record GroupTypes(Map<Integer, MachineTypes> byMachine, long fingerprint) {
  private static final GroupTypes NONE = new GroupTypes(Map.of(), 0);

  static GroupTypes of(List<StateMachine> machines) {
    Map<Integer, MachineTypes> found = new HashMap<>();
    Hasher hash = Hashing.farmHashFingerprint64().newHasher();
    machines.stream()
        .sorted(Comparator.comparingInt(StateMachine::machineId))
        .forEach(machine ->
            machine
                .machineTypes()
                .ifPresent(types -> {
                  found.put(machine.machineId(), types);
                  hash.putInt(machine.machineId())
                      .putUnencodedChars(types.describe(machine.version()));
                }));
    return found.isEmpty() ? NONE : new GroupTypes(Map.copyOf(found), hash.hash().asLong() | 1);
  }

  /** Returns whether some versions lack the description of a machine that has types. */
  boolean areMissingIn(MachineVersions versions) {
    return !versions.descriptions().keySet().containsAll(byMachine.keySet());
  }

  /** Adds the descriptions that some versions lack. */
  MachineVersions describe(MachineVersions versions) {
    Map<Integer, TypeDescription> all = new HashMap<>(versions.descriptions());
    byMachine.forEach((id, types) ->
        all.computeIfAbsent(id, _ -> TypeDescription.of(types.describe(versions.get(id)))));
    return new MachineVersions(versions.byMachine(), all);
  }
}
