package io.github.skywalker.paxos.group.versions;

import com.google.common.collect.Maps;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * The versions and types that the nodes of a group have reported, at one moment.
 *
 * @param supported the versions on this node, and on the members and followers that have reported
 * @param absent the members that have not reported the group, or do not vote in it
 * @param types the fingerprints of the types on the nodes in {@code supported}
 * @param unchecked those of these nodes that have yet to read their state with their types
 */
record ReportedVersions(
    SortedMap<Integer, MachineVersions> supported,
    SortedSet<Integer> absent,
    SortedMap<Integer, Long> types,
    SortedSet<Integer> unchecked) {

  void add(int node, VersionReport report) {
    supported.put(node, report.supported());
    types.put(node, report.types());
    if (report.isUnchecked()) {
      unchecked.add(node);
    }
  }

  MachineVersions lowest() {
    return supported.values().stream().reduce(MachineVersions::min).orElseThrow();
  }

  MachineVersions highest() {
    return supported.values().stream().reduce(MachineVersions::max).orElseThrow();
  }

  boolean haveEqualTypes() {
    return Set.copyOf(types.values()).size() == 1;
  }

  /**
   * Returns the nodes whose types a new group takes: of those with the lowest versions, the largest
   * set with equal types. Empty after a tie, because either set may be the unfit one.
   */
  List<Integer> withFirstTypes() {
    MachineVersions lowest = lowest();
    List<List<Integer>> sets =
        Maps.filterValues(supported, lowest::covers).keySet().stream()
            .collect(Collectors.groupingBy(node -> Objects.requireNonNull(types.get(node))))
            .values()
            .stream()
            .sorted(Comparator.comparingInt(set -> -set.size()))
            .toList();
    boolean isTie = sets.size() > 1 && sets.get(0).size() == sets.get(1).size();
    return sets.isEmpty() || isTie || Objects.equals(types.get(sets.get(0).get(0)), 0L)
        ? List.of()
        : sets.get(0);
  }
}
