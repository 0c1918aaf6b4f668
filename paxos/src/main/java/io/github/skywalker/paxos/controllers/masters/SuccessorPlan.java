package io.github.skywalker.paxos.controllers.masters;

import com.google.common.collect.Iterables;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The groups that one node should hand over, with their successors.
 *
 * @param successors the id of the successor for each group, in the order of the hand-overs
 * @param isComplete whether there are successors for as many groups as the node should hand over;
 *     members that lag or do not vote are not successors
 */
record SuccessorPlan(Map<ReadOnlyGroup, Integer> successors, boolean isComplete) {

  /** Orders groups by their ids, beginning above an id, so that a refusal blocks no other group. */
  static <T> Iterable<T> inTurn(NavigableMap<Integer, T> byId, int after) {
    return Iterables.concat(
        byId.tailMap(after, false).values(), byId.headMap(after, true).values());
  }

  /** Returns the hand-overs of this plan, followed by those of a plan for other groups. */
  SuccessorPlan and(SuccessorPlan other) {
    Map<ReadOnlyGroup, Integer> both = new LinkedHashMap<>(successors);
    both.putAll(other.successors);
    return new SuccessorPlan(both, isComplete && other.isComplete);
  }

  /**
   * Plans for a node that gives its groups away. Each group goes to the member with the lowest
   * handicap, then the highest priority, then to a candidate, and then to the member with the
   * fewest groups, of those that can lead it.
   *
   * @param priorities the priorities of the other nodes that are available, by node id
   * @param limit returns the handicap that the successor in a group must stay below
   */
  static SuccessorPlan leaving(
      Collection<ReadOnlyGroup> groups,
      Map<Integer, Integer> priorities,
      Function<ReadOnlyGroup, List<Integer>> candidates,
      Links links,
      BiPredicate<Integer, ReadOnlyGroup> canLead,
      ToLongFunction<GroupView> limit) {
    Map<Integer, Integer> led = new HashMap<>();
    for (ReadOnlyGroup group : groups) {
      group
          .view()
          .master()
          .ifPresent(master -> led.merge(master.member().nodeId(), 1, Integer::sum));
    }
    Map<ReadOnlyGroup, Integer> successors = new LinkedHashMap<>();
    boolean isComplete = true;
    for (ReadOnlyGroup group : groups) {
      GroupView view = group.view();
      if (!view.leads()) {
        continue;
      }
      ToLongFunction<Integer> handicap =
          node -> links.handicap(node, links.slow().contains(node), view);
      long own = limit.applyAsLong(view);
      List<Integer> better =
          priorities.keySet().stream()
              .filter(node -> view.membership().contains(node) && handicap.applyAsLong(node) < own)
              .toList();
      List<Integer> first = candidates.apply(group);
      Optional<Integer> best =
          better.stream()
              .filter(node -> canLead.test(node, group))
              .min(
                  Comparator.comparingLong(handicap)
                      .thenComparingLong(node -> -(long) priorities.getOrDefault(node, 0))
                      .thenComparing(node -> !first.contains(node))
                      .thenComparingInt(node -> led.getOrDefault(node, 0)));
      best.ifPresent(node -> {
        successors.put(group, node);
        led.merge(node, 1, Integer::sum);
      });
      isComplete &= best.isPresent() || better.isEmpty();
    }
    return new SuccessorPlan(successors, isComplete);
  }
}
