package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.machine.MachineVersions;

/**
 * The versions of a group's machines on one node. Heartbeats report them to the peers. Rule U3.
 *
 * @param supported the versions of the node's machines
 * @param reached the versions of the group, as far as the node has executed its log
 * @param types a hash of the types of the node's machines; 0 if they have none. Rule U9.
 * @param isUnchecked whether the machines have yet to read their state with these types. Rule U10.
 */
public record VersionReport(
    MachineVersions supported, MachineVersions reached, long types, boolean isUnchecked) {

  /** The report for machines without versions. */
  public static final VersionReport NONE =
      new VersionReport(MachineVersions.NONE, MachineVersions.NONE, 0, false);

  /** Returns whether no machine has a version. */
  public boolean isNone() {
    return supported.isNone() && reached.isNone();
  }
}
