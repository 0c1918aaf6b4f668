package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.machine.Marks;
import io.github.skywalker.machine.feed.FullTargets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShortagesTest {
  private boolean hasFormat4;

  @Test
  void aBatchNamesTheFullTargetsOfTheMembersThatAreHeard() {
    int[] members = {1, 2, 3};
    Shortages shortages = new Shortages(node -> node != 3, () -> hasFormat4);
    for (int node = 1; node <= 4; node++) {
      shortages.setFullTargets(node, FullTargets.of(List.of("t" + node)));
    }
    assertEquals(Marks.NONE, shortages.marksFor(members));
    hasFormat4 = true;
    assertEquals(FullTargets.of(List.of("t1", "t2")), shortages.marksFor(members).fullTargets());
    shortages.setFullTargets(1, FullTargets.NONE);
    assertEquals(FullTargets.of(List.of("t2")), shortages.marksFor(members).fullTargets());
  }
}
