package io.github.skywalker.examples.journey.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class SlotPlanTest {

  @Test
  void eachPlanIsEvenAndMovesOnlyTheSurplus() {
    SlotPlan plan = SlotPlan.first(3);
    for (int groups : new int[] {12, 13, 5, 256, 7, 1}) {
      SlotPlan next = plan.next(groups);
      for (int group = 0; group < groups; group++) {
        BitSet slots = next.slotsOf(group);
        assertEquals(Slots.COUNT / (double) groups, slots.cardinality(), 1);
        int most = Math.min(slots.cardinality(), plan.slotsOf(group).cardinality());
        slots.and(plan.slotsOf(group));
        assertEquals(most, slots.cardinality(), "the slots that stay in group " + group);
      }
      ByteArrayDataOutput out = ByteStreams.newDataOutput();
      next.writeTo(out);
      assertEquals(next, SlotPlan.read(ByteStreams.newDataInput(out.toByteArray())));
      plan = next.done();
    }
  }

  @Test
  void anOldPlanNeverEndsALaterGroup() {
    SlotPlan grown = SlotPlan.first(3).next(2).done();
    SlotPlan shrunk = grown.next(1).done();
    SlotPlan again = shrunk.next(2).done();

    assertTrue(shrunk.hasEnded(grown.names().get(1)));
    assertFalse(grown.next(1).hasEnded(grown.names().get(1)));
    assertFalse(shrunk.hasEnded(again.names().get(1)));
    assertFalse(again.hasEnded(SlotPlan.FIRST_NAME));
  }
}
