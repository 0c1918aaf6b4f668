package io.github.skywalker.paxos.controllers.masters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which masters move between the members. */
class SameMembersSharesTest {

  private static final Set<Integer> ALL = Set.of(1, 2, 3);

  /** Returns the takers of one giver, among members with the ids 1, 2 and so on. */
  private static List<Integer> moves(int giver, Set<Integer> candidates, int... led) {
    SortedMap<Integer, Integer> byMember = new TreeMap<>();
    Arrays.stream(led).forEach(groups -> byMember.put(byMember.size() + 1, groups));
    return MasterShares.amongMembers(byMember, candidates).stream()
        .filter(step -> step.giver() == giver)
        .map(MasterShares.Step::taker)
        .toList();
  }

  @Test
  void aMemberThatLeadsAllGroupsHandsTwoThirdsOver() {
    List<Integer> moves = moves(1, ALL, 6, 0, 0);
    assertEquals(List.of(2, 3, 2, 3), moves);
    assertEquals(List.of(), moves(2, ALL, 6, 0, 0));
  }

  @Test
  void aDifferenceOfOneStays() {
    for (int member = 1; member <= 3; member++) {
      assertEquals(List.of(), moves(member, ALL, 4, 3, 3));
      assertEquals(List.of(), moves(member, ALL, 3, 4, 4));
    }
  }

  @Test
  void onlyOneOfTwoMembersHandsTheLastGroupOver() {
    assertEquals(List.of(3), moves(1, ALL, 5, 5, 3));
    assertEquals(List.of(), moves(2, ALL, 5, 5, 3));
  }

  @Test
  void membersThatAreNotAvailableNeitherGiveNorTake() {
    assertEquals(List.of(2, 2), moves(1, Set.of(1, 2), 4, 0));
    assertEquals(List.of(), moves(3, Set.of(1, 2), 2, 2));
  }

  @Test
  void theCandidatesShareAllGroups() {
    Set<Integer> candidates = Set.of(2, 3);
    assertEquals(List.of(2, 3, 2), moves(1, candidates, 3, 0, 0));
    assertEquals(List.of(3), moves(2, candidates, 0, 3, 1));
    assertEquals(List.of(), moves(1, Set.of(1), 3));
  }

  /** Each member knows the same placement and makes its own moves. */
  @Test
  void theMovesOfAllMembersTogetherBalanceEveryPlacementAtOnce() {
    SplittableRandom random = new SplittableRandom(7);
    for (int run = 0; run < 500; run++) {
      int members = 1 + random.nextInt(7);
      int[] led = new int[members];
      Set<Integer> candidates = new TreeSet<>();
      for (int i = 0; i < members; i++) {
        led[i] = random.nextInt(40);
        candidates.add(i + 1);
      }
      int[] after = led.clone();
      for (int member = 1; member <= members; member++) {
        for (int taker : moves(member, candidates, led)) {
          after[member - 1]--;
          after[taker - 1]++;
        }
      }
      int least = Integer.MAX_VALUE;
      int most = 0;
      for (int i = 0; i < members; i++) {
        least = Math.min(least, after[i]);
        most = Math.max(most, after[i]);
        assertEquals(List.of(), moves(i + 1, candidates, after));
      }
      assertTrue(most - least <= 1, () -> "uneven: " + Arrays.toString(after));
    }
  }
}
