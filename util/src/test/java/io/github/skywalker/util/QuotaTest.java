package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Tests the limits on the waiting requests of a group and its node. */
final class QuotaTest {

  private final RequestBounds ofNode = new RequestBounds("proposals on this node", 3, 50);
  private final Quota first = new Quota(1, 2, 40, ofNode);
  private final Quota second = new Quota(2, 2, 40, ofNode);

  @Test
  void aRefusalOfTheGroupTakesNothingFromTheNode() {
    assertTrue(first.take(1));
    assertTrue(first.take(1));
    assertFalse(first.take(1));
    assertEquals(2, ofNode.taken());
    assertEquals(2, ofNode.takenBytes());
  }

  @Test
  void aRefusalOfTheNodeTakesNothingFromTheGroup() {
    assertTrue(first.take(1));
    assertTrue(first.take(1));
    assertTrue(second.take(1));
    assertFalse(second.take(1));
    assertEquals(1, second.taken());
    assertEquals(1, second.takenBytes());
    first.giveBack(1);
    assertTrue(second.take(1));
  }

  @Test
  void groupsThatTakeAllTheyCanLeaveAReserveOnAManagedNode() {
    RequestBounds managed = new RequestBounds("proposals on this node", 1_000, 1 << 20, true);
    for (int group = 1; group <= 10; group++) {
      Quota stalled = new Quota(group, 2_000, 1 << 20, managed);
      int accepted = 0;
      while (stalled.take(10)) {
        accepted++;
      }
      assertTrue(group == 1 ? accepted == 1_000 : accepted < 32, accepted + " in group " + group);
    }
    Quota healthy = new Quota(11, 2_000, 1 << 20, managed);
    assertTrue(healthy.take(5, 50));
    assertFalse(healthy.take(100, 1_000));
    assertTrue(managed.taken() <= 1_250);
  }

  @Test
  void bytesAreBounded() {
    assertFalse(first.take(41));
    assertTrue(first.take(40));
    assertFalse(second.take(11));
    assertTrue(second.take(10));
    assertEquals(50, ofNode.takenBytes());
    first.giveBack(40);
    second.giveBack(10);
    assertEquals(0, ofNode.takenBytes());
    assertEquals(0, ofNode.taken());
  }

  @Test
  void aRefusalContainsBothBounds() {
    first.take(7);
    assertEquals(
        "too many requests are pending:"
            + " 1 proposals in group 1 (limit 2) with 7 bytes (limit 40),"
            + " and 1 proposals on this node (limit 3) with 7 bytes (limit 50)."
            + " Send fewer at once, or raise maxPendingProposals",
        first.refusal("proposals in group 1", "maxPendingProposals"));
    assertEquals(
        "0 reads (limit 5)", new RequestBounds("reads", 5, 0).refusal(), "reads have no bytes");
  }
}
