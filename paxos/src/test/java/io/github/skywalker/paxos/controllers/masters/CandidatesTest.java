package io.github.skywalker.paxos.controllers.masters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests which members should lead a group. */
class CandidatesTest {

  private static final List<Integer> THREE = List.of(1, 2, 3);
  private static final Map<Integer, Integer> EQUAL = Map.of(1, 0, 2, 0, 3, 0, 4, 0, 5, 0);

  /** Returns the reports of nodes on a line, whose positions are milliseconds of round trip. */
  private static Map<Integer, Map<Integer, Integer>> line(int... positions) {
    Map<Integer, Map<Integer, Integer>> reports = new TreeMap<>();
    for (int from = 0; from < positions.length; from++) {
      Map<Integer, Integer> times = new TreeMap<>();
      for (int to = 0; to < positions.length; to++) {
        times.put(to + 1, 100 + 1_000 * Math.abs(positions[from] - positions[to]));
      }
      times.remove(from + 1);
      reports.put(from + 1, times);
    }
    return reports;
  }

  private static List<Integer> candidates(
      Map<Integer, Integer> priorities,
      Map<Integer, Map<Integer, Integer>> reports,
      List<Integer> members) {
    return new Candidates(priorities, new Distances(reports)).of(members, Set.of());
  }

  @Test
  void aMemberFarFromTwoNearOnesIsAvoided() {
    assertEquals(List.of(1, 2), candidates(EQUAL, line(0, 2, 32), THREE));
  }

  @Test
  void aDistantMemberNeedsBothHalfAsLongAgainAndFiveMillisecondsMore() {
    assertEquals(THREE, candidates(EQUAL, line(0, 0, 5), THREE));
    assertEquals(List.of(1, 2), candidates(EQUAL, line(0, 0, 6), THREE));
    assertEquals(THREE, candidates(EQUAL, line(0, 40, 100), THREE));
    assertEquals(List.of(1, 2), candidates(EQUAL, line(0, 40, 101), THREE));
  }

  @Test
  void aNearNeighbourDoesNotHelpIfTheMajorityIsFar() {
    assertEquals(THREE, candidates(EQUAL, line(0, 1, 2, 50, 50), List.of(1, 2, 3, 4, 5)));
    assertEquals(List.of(1, 2, 3, 4), candidates(EQUAL, line(0, 0, 50, 50), List.of(1, 2, 3, 4)));
  }

  @Test
  void onlyTheMembersOfTheGroupCount() {
    assertEquals(List.of(3, 4), candidates(EQUAL, line(0, 0, 50, 50), List.of(1, 3, 4)));
  }

  @Test
  void prioritiesComeBeforeDistances() {
    assertEquals(List.of(3), candidates(Map.of(1, 0, 2, 0, 3, 1), line(0, 2, 32), THREE));
    assertEquals(List.of(2), candidates(Map.of(1, -1, 2, 0, 3, 0), line(0, 2, 32), THREE));
  }

  @Test
  void aPreferredZoneComesAfterPrioritiesAndBeforeDistances() {
    Distances distances = new Distances(line(0, 2, 32));
    assertEquals(List.of(3), new Candidates(EQUAL, distances).of(THREE, Set.of(3, 4)));
    assertEquals(List.of(2), new Candidates(EQUAL, distances).of(THREE, Set.of(2, 3)));
    assertEquals(List.of(1), new Candidates(Map.of(1, 1, 3, 0), distances).of(THREE, Set.of(3)));
  }

  @Test
  void aPreferredZoneWithoutAnAvailableMemberHasNoEffect() {
    Candidates candidates = new Candidates(Map.of(1, 0, 2, 0, 4, 0), Distances.NONE);
    assertEquals(List.of(1, 2), candidates.of(THREE, Set.of(3, 4)));
  }

  @Test
  void noMemberIsAvoidedWhileOneReportsNoRoundTrips() {
    for (int old : THREE) {
      Map<Integer, Map<Integer, Integer>> reports = line(0, 2, 32);
      reports.put(old, Map.of());
      assertEquals(THREE, candidates(EQUAL, reports, THREE));
    }
  }

  @Test
  void theSlowMeasurementsOfOneEndMakeNoMemberDistant() {
    Map<Integer, Map<Integer, Integer>> reports = line(0, 0, 0);
    reports.put(3, Map.of(1, 80_000, 2, 80_000));
    assertEquals(THREE, candidates(EQUAL, reports, THREE));
  }

  @Test
  void theLastTwoMembersAreEquallyFarFromAMajority() {
    Map<Integer, Map<Integer, Integer>> reports =
        Map.of(2, Map.of(3, 30_000), 3, Map.of(2, 30_000));
    assertEquals(List.of(2, 3), candidates(Map.of(2, 0, 3, 0), reports, THREE));
  }

  @Test
  void theRoundTripsOfALocalNetworkAreIgnored() {
    assertEquals(Distances.NONE, new Distances(line(0, 1, 4)).ifRelevant());
    assertNotEquals(Distances.NONE, new Distances(line(0, 1, 6)).ifRelevant());
  }
}
