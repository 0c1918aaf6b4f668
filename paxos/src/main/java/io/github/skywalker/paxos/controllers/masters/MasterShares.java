package io.github.skywalker.paxos.controllers.masters;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes the hand-overs that make the numbers of masters even across some nodes. All of them have
 * the same numbers. So they compute the same steps, and each node carries out its own. Rules N5,
 * N7.
 */
final class MasterShares {

  /** Bounds the time for one plan. The next plan continues the work. */
  private static final int MAX_STEPS = 1_024;

  /** The hand-over of one group, by node ids. */
  record Step(int giver, int taker) {}

  /** The ids of the nodes, in ascending order. The other arrays use its positions. */
  private final int[] nodes;

  private final int[] led;
  private final int[][] takers;

  MasterShares(SortedMap<Integer, MasterReport> reports) {
    this.nodes = reports.keySet().stream().mapToInt(Integer::intValue).toArray();
    this.led = reports.values().stream().mapToInt(MasterReport::led).toArray();
    this.takers = reports.values().stream().map(this::positionsOfTakers).toArray(int[][]::new);
  }

  /**
   * Returns the steps for groups with the same members. The members that are no candidates give all
   * their groups away, and the candidates share them evenly.
   *
   * @param led the number of groups that each available member leads
   */
  static List<Step> amongMembers(SortedMap<Integer, Integer> led, Set<Integer> candidates) {
    SortedMap<Integer, Integer> shares = new TreeMap<>(Maps.filterKeys(led, candidates::contains));
    List<Step> steps = new ArrayList<>();
    for (int giver : Sets.difference(led.keySet(), candidates)) {
      for (int left = led.getOrDefault(giver, 0); left > 0; left--) {
        int taker = Collections.min(shares.entrySet(), Map.Entry.comparingByValue()).getKey();
        shares.merge(taker, 1, Integer::sum);
        steps.add(new Step(giver, taker));
      }
    }
    steps.addAll(
        new MasterShares(
                Maps.transformValues(shares, groups -> new MasterReport(groups, candidates)))
            .direct());
    return steps;
  }

  private int[] positionsOfTakers(MasterReport report) {
    return report.takers().stream()
        .mapToInt(node -> Arrays.binarySearch(nodes, node))
        .filter(position -> position >= 0)
        .sorted()
        .toArray();
  }

  /**
   * Returns steps that each reduce a difference of at least two, the largest first. No node both
   * gives and takes, so the steps are useful in any order.
   */
  List<Step> direct() {
    int[] now = led.clone();
    List<Step> steps = new ArrayList<>();
    while (steps.size() < MAX_STEPS) {
      int least = Arrays.stream(now).min().orElse(0);
      int largest = 1;
      int giver = -1;
      int taker = -1;
      for (int from = 0; from < nodes.length; from++) {
        if (now[from] > led[from] || now[from] - least <= largest) {
          continue;
        }
        for (int to : takers[from]) {
          if (now[to] >= led[to] && now[from] - now[to] > largest) {
            largest = now[from] - now[to];
            giver = from;
            taker = to;
          }
        }
      }
      if (giver < 0) {
        break;
      }
      now[giver]--;
      now[taker]++;
      steps.add(new Step(nodes[giver], nodes[taker]));
    }
    return steps;
  }

  /**
   * Returns the last step of the shortest chain of hand-overs from a node to one that leads at
   * least two groups fewer. The chain is shorter afterwards, so it ends with a {@link #direct}
   * step.
   */
  Optional<Step> lastOfChain() {
    int[] levels = Arrays.stream(led).distinct().sorted().toArray();
    for (int i = levels.length - 1; i >= 0 && levels[i] - levels[0] >= 2; i--) {
      Optional<Step> step = lastOfChainFrom(levels[i]);
      if (step.isPresent()) {
        return step;
      }
    }
    return Optional.empty();
  }

  /** Searches breadth first, from the nodes that lead at least a number of groups. */
  private Optional<Step> lastOfChainFrom(int level) {
    boolean[] isSeen = new boolean[nodes.length];
    Deque<Integer> open = new ArrayDeque<>();
    for (int at = 0; at < nodes.length; at++) {
      if (led[at] >= level) {
        isSeen[at] = true;
        open.add(at);
      }
    }
    while (!open.isEmpty()) {
      int from = open.remove();
      for (int to : takers[from]) {
        if (led[to] <= level - 2) {
          return Optional.of(new Step(nodes[from], nodes[to]));
        }
        if (!isSeen[to]) {
          isSeen[to] = true;
          open.add(to);
        }
      }
    }
    return Optional.empty();
  }
}
