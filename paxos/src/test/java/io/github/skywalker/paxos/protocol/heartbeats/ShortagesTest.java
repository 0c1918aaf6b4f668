package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.machine.feed.FullTargets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShortagesTest {

  @Test
  void aBatchNamesTheFullTargetsOfTheMembersThatAreHeard() {
    int[] members = {1, 2, 3};
    Shortages shortages = new Shortages(node -> node != 3, () -> 9);
    for (int node = 1; node <= 4; node++) {
      shortages.setFullTargets(node, FullTargets.of(List.of("t" + node)));
    }
    assertEquals(
        FullTargets.of(List.of("t1", "t2")), shortages.marksFor(members, false).fullTargets());
    shortages.setFullTargets(1, FullTargets.NONE);
    assertEquals(FullTargets.of(List.of("t2")), shortages.marksFor(members, false).fullTargets());
  }
}
