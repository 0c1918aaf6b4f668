package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.paxos.runtime.codec.Members;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The masters of the groups that are balanced among the groups with the same members.
 *
 * <p>Not thread-safe.
 */
final class StaticMasters implements Tally.Sums<StaticMasters.Entry> {

  /**
   * A group with a master.
   *
   * @param isKept whether it leaves only if this node is no candidate
   */
  record Entry(
      ReadOnlyGroup group, List<Integer> members, int master, boolean isOwn, boolean isKept) {

    /** Returns null if the group has no master. */
    static @Nullable Entry of(ReadOnlyGroup group, boolean isKept) {
      GroupView view = group.view();
      return view.master()
          .map(master ->
              new Entry(
                  group,
                  Members.idsOf(view.membership()),
                  master.member().nodeId(),
                  view.leads(),
                  isKept))
          .orElse(null);
    }
  }

  private static final class SameMembers {
    /** The number of groups that each master leads. */
    final Map<Integer, Integer> led = new HashMap<>();

    final NavigableMap<Integer, Entry> own = new TreeMap<>();
    int groups;
  }

  private final Map<List<Integer>, SameMembers> byMembers = new HashMap<>();

  @Override
  public void count(int id, Entry entry, int sign) {
    SameMembers set = byMembers.computeIfAbsent(entry.members, members -> new SameMembers());
    set.led.merge(entry.master, sign, Integer::sum);
    set.groups += sign;
    if (entry.isOwn) {
      var _ = sign > 0 ? set.own.put(id, entry) : set.own.remove(id);
    }
    if (set.groups == 0) {
      byMembers.remove(entry.members);
    }
  }

  /**
   * Plans the hand-overs of a node.
   *
   * @param canLead whether a node can take a group over now
   * @param after the hand-overs begin with the first group whose id is higher than this
   */
  SuccessorPlan plan(
      int self, Candidates candidates, BiPredicate<Integer, ReadOnlyGroup> canLead, int after) {
    Map<ReadOnlyGroup, Integer> successors = new LinkedHashMap<>();
    boolean isComplete = true;
    for (Map.Entry<List<Integer>, SameMembers> each : byMembers.entrySet()) {
      SameMembers set = each.getValue();
      Map<Integer, Integer> places = new TreeMap<>();
      SortedMap<Integer, Integer> led = new TreeMap<>();
      each.getKey().stream()
          .filter(candidates::isAvailable)
          .forEach(node -> led.put(node, set.led.getOrDefault(node, 0)));
      Set<Integer> preferred = Set.copyOf(candidates.of(each.getKey(), Set.of()));
      MasterShares.amongMembers(led, preferred).stream()
          .filter(step -> step.giver() == self)
          .forEach(step -> places.merge(step.taker(), 1, Integer::sum));
      boolean hasSkipped = false;
      for (Entry own : SuccessorPlan.inTurn(set.own, after)) {
        if (places.isEmpty()) {
          break;
        } else if (own.isKept && preferred.contains(self)) {
          continue;
        }
        ReadOnlyGroup group = own.group;
        for (int node : places.keySet()) {
          if (canLead.test(node, group)) {
            successors.put(group, node);
            places.computeIfPresent(node, (id, left) -> left == 1 ? null : left - 1);
            break;
          }
        }
        hasSkipped |= !successors.containsKey(group);
      }
      isComplete &= places.isEmpty() || !hasSkipped;
    }
    return new SuccessorPlan(successors, isComplete);
  }
}
