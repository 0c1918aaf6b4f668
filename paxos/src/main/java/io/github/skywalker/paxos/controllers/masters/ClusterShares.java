package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.paxos.peers.MasterReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Computes the hand-overs that make the numbers of masters even across the nodes of a managed
 * cluster. All nodes have the same reports. So they compute the same steps, and each node carries
 * out its own. Rule N7.
 */
final class ClusterShares {

  /** Bounds the time for one plan. The next plan continues the work. */
  private static final int MAX_STEPS = 1_024;

  /** The hand-over of one group, by node ids. */
  record Step(int giver, int taker) {}

  /** The ids of the nodes, in ascending order. The other arrays use its positions. */
  private final int[] nodes;

  private final int[] led;
  private final int[][] takers;

  /**
   * Creates the computation.
   *
   * @param reports the reports of the available nodes, by node id
   */
  ClusterShares(SortedMap<Integer, MasterReport> reports) {
    this.nodes = reports.keySet().stream().mapToInt(Integer::intValue).toArray();
    this.led = reports.values().stream().mapToInt(MasterReport::led).toArray();
    this.takers = reports.values().stream().map(this::positionsOfTakers).toArray(int[][]::new);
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
