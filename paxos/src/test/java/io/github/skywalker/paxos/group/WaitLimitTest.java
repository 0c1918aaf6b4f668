package io.github.skywalker.paxos.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Quota;
import io.github.skywalker.util.RequestBounds;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests Rule Q7 with a group that answers 100 proposals per millisecond. */
class WaitLimitTest {

  private static final int PER_MILLI = 100;

  /** The number of proposals that are answered in the longest time to wait. */
  private static final int LIMIT =
      (int) TimeUnit.NANOSECONDS.toMillis(WaitLimit.LONGEST_WAIT_NANOS) * PER_MILLI;

  private final RequestBounds ofNode = new RequestBounds("proposals", 1_000_000, 0);
  private final Quota ofGroups =
      new Quota(id -> "proposals in group " + id, 1, 1_000_000, 0, ofNode);
  private long roundTripNanos;
  private long now = 1;
  private final WaitLimit limit = new WaitLimit(3, ofNode, () -> roundTripNanos, now);

  private void onNode(int proposals) {
    for (int i = ofNode.taken(); i < proposals; i++) {
      assertTrue(ofGroups.take(0));
    }
  }

  /** Answers proposals for some time while others wait. Returns how many more were admitted. */
  private int answer(int millis, int waiting) {
    int admitted = 0;
    for (int i = 0; i < millis; i++) {
      now += TimeUnit.MILLISECONDS.toNanos(1);
      limit.answered(PER_MILLI, now);
      admitted += limit.admits(waiting, now) ? 1 : 0;
    }
    return admitted;
  }

  @Test
  void aQueueThatStaysTooLongRefusesProposalsUntilItIsShorter() {
    onNode(WaitLimit.FREE_ON_NODE);
    answer(1_000, LIMIT / 2);

    assertEquals(250, answer(1_000, 2 * LIMIT), "admits a burst");
    assertTrue(
        limit.refusal().detail().contains("group 3 answers 100000 "), limit.refusal()::toString);
    assertTrue(
        limit.refusal().detail().contains(" more than " + LIMIT + " proposals are waiting"),
        limit.refusal()::toString);
    assertEquals(500, answer(500, LIMIT - 1));
    assertEquals(0, answer(500, 2 * LIMIT), "admits no second burst soon after the first");
    assertEquals(2_000, answer(2_000, LIMIT - 1));
    assertEquals(250, answer(1_000, 2 * LIMIT));
  }

  @Test
  void aGroupIsBusyAfterALongWaitOrAfterAShorterOneAmongManyProposals() {
    assertFalse(limit.isBusy(WaitLimit.SLOW_WAIT_NANOS));
    assertTrue(limit.isBusy(WaitLimit.SLOW_WAIT_NANOS + 1));
    onNode(WaitLimit.FREE_ON_NODE / 2);
    assertFalse(limit.isBusy(WaitLimit.LONGEST_WAIT_NANOS));
    assertTrue(limit.isBusy(WaitLimit.LONGEST_WAIT_NANOS + 1));
    roundTripNanos = WaitLimit.LONGEST_WAIT_NANOS;
    assertFalse(limit.isBusy(5 * WaitLimit.LONGEST_WAIT_NANOS));
  }

  @Test
  void fewProposalsOnTheNodeAreNeverRefused() {
    onNode(WaitLimit.FREE_ON_NODE - 1);
    assertEquals(1_000, answer(1_000, WaitLimit.FREE_ON_NODE - 1));
    assertEquals(1_000, answer(1_000, 100 * LIMIT));
  }

  @Test
  void proposalsWaitForTheNextMasterWithoutThisLimit() {
    onNode(WaitLimit.FREE_ON_NODE);
    answer(1_000, 2 * LIMIT);
    assertFalse(limit.admits(2 * LIMIT, now));
    now += TimeUnit.SECONDS.toNanos(1);
    assertTrue(limit.admits(2 * LIMIT, now));
  }

  @Test
  void nodesThatAreFarAwayMayHaveMoreProposalsWaiting() {
    onNode(WaitLimit.FREE_ON_NODE);
    roundTripNanos = WaitLimit.LONGEST_WAIT_NANOS;
    answer(1_000, 0);
    assertEquals(1_000, answer(1_000, 5 * LIMIT));
    assertEquals(250, answer(1_000, 5 * LIMIT + 1));
  }

  @Test
  void aSlowGroupMayAlwaysHaveSomeProposalsWaiting() {
    onNode(WaitLimit.FREE_ON_NODE);
    for (int i = 0; i < 100; i++) {
      now += TimeUnit.SECONDS.toNanos(1);
      limit.answered(1, now);
      assertTrue(limit.admits(16, now));
    }
  }
}
