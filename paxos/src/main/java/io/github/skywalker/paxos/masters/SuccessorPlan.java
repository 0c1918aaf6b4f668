package io.github.skywalker.paxos.masters;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.core.Replica;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The groups that one node should hand over, with their successors.
 *
 * @param successors the id of the successor for each group, in the order of the hand-overs
 * @param isComplete whether there are successors for as many groups as the node should hand over;
 *     members that lag or do not vote are not successors
 */
record SuccessorPlan(Map<Group, Integer> successors, boolean isComplete) {

  /**
   * The groups with the same members: the placement of their masters, and the groups that the node
   * leads.
   */
  private record SameMembers(List<Integer> members, MasterPlacement placement, List<Group> own) {

    SameMembers(List<Integer> members) {
      this(members, new MasterPlacement(members), new ArrayList<>());
    }
  }

  /**
   * Plans the hand-overs of a node.
   *
   * @param groups the groups that are taken into account
   * @param priorities returns the priorities of the available nodes for the members of a group; see
   *     {@link MasterPlacement#moves}
   * @param catchingUp nodes that are no successors yet: a few missing values may take long on a
   *     slow link
   * @param after the hand-overs begin with the first group whose id is higher than this
   */
  static SuccessorPlan of(
      Iterable<Group> groups,
      int self,
      Function<List<Integer>, Map<Integer, Integer>> priorities,
      Set<Integer> catchingUp,
      int after) {
    Map<List<Integer>, SameMembers> byMembers = new HashMap<>();
    for (Group group : groups) {
      GroupView view = group.view();
      if (view.master().isPresent()) {
        List<Integer> members = view.membership().members().stream().map(Member::nodeId).toList();
        SameMembers set = byMembers.computeIfAbsent(members, SameMembers::new);
        set.placement.add(view.master().get().member().nodeId());
        if (view.leads()) {
          set.own.add(group);
        }
      }
    }
    Map<Group, Integer> successors = new LinkedHashMap<>();
    boolean isComplete = true;
    for (SameMembers set : byMembers.values()) {
      Map<Integer, Integer> places = new TreeMap<>();
      set.placement
          .moves(self, priorities.apply(set.members))
          .forEach(node -> places.merge(node, 1, Integer::sum));
      set.own.sort(
          Comparator.comparing((Group group) -> group.id() <= after).thenComparing(Group::id));
      for (Group group : set.own) {
        if (places.isEmpty()) {
          break;
        }
        for (int node : places.keySet()) {
          if (canLead(node, group.view()) && !catchingUp.contains(node)) {
            successors.put(group, node);
            places.computeIfPresent(node, (id, left) -> left == 1 ? null : left - 1);
            break;
          }
        }
      }
      isComplete &= places.isEmpty();
    }
    return new SuccessorPlan(successors, isComplete);
  }

  private static boolean canLead(int node, GroupView group) {
    Long knows = group.peers().get(node);
    return knows != null
        && group.chosenUpTo() - knows <= Replica.NEAR_INSTANCES
        && !group.notVoting().contains(node);
  }
}
