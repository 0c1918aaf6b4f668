package io.github.skywalker.paxos.masters;

import com.google.common.collect.Iterators;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.peers.MasterReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * The balanced managed groups that one node leads at one moment, and the nodes that could take them
 * over. Rules N6, N7.
 *
 * <p>Not thread-safe.
 */
final class ManagedMasters {

  private final int self;
  private final BiPredicate<Integer, ReadOnlyGroup> canLead;

  /** The possible successors in each group in which this node is no candidate. */
  private final Map<ReadOnlyGroup, List<Integer>> misplaced = new LinkedHashMap<>();

  /** The possible successors in each of the other groups. */
  private final Map<ReadOnlyGroup, List<Integer>> placed = new LinkedHashMap<>();

  /** The other candidates of the placed groups, whether they can lead now or not. */
  private final Set<Integer> peers = new TreeSet<>();

  private final Set<Integer> takers = new TreeSet<>();

  /**
   * Creates the object without groups.
   *
   * @param canLead whether a node can take a group over now
   */
  ManagedMasters(int self, BiPredicate<Integer, ReadOnlyGroup> canLead) {
    this.self = self;
    this.canLead = canLead;
  }

  /** Adds a group that this node leads, with its {@link Candidates}. */
  void add(ReadOnlyGroup group, List<Integer> candidates) {
    List<Integer> others = candidates.stream().filter(node -> node != self).toList();
    List<Integer> able = others.stream().filter(node -> canLead.test(node, group)).toList();
    if (candidates.contains(self)) {
      placed.put(group, able);
      peers.addAll(others);
      takers.addAll(able);
    } else {
      misplaced.put(group, able);
    }
  }

  MasterReport report() {
    return new MasterReport(placed.size(), takers);
  }

  /**
   * Plans the hand-overs of this node: first those of the misplaced groups, then those for even
   * numbers.
   *
   * @param reports the reports of the available nodes, by node id
   * @param areSteady whether no report has changed for a lease. A step of a chain improves nothing
   *     by itself, so it must not rely on an old report.
   */
  SuccessorPlan plan(SortedMap<Integer, MasterReport> reports, boolean areSteady) {
    Map<ReadOnlyGroup, Integer> successors = toCandidates(reports);
    boolean isComplete = successors.size() == misplaced.size() && takers.equals(peers);
    if (!successors.isEmpty() || takers.isEmpty()) {
      return new SuccessorPlan(successors, isComplete);
    }
    ClusterShares shares = new ClusterShares(reports);
    List<ClusterShares.Step> steps = shares.direct();
    if (steps.isEmpty()) {
      steps = shares.lastOfChain().filter(step -> step.giver() == self).stream().toList();
      if (!steps.isEmpty() && !areSteady) {
        return new SuccessorPlan(Map.of(), false);
      }
    }
    // A group that one step has passed is of no use to a later step for the same taker.
    Map<Integer, Iterator<Map.Entry<ReadOnlyGroup, List<Integer>>>> rests = new HashMap<>();
    for (ClusterShares.Step step : steps) {
      if (step.giver() == self) {
        Iterators.tryFind(
                rests.computeIfAbsent(step.taker(), taker -> placed.entrySet().iterator()),
                each ->
                    each.getValue().contains(step.taker())
                        && !successors.containsKey(each.getKey()))
            .toJavaUtil()
            .ifPresent(found -> successors.put(found.getKey(), step.taker()));
      }
    }
    return new SuccessorPlan(successors, isComplete);
  }

  /** Gives each misplaced group to the possible successor that leads the fewest groups. */
  private Map<ReadOnlyGroup, Integer> toCandidates(Map<Integer, MasterReport> reports) {
    Map<Integer, Integer> led = new HashMap<>();
    reports.forEach((node, report) -> led.put(node, report.led()));
    Map<ReadOnlyGroup, Integer> successors = new LinkedHashMap<>();
    misplaced.forEach(
        (group, able) ->
            able.stream()
                .min(Comparator.comparingInt(node -> led.getOrDefault(node, 0)))
                .ifPresent(
                    node -> {
                      successors.put(group, node);
                      led.merge(node, 1, Integer::sum);
                    }));
    return successors;
  }
}
