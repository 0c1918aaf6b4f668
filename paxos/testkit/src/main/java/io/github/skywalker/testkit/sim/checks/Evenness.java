package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Judges the placement in a layout, without the code that has made it. Rules G4, W6. */
public final class Evenness {

  private final Layout layout;

  /** The zone of each node that takes replicas. */
  private final Map<Integer, String> zones = new TreeMap<>();

  /** The number of replicas on each node, without the catalog. */
  private final Map<Integer, Integer> loads = new TreeMap<>();

  private Evenness(Layout layout) {
    this.layout = layout;
    layout.nodes().stream()
        .filter(node -> node.isUp() && node.state() == Layout.State.ACTIVE)
        .forEach(node -> zones.put(node.member().nodeId(), node.zone()));
    layout.groups().stream()
        .filter(group -> group.id() != Catalog.GROUP)
        .forEach(group -> members(group).forEach(node -> loads.merge(node, 1, Integer::sum)));
  }

  /**
   * Describes a group that moves, lacks something, or has a better place; null if there is none.
   */
  public static String flaw(Layout layout) {
    Evenness evenness = new Evenness(layout);
    return Stream.<Function<Layout.Group, String>>of(
            evenness::flawOfMembers, evenness::flawOfPlaces)
        .flatMap(check -> evenness.layout.groups().stream().map(check))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  public static List<Integer> members(Layout.Group group) {
    return group.replicas().stream().map(Layout.Replica::nodeId).toList();
  }

  /** Whether a number of witnesses is less than a majority, and leaves two full members. */
  public static boolean mayHave(int members, long witnesses) {
    return witnesses == 0 || (2 * witnesses <= members && members - witnesses >= 2);
  }

  private String flawOfMembers(Layout.Group group) {
    List<Integer> members = members(group);
    boolean isComplete =
        members.size() == group.wantedReplicas()
            && !group.lacksReplicas()
            && zones.keySet().containsAll(members);
    return isComplete && group.move().isEmpty() && group.master() != 0
        ? null
        : "a settled " + group + " on the nodes " + zones.keySet();
  }

  private String flawOfPlaces(Layout.Group group) {
    List<Integer> members = members(group);
    long witnesses = members.stream().filter(layout::isWitness).count();
    for (int from : members) {
      List<String> others =
          members.stream().filter(member -> member != from).map(zones::get).toList();
      int crowd = Collections.frequency(others, zones.get(from));
      for (int to : zones.keySet()) {
        int there = Collections.frequency(others, zones.get(to));
        boolean evensCounts =
            group.id() != Catalog.GROUP
                && loads.getOrDefault(from, 0) > loads.getOrDefault(to, 0) + 1;
        int moreWitnesses = Boolean.compare(layout.isWitness(to), layout.isWitness(from));
        boolean isBetter = moreWitnesses == 0 ? evensCounts : moreWitnesses < 0;
        if (!members.contains(to)
            && mayHave(members.size(), witnesses + moreWitnesses)
            && (there < crowd || (there == crowd && isBetter))) {
          return "a move of "
              + group
              + " from "
              + from
              + " to "
              + to
              + "; the zones are "
              + zones
              + ", and the counts "
              + loads;
        }
      }
    }
    return null;
  }
}
