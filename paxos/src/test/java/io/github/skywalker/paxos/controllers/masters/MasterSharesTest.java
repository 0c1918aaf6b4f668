package io.github.skywalker.paxos.controllers.masters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.controllers.masters.MasterShares.Step;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which masters move between the nodes of a managed cluster. */
class MasterSharesTest {

  /** Returns the shares of nodes with the ids 1, 2 and so on. */
  private static MasterShares shares(MasterReport... reports) {
    SortedMap<Integer, MasterReport> byNode = new TreeMap<>();
    for (MasterReport report : reports) {
      byNode.put(byNode.size() + 1, report);
    }
    return new MasterShares(byNode);
  }

  private static MasterReport leads(int groups, Integer... takers) {
    return new MasterReport(groups, Set.of(takers));
  }

  @Test
  void twoNodesDoNotBothFillTheLastPlaceOfAThird() {
    assertEquals(
        List.of(new Step(1, 3)), shares(leads(5, 2, 3), leads(5, 1, 3), leads(3)).direct());
  }

  @Test
  void aDifferenceOfOneStays() {
    MasterShares shares = shares(leads(4, 2, 3), leads(3, 1, 3), leads(3, 1, 2));
    assertEquals(List.of(), shares.direct());
    assertEquals(Optional.empty(), shares.lastOfChain());
  }

  @Test
  void aNodeThatCanTakeNoGroupOrIsNotAvailableGetsNone() {
    MasterShares shares = shares(leads(4, 2, 9), leads(4, 1, 9), leads(0));
    assertEquals(List.of(), shares.direct());
    assertEquals(Optional.empty(), shares.lastOfChain());
  }

  @Test
  void aChainOfHandOversBeginsAtItsEnd() {
    MasterShares shares = shares(leads(2, 2), leads(1, 3), leads(1, 4), leads(0));
    assertEquals(List.of(), shares.direct());
    assertEquals(Optional.of(new Step(3, 4)), shares.lastOfChain());
  }

  /** Each group first has another even master, so that an even placement is known to exist. */
  @Test
  void theStepsEndInAnEvenPlacementWheneverOneExists() {
    SplittableRandom random = new SplittableRandom(7);
    for (int run = 0; run < 300; run++) {
      int nodes = 3 + random.nextInt(10);
      List<List<Integer>> members = new ArrayList<>();
      int[] masters = new int[1 + random.nextInt(4 * nodes)];
      for (int group = 0; group < masters.length; group++) {
        members.add(List.of(group % nodes, random.nextInt(nodes), random.nextInt(nodes)));
        masters[group] = members.get(group).get(random.nextInt(3));
      }
      for (int steps = 0; takeOneStep(nodes, members, masters, random); steps++) {
        assertTrue(steps < 1_000, "the steps do not end");
      }
      IntSummaryStatistics led =
          reports(nodes, members, masters).values().stream()
              .mapToInt(MasterReport::led)
              .summaryStatistics();
      assertTrue(led.getMax() - led.getMin() <= 1, "run " + run + ": " + led);
    }
  }

  /** Carries out any one of the planned steps. Returns whether there is one. */
  private static boolean takeOneStep(
      int nodes, List<List<Integer>> members, int[] masters, SplittableRandom random) {
    MasterShares shares = new MasterShares(reports(nodes, members, masters));
    List<Step> steps = shares.direct();
    steps = steps.isEmpty() ? shares.lastOfChain().stream().toList() : steps;
    if (steps.isEmpty()) {
      return false;
    }
    Step step = steps.get(random.nextInt(steps.size()));
    int group = 0;
    while (masters[group] != step.giver() || !members.get(group).contains(step.taker())) {
      group++;
    }
    masters[group] = step.taker();
    return true;
  }

  private static SortedMap<Integer, MasterReport> reports(
      int nodes, List<List<Integer>> members, int[] masters) {
    SortedMap<Integer, MasterReport> reports = new TreeMap<>();
    for (int node = 0; node < nodes; node++) {
      int led = 0;
      Set<Integer> takers = new TreeSet<>();
      for (int group = 0; group < masters.length; group++) {
        if (masters[group] == node) {
          led++;
          takers.addAll(members.get(group));
        }
      }
      takers.remove(node);
      reports.put(node, new MasterReport(led, takers));
    }
    return reports;
  }
}
