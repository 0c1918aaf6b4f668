package io.github.skywalker.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The versions of one state machine in one group, as one node knows them.
 *
 * @param machineId the id of the machine
 * @param groupVersion the {@link Execution#version} of the next instance
 * @param nodeVersions the {@link StateMachine#version} on this node, and on each member and
 *     follower that it hears, by node id
 * @param obstacle why the group's version does not rise to the highest of these; empty if it has
 *     reached that version, or is about to
 * @param conversion how far this replica has converted its rows to the group's version; empty if no
 *     conversion runs
 */
public record MachineVersion(
    int machineId,
    int groupVersion,
    SortedMap<Integer, Integer> nodeVersions,
    String obstacle,
    String conversion) {

  /** Copies the map. */
  public MachineVersion {
    nodeVersions = Collections.unmodifiableSortedMap(new TreeMap<>(nodeVersions));
  }
}
