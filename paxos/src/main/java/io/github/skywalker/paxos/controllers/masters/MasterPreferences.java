package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.Catalog;
import java.util.Map;
import java.util.Set;

/**
 * The facts from the catalog that concern the masters of a node's managed groups. Rules N6, N7.
 *
 * @param groups those of the managed groups that have a preferred zone or a move, by id
 * @param managed a view of the ids of the managed groups of the node.
 * @param isCurrent whether the node's copy of the catalog keeps up with the others
 */
public record MasterPreferences(
    Map<Integer, OfGroup> groups, Set<Integer> managed, boolean isCurrent) {

  /** The preferences of a node without managed groups. */
  public static final MasterPreferences NONE = new MasterPreferences(Map.of(), Set.of(), true);

  /**
   * The facts about one group.
   *
   * @param preferred the nodes in its preferred zone; empty if it has none
   * @param leaving the member that a move replaces; 0 if there is none
   */
  public record OfGroup(Set<Integer> preferred, int leaving) {

    /** A group without a preferred zone and without a move. */
    static final OfGroup PLAIN = new OfGroup(Set.of(), 0);
  }

  boolean covers(int group) {
    return group != Catalog.GROUP && managed.contains(group);
  }

  OfGroup of(int group) {
    return groups.getOrDefault(group, OfGroup.PLAIN);
  }
}
