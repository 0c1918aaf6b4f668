package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.Advance;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.GroupProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The states and advances that a peer gets until it has acknowledged them. */
class GroupReportsTest {
  private final GroupReports reports = new GroupReports();
  private final List<GroupProgress> states = new ArrayList<>();
  private final List<Advance> advances = new ArrayList<>();

  private long collect(long acknowledged) {
    states.clear();
    advances.clear();
    return reports.collect(acknowledged, states, advances);
  }

  private static GroupProgress state(int group, long chosenUpTo) {
    return Plain.progress(group, chosenUpTo, Participation.VOTES);
  }

  @Test
  void aPeerThatHasTheStateGetsOnlyTheNewestNumbers() {
    reports.changed(state(7, 1));
    long acknowledged = collect(0);
    assertTrue(reports.advanced(7, 2, 0));
    assertTrue(reports.advanced(7, 3, 0));

    assertEquals(reports.lastNumber(), collect(acknowledged));
    assertEquals(List.of(), states);
    assertEquals(List.of(new Advance(7, 3, 0)), advances);

    assertEquals(reports.lastNumber(), collect(0));
    assertEquals(List.of(state(7, 3)), states);
    assertEquals(List.of(), advances);
  }

  @Test
  void anUnknownGroupNeedsTheState() {
    assertFalse(reports.advanced(7, 2, 0));
    reports.changed(state(7, 1));
    assertTrue(reports.advanced(7, 1, 0), "nothing has changed");
  }

  @Test
  void aPeerLearnsAllNumbersAlthoughHeartbeatsAreFullOrLost() {
    int groups = Heartbeats.MAX_ADVANCES + Heartbeats.MAX_GROUPS;
    SplittableRandom random = new SplittableRandom(1);
    Map<Integer, Long> own = new HashMap<>();
    Map<Integer, Long> known = new HashMap<>();
    long acknowledged = 0;
    for (long round = 1; round < 14 || acknowledged < reports.lastNumber(); round++) {
      for (int group = 0; group < groups && round < 14; group++) {
        if (round == 1 || random.nextInt(100) == 0) {
          own.put(group, round);
          reports.changed(state(group, round));
        } else if (random.nextInt(20) > 0) {
          own.put(group, round);
          assertTrue(reports.advanced(group, round, 0));
        }
      }
      long upTo = collect(acknowledged);
      assertTrue(states.size() <= Heartbeats.MAX_GROUPS);
      assertTrue(advances.size() <= Heartbeats.MAX_ADVANCES);
      if (random.nextInt(4) > 0) {
        states.forEach(each -> known.put(each.group(), each.chosenUpTo()));
        advances.forEach(each -> known.replace(each.group(), each.chosenUpTo()));
        acknowledged = upTo;
      }
    }
    assertTrue(own.equals(known));
  }
}
