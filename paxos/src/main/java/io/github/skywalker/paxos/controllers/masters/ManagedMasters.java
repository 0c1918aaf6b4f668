package io.github.skywalker.paxos.controllers.masters;

import com.google.common.collect.Iterators;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import io.github.skywalker.paxos.runtime.changes.Tally;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The balanced managed groups that one node leads, and the nodes that could take them over. Rules
 * N6, N7.
 *
 * <p>Not thread-safe.
 */
final class ManagedMasters implements Tally.Sums<ManagedMasters.Entry> {

  /**
   * A group that this node leads.
   *
   * @param isPlaced whether this node is one of its {@link Candidates}
   * @param others the other candidates, whether they can lead now or not
   * @param able those that can
   */
  record Entry(ReadOnlyGroup group, boolean isPlaced, List<Integer> others, List<Integer> able) {}

  private final int self;
  private final NavigableMap<Integer, Entry> misplaced = new TreeMap<>();
  private final NavigableMap<Integer, Entry> placed = new TreeMap<>();

  /** The other candidates of the placed groups. */
  private final Multiset<Integer> peers = TreeMultiset.create();

  private final Multiset<Integer> takers = TreeMultiset.create();

  ManagedMasters(int self) {
    this.self = self;
  }

  @Override
  public void count(int id, Entry entry, int sign) {
    Map<Integer, Entry> groups = entry.isPlaced ? placed : misplaced;
    var _ = sign > 0 ? groups.put(id, entry) : groups.remove(id);
    if (entry.isPlaced) {
      entry.others.forEach(node -> peers.setCount(node, peers.count(node) + sign));
      entry.able.forEach(node -> takers.setCount(node, takers.count(node) + sign));
    }
  }

  MasterReport report() {
    return new MasterReport(placed.size(), new TreeSet<>(takers.elementSet()));
  }

  /**
   * Plans the hand-overs of this node: first those of the misplaced groups, then those for even
   * numbers.
   *
   * @param reports the reports of the available nodes, by node id
   * @param areSteady whether no report has changed for a lease. A step of a chain improves nothing
   *     by itself, so it must not rely on an old report.
   * @param after the hand-overs begin with the first group whose id is higher than this
   */
  SuccessorPlan plan(SortedMap<Integer, MasterReport> reports, boolean areSteady, int after) {
    Map<ReadOnlyGroup, Integer> successors = toCandidates(reports, after);
    boolean isComplete =
        successors.size() == misplaced.size() && takers.elementSet().equals(peers.elementSet());
    if (!successors.isEmpty() || takers.isEmpty()) {
      return new SuccessorPlan(successors, isComplete);
    }
    MasterShares shares = new MasterShares(reports);
    List<MasterShares.Step> steps = shares.direct();
    if (steps.isEmpty()) {
      steps = shares.lastOfChain().filter(step -> step.giver() == self).stream().toList();
      if (!steps.isEmpty() && !areSteady) {
        return new SuccessorPlan(Map.of(), false);
      }
    }
    // A group that one step has passed is of no use to a later step for the same taker.
    Map<Integer, Iterator<Entry>> rests = new HashMap<>();
    for (MasterShares.Step step : steps) {
      if (step.giver() == self) {
        Iterators.tryFind(
                rests.computeIfAbsent(
                    step.taker(), taker -> SuccessorPlan.inTurn(placed, after).iterator()),
                each -> each.able.contains(step.taker()) && !successors.containsKey(each.group))
            .toJavaUtil()
            .ifPresent(found -> successors.put(found.group, step.taker()));
      }
    }
    return new SuccessorPlan(successors, isComplete);
  }

  /** Gives each misplaced group to the possible successor that leads the fewest groups. */
  private Map<ReadOnlyGroup, Integer> toCandidates(Map<Integer, MasterReport> reports, int after) {
    Map<Integer, Integer> led = new HashMap<>();
    reports.forEach((node, report) -> led.put(node, report.led()));
    Map<ReadOnlyGroup, Integer> successors = new LinkedHashMap<>();
    SuccessorPlan.inTurn(misplaced, after)
        .forEach(each ->
            each.able.stream()
                .min(Comparator.comparingInt(node -> led.getOrDefault(node, 0)))
                .ifPresent(node -> {
                  successors.put(each.group, node);
                  led.merge(node, 1, Integer::sum);
                }));
    return successors;
  }
}
