package io.github.skywalker.machine;

import io.github.skywalker.api.StateMachine;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Asks machines for their versions. This is not part of {@link MachineVersions}, because the core
 * of the protocol uses that record, and must not depend on code of the application.
 */
public final class SupportedVersions {
  private SupportedVersions() {}

  /** Returns the {@link StateMachine#version} of each machine. */
  public static MachineVersions of(Collection<StateMachine> machines) {
    Map<Integer, Integer> versions = new TreeMap<>();
    machines.forEach(machine -> versions.put(machine.machineId(), machine.version()));
    return MachineVersions.of(versions);
  }
}
