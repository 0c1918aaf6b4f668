package io.github.skywalker.paxos.controllers.masters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests which masters move between the members. */
class MasterPlacementTest {

  private static final Map<Integer, Integer> EQUAL = Map.of(1, 0, 2, 0, 3, 0);

  private static MasterPlacement placement(int... led) {
    List<Integer> members = new ArrayList<>();
    for (int i = 0; i < led.length; i++) {
      members.add(i + 1);
    }
    MasterPlacement placement = new MasterPlacement(members);
    for (int i = 0; i < led.length; i++) {
      for (int group = 0; group < led[i]; group++) {
        placement.add(i + 1, 1);
      }
    }
    return placement;
  }

  @Test
  void aMemberThatLeadsAllGroupsHandsTwoThirdsOver() {
    List<Integer> moves = placement(6, 0, 0).moves(1, EQUAL);
    assertEquals(List.of(2, 3, 2, 3), moves);
    assertEquals(List.of(), placement(6, 0, 0).moves(2, EQUAL));
  }

  @Test
  void aDifferenceOfOneStays() {
    for (int member = 1; member <= 3; member++) {
      assertEquals(List.of(), placement(4, 3, 3).moves(member, EQUAL));
      assertEquals(List.of(), placement(3, 4, 4).moves(member, EQUAL));
    }
  }

  @Test
  void onlyOneOfTwoMembersHandsTheLastGroupOver() {
    assertEquals(List.of(3), placement(5, 5, 3).moves(1, EQUAL));
    assertEquals(List.of(), placement(5, 5, 3).moves(2, EQUAL));
  }

  @Test
  void membersThatAreNotAvailableNeitherGiveNorTake() {
    assertEquals(List.of(2, 2), placement(4, 0, 0).moves(1, Map.of(1, 0, 2, 0)));
    assertEquals(List.of(), placement(2, 2, 9).moves(3, Map.of(1, 0, 2, 0)));
  }

  @Test
  void membersWithTheHighestPriorityShareAllGroups() {
    Map<Integer, Integer> priorities = Map.of(1, 0, 2, 5, 3, 5);
    assertEquals(List.of(2, 3, 2), placement(3, 0, 0).moves(1, priorities));
    assertEquals(List.of(3), placement(0, 3, 1).moves(2, priorities));
    assertEquals(List.of(), placement(3, 0, 0).moves(1, Map.of(1, 0)));
  }

  /** Each member knows the same placement and makes its own moves. */
  @Test
  void theMovesOfAllMembersTogetherBalanceEveryPlacementAtOnce() {
    SplittableRandom random = new SplittableRandom(7);
    for (int run = 0; run < 500; run++) {
      int members = 1 + random.nextInt(7);
      int[] led = new int[members];
      Map<Integer, Integer> priorities = new TreeMap<>();
      for (int i = 0; i < members; i++) {
        led[i] = random.nextInt(40);
        priorities.put(i + 1, 0);
      }
      int[] after = led.clone();
      for (int member = 1; member <= members; member++) {
        for (int taker : placement(led).moves(member, priorities)) {
          after[member - 1]--;
          after[taker - 1]++;
        }
      }
      int least = Integer.MAX_VALUE;
      int most = 0;
      for (int i = 0; i < members; i++) {
        least = Math.min(least, after[i]);
        most = Math.max(most, after[i]);
        assertEquals(List.of(), placement(after).moves(i + 1, priorities));
      }
      assertTrue(most - least <= 1, () -> "uneven: " + Arrays.toString(after));
    }
  }
}
