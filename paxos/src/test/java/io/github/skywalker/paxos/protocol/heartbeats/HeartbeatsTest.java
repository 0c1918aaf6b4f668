package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.protocol.Plain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The news of groups that heartbeats carry, and how often they repeat it. Rules C2, L12. */
class HeartbeatsTest {

  private static final int PEER = 2;
  private static final long PERIOD = 1_000;
  private static final long LEASE = 1_000_000;
  private static final GrantStamp STAMP = new GrantStamp(1, 0);

  private final Heartbeats heartbeats =
      new Heartbeats(
          1,
          LEASE,
          new LeaseTime(0, 0),
          PERIOD,
          1,
          Plain.grants(1, 1, Long.MIN_VALUE),
          Plain.wallClocks());

  private Heartbeats.Heartbeat beat(long now) {
    return heartbeats.beat(now).get(PEER);
  }

  private void acknowledge(Heartbeats.Heartbeat beat) {
    heartbeats.granted(
        PEER,
        new Heartbeats.Grant(beat.sentNanos(), 1, 10, STAMP, beat.changeNumber(), 0),
        1_000_000);
  }

  /** The periods, out of a number of them, in which all groups are repeated and acknowledged. */
  private List<Long> refreshes(int periods) {
    List<Long> refreshes = new ArrayList<>();
    for (long now = PERIOD / 10; now <= periods * PERIOD; now += PERIOD / 10) {
      Heartbeats.Heartbeat beat = beat(now);
      if (!beat.progress().isEmpty()) {
        refreshes.add(now);
        acknowledge(beat);
      }
    }
    return refreshes;
  }

  /** The monotonic clock of an earlier process can have been ahead. */
  @Test
  void onlyAnswersToThisProcessTellTheRoundTrip() {
    heartbeats.connected(PEER, 0);
    heartbeats.granted(PEER, new Heartbeats.Grant(900, 0, 10, STAMP, 0, 0), 1_000);
    heartbeats.granted(PEER, new Heartbeats.Grant(5_000, 1, 10, STAMP, 0, 0), 1_000);
    assertEquals(0, heartbeats.roundTrips().toMajority());
    heartbeats.granted(PEER, new Heartbeats.Grant(970, 1, 10, STAMP, 0, 0), 1_000);
    assertEquals(30, heartbeats.roundTrips().toMajority());
  }

  @Test
  void newsOfAGroupIsRepeatedUntilItIsAcknowledged() {
    heartbeats.connected(PEER, 0);
    heartbeats.groups().changed(Plain.progress(7, 70, Participation.VOTES));
    heartbeats.groups().changed(Plain.progress(8, 80, Participation.LEARNS));
    heartbeats.groups().changed(Plain.progress(7, 71, Participation.VOTES));
    List<Heartbeats.GroupProgress> news =
        List.of(
            Plain.progress(8, 80, Participation.LEARNS),
            Plain.progress(7, 71, Participation.VOTES));
    assertEquals(news, beat(1).progress());
    Heartbeats.Heartbeat again = beat(2);
    assertEquals(news, again.progress());
    acknowledge(again);
    assertEquals(List.of(), beat(3).progress());
  }

  /**
   * A peer that was disconnected may have promised a ballot of this node, which keeps it from
   * contending.
   */
  @Test
  void anEndedGroupIsReportedOverEachNewConnection() {
    heartbeats.connected(PEER, 0);
    heartbeats.groups().changed(Plain.progress(7, 70, Participation.VOTES));
    heartbeats.groups().changed(Plain.progress(7, 70, Participation.ENDED));
    List<Heartbeats.GroupProgress> end = List.of(Plain.progress(7, 70, Participation.ENDED));
    assertEquals(end, beat(1).progress());
    acknowledge(beat(1));
    assertEquals(List.of(), beat(2).progress());
    heartbeats.connected(PEER, 3);
    assertEquals(end, beat(3).progress());
  }

  @Test
  void theOldestOfTooManyEndedGroupsIsForgotten() {
    heartbeats.groups().changed(Plain.progress(0, 1, Participation.VOTES));
    for (int group = 1; group <= GroupReports.MAX_ENDED + 1; group++) {
      heartbeats.groups().changed(Plain.progress(group, 1, Participation.ENDED));
    }
    heartbeats.connected(PEER, 0);
    List<Heartbeats.GroupProgress> first = beat(0).progress();
    assertEquals(Plain.progress(0, 1, Participation.VOTES), first.get(0));
    assertEquals(Plain.progress(2, 1, Participation.ENDED), first.get(1));
  }

  @Test
  void allGroupsAreRepeatedOnceInAPeriod() {
    heartbeats.groups().changed(Plain.progress(7, 70, Participation.VOTES));
    heartbeats.connected(PEER, 0);
    acknowledge(beat(0));
    int refreshes = refreshes(20).size();
    assertTrue(refreshes >= 13 && refreshes <= 40, "repeated " + refreshes + " times");
  }

  /** Ten thousand idle groups must not be repeated every few seconds. */
  @Test
  void moreGroupsLengthenTheRefreshPeriod() {
    for (int group = 0; group < 5_000; group++) {
      heartbeats.groups().changed(Plain.progress(group, 1, Participation.VOTES));
    }
    heartbeats.connected(PEER, 0);
    acknowledge(beat(0));
    int refreshes = refreshes(20).size();
    assertTrue(refreshes >= 2 && refreshes <= 8, "repeated " + refreshes + " times");
  }

  @Test
  void aPeerThatIsConnectedAndHeardFromCanSucceedAMaster() {
    Heartbeats.Heartbeat asked = Plain.heartbeat(0, 0, List.of(), -3);
    heartbeats.connected(PEER, 0);
    assertEquals(Map.of(), heartbeats.successors(1), "it was not heard from");
    heartbeats.answer(PEER, 1, asked, 1);
    assertEquals(Map.of(PEER, -3), heartbeats.successors(1));
    assertEquals(Map.of(), heartbeats.successors(1 + LEASE));
    heartbeats.answer(PEER, 1, asked, 2);
    assertEquals(Map.of(PEER, -3), heartbeats.successors(2));
    heartbeats.answer(PEER, 1, Plain.heartbeat(0, 0, List.of(), Heartbeats.CLOSING), 2);
    assertEquals(Map.of(), heartbeats.successors(2), "it closes");
    heartbeats.answer(PEER, 1, asked, 2);
    heartbeats.disconnected(PEER, 2);
    assertEquals(Map.of(), heartbeats.successors(2));
  }

  @Test
  void manyGroupsAreNotRepeatedUntilALaterHeartbeatShowsThatTheyWereLost() {
    for (int group = 0; group < 100; group++) {
      heartbeats.groups().changed(Plain.progress(group, 1, Participation.VOTES));
    }
    heartbeats.connected(PEER, 0);
    assertEquals(100, beat(1).progress().size());

    Heartbeats.Heartbeat later = beat(2);
    assertEquals(List.of(), later.progress());

    acknowledge(later);
    Heartbeats.Heartbeat repeated = beat(3);
    assertEquals(100, repeated.progress().size());

    acknowledge(repeated);
    assertEquals(Plain.heartbeat(4, 100, List.of()), beat(4));
  }
}
