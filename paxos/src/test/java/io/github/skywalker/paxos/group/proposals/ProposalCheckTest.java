package io.github.skywalker.paxos.group.proposals;

import static io.github.skywalker.paxos.group.proposals.ProposalCheck.FREE_ON_NODE;
import static io.github.skywalker.paxos.group.proposals.ProposalCheck.SHORT_WAIT_NANOS;
import static io.github.skywalker.paxos.group.proposals.ProposalCheck.SLOW_WAIT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.group.Leading;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.ElectionLimit;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Quota;
import io.github.skywalker.util.RequestBounds;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rules Q7 and Q17, with a group that answers 100 proposals per millisecond. */
final class ProposalCheckTest {
  static final Membership ALONE = Membership.founding(List.of(new Member(1, "127.0.0.1", 7001)));

  private static final long MILLI = 1_000_000;
  private static final int PER_MILLI = 100;

  /** The length of a short queue. */
  private static final int SHORT = (int) (SHORT_WAIT_NANOS / MILLI) * PER_MILLI;

  private final RequestBounds ofNode = new RequestBounds("proposals", 1_000_000, 0);
  private final GroupOptions options =
      GroupOptions.builder(3)
          .membership(ALONE)
          .machine(new TestCluster.Recorder())
          .maxPendingProposals(1_000_000)
          .build();
  private ProposalCheck check = check(options, ofNode, 0);
  private long now;

  static ProposalCheck check(GroupOptions options, RequestBounds ofNode, long roundTripNanos) {
    GroupView view =
        new GroupView(
            new Replica(
                Plain.options(1, 1, true, 8, 10_000, 100, 0, 1_000, () -> 0, 1),
                Ballot.ZERO,
                ALONE,
                Plain.grants(1, 1, Long.MIN_VALUE),
                Plain.wallClocks(),
                Plain.shortages(),
                new ElectionLimit(1),
                Labels.NONE));
    return new ProposalCheck(
        1,
        options,
        ofNode,
        new Leading(view, roundTripNanos),
        new NewMachines(1, options),
        (machine, required) -> null,
        0,
        Labels.NONE);
  }

  private void ofOtherGroups(int proposals) {
    assertTrue(new Quota(2, proposals, 0, ofNode).take(proposals, 0));
  }

  private ProposeResult offer(int waiting) {
    check.pending.giveBack(check.pending.taken(), 0);
    assertTrue(check.acceptAll(waiting, 0, 0, ProposeOptions.DEFAULT));
    return check.accept(0, ProposeOptions.DEFAULT, now);
  }

  /** Answers proposals while a queue stands. Returns in how many milliseconds it admits more. */
  private int answer(int millis, int perMilli, int waiting) {
    int admitted = 0;
    for (int i = 0; i < millis; i++) {
      now += MILLI;
      check.answered(perMilli, now - waiting * MILLI / perMilli, now);
      admitted += offer(waiting) == null ? 1 : 0;
    }
    return admitted;
  }

  private int answer(int millis, int waiting) {
    return answer(millis, PER_MILLI, waiting);
  }

  @Test
  void aQueueThatStaysTooLongRefusesProposalsUntilItIsShorter() {
    answer(1_000, SHORT / 2);

    assertEquals(299, answer(1_000, 3 * SHORT), "admits a burst");
    ProposeResult refusal = offer(3 * SHORT);
    assertEquals(Status.OVERLOADED, refusal.status());
    assertTrue(refusal.detail().contains("group 3 answers 100000 "), refusal::toString);
    assertEquals(100, answer(100, SHORT - 1));
    assertEquals(0, answer(500, SHORT + 100), "admits only a short queue during an overload");
    assertEquals(1_000, answer(1_000, SHORT - 1));
    assertEquals(500, answer(500, 2 * SHORT));
  }

  @Test
  void aPauseOfTheProcessEndsNoOverload() {
    answer(1_000, 3 * SHORT);
    answer(50, SHORT / 2);
    now += 500 * MILLI;

    assertEquals(Status.OVERLOADED, offer(3 * SHORT).status());
    assertEquals(0, answer(300, 3 * SHORT));
  }

  @Test
  void aGroupIsBusyAfterALongWaitOrAfterAShorterOneAmongManyProposals() {
    assertFalse(check.isBusy(SLOW_WAIT_NANOS));
    assertTrue(check.isBusy(SLOW_WAIT_NANOS + 1));
    ofOtherGroups(FREE_ON_NODE / 2);
    assertFalse(check.isBusy(SHORT_WAIT_NANOS));
    assertTrue(check.isBusy(SHORT_WAIT_NANOS + 1));
    assertFalse(check(options, ofNode, SHORT_WAIT_NANOS).isBusy(5 * SHORT_WAIT_NANOS));
  }

  @Test
  void fewProposalsOnTheNodeAreNeverRefused() {
    assertEquals(1_000, answer(1_000, 1, FREE_ON_NODE - 1));
    assertEquals(0, answer(1_000, 1, FREE_ON_NODE));
  }

  @Test
  void proposalsWaitForTheNextMasterWithoutThisLimit() {
    answer(1_000, 3 * SHORT);
    for (int millis = 1; millis <= 2_000; millis++) {
      now += MILLI;
      assertEquals(millis > 1_100, offer(3 * SHORT) == null);
    }
  }

  @Test
  void nodesThatAreFarAwayMayHaveMoreProposalsWaiting() {
    check = check(options, ofNode, SHORT_WAIT_NANOS);
    assertEquals(3_000, answer(3_000, 10 * SHORT));
    assertEquals(0, answer(1_000, 11 * SHORT));
    assertEquals(100, answer(100, 5 * SHORT));
  }

  @Test
  void aSlowGroupMayAlwaysHaveSomeProposalsWaiting() {
    ofOtherGroups(FREE_ON_NODE);
    for (int i = 0; i < 100; i++) {
      now += 1_000 * MILLI;
      check.answered(1, 0, now);
      assertNull(offer(16));
    }
    assertEquals(Status.OVERLOADED, offer(17).status());
  }
}
