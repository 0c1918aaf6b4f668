package io.github.skywalker.paxos.controllers.masters;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the members that should lead a group: those with the highest priority, of them those in
 * its preferred zone, and of them those that are not distant. Rules N5, N6.
 *
 * <p>An object serves one plan. Not thread-safe.
 */
final class Candidates {

  private record Choice(List<Integer> members, Set<Integer> preferred) {}

  /** The priorities of the available nodes, by node id. */
  private final Map<Integer, Integer> priorities;

  private final Distances distances;
  private final Map<Choice, List<Integer>> known = new HashMap<>();

  Candidates(Map<Integer, Integer> priorities, Distances distances) {
    this.priorities = priorities;
    this.distances = distances;
  }

  /** Whether a node may hand groups over or take them. */
  boolean isAvailable(int node) {
    return priorities.containsKey(node);
  }

  /**
   * Returns the candidates among the members of a group; empty if no member is available.
   *
   * @param preferred the nodes in the preferred zone of the group
   */
  List<Integer> of(List<Integer> members, Set<Integer> preferred) {
    return known.computeIfAbsent(new Choice(members, preferred), this::choose);
  }

  private List<Integer> choose(Choice choice) {
    List<Integer> available = choice.members.stream().filter(this::isAvailable).toList();
    int highest = available.stream().mapToInt(this::priority).max().orElse(0);
    List<Integer> first = available.stream().filter(node -> priority(node) == highest).toList();
    List<Integer> inZone = first.stream().filter(choice.preferred::contains).toList();
    return distances.near(inZone.isEmpty() ? first : inZone, choice.members);
  }

  private int priority(int node) {
    return priorities.getOrDefault(node, 0);
  }
}
