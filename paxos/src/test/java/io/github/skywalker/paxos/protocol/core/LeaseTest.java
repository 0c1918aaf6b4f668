package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The lease of node 1, which leads a group of three nodes. Node 2 grants it time, and raises its
 * number when node 1 loses another group. Node 3 does not answer. Rule L3.
 */
class LeaseTest {

  private static final Ballot BALLOT = new Ballot(0, 1, 1, 1);
  private static final GrantStamp BEFORE = new GrantStamp(1, 0);
  private static final GrantStamp AFTER = new GrantStamp(1, 1);

  private final Grants grants = Plain.grants(1, 1, Long.MIN_VALUE);
  private final Lease lease = new Lease(1, false, grants, voters(3));

  @BeforeEach
  void lead() {
    lease.begin(BALLOT, voters(3));
    lease.confirm(2, BALLOT, BEFORE);
    lease.prepared();
    grants.hold(2, BEFORE, 0, 100, 0);
    assertEquals(90, lease.leftNanos(10));
  }

  @Test
  void aLeaseSurvivesANewStampThatAVoteBringsFirst() {
    lease.confirm(2, BALLOT, AFTER);
    assertEquals(80, lease.leftNanos(20));
    grants.hold(2, AFTER, 25, 125, 30);
    assertEquals(95, lease.leftNanos(30));
  }

  @Test
  void aLeaseSurvivesANewStampThatAGrantBringsFirst() {
    grants.hold(2, AFTER, 25, 125, 30);
    assertEquals(70, lease.leftNanos(30));
    assertTrue(lease.lacksConfirmation(2));
    lease.confirm(2, BALLOT, AFTER);
    assertFalse(lease.lacksConfirmation(2));
    assertEquals(95, lease.leftNanos(30));
  }

  @Test
  void aNewGrantDoesNotCountWithAnOldConfirmation() {
    grants.hold(2, AFTER, 25, 125, 30);
    assertEquals(1, lease.leftNanos(99));
    assertEquals(0, lease.leftNanos(100));
    assertEquals(100, grants.nextLapse(), "the end of the grant is reported");
  }

  @Test
  void aRecentCheckDoesNotOutlastTheGrantOrTheBallot() {
    assertTrue(lease.wasLiveRecently(10));
    assertFalse(lease.wasLiveRecently(100));
    grants.hold(2, BEFORE, 100, 200, 101);
    assertTrue(lease.wasLiveRecently(101));
    grants.hold(2, BEFORE, 102, 103, 104);
    lease.grantsChanged();
    assertFalse(lease.wasLiveRecently(104));
    grants.hold(2, BEFORE, 105, 200, 106);
    assertTrue(lease.wasLiveRecently(106));
    lease.end();
    assertFalse(lease.wasLiveRecently(107));
  }

  @Test
  void onlyConfirmationsThatCanStillCountAreKept() {
    grants.lapseHeld(100);
    grants.hold(2, AFTER, 90, 190, 101);
    lease.confirm(2, BALLOT, AFTER);
    lease.confirm(2, BALLOT, BEFORE); // This grant was delayed.
    assertEquals(80, lease.leftNanos(110));
    assertFalse(lease.lacksConfirmation(2));
  }
}
