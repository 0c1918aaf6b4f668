package io.github.skywalker.paxos.stages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.monitoring.PeerGroups;
import io.github.skywalker.paxos.peers.Heartbeats;
import io.github.skywalker.paxos.peers.Participation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The part of the log of node 1 that stays for node 2. Rule C13. */
final class SlowMembersTest {
  private static final int GROUP = 7;
  private static final long CLEANED = 50;
  private static final long CHOSEN = 100;
  private static final long NOTHING_STAYS = Long.MAX_VALUE;
  private static final Membership MEMBERS =
      Membership.founding(
          List.of(new Member(1, "127.0.0.1", 7001), new Member(2, "127.0.0.1", 7002)));

  private final PeerGroups peers = new PeerGroups();
  private final SlowMembers slow = new SlowMembers(1, peers);

  private void report(long instance) {
    var mark = new Heartbeats.GroupProgress(GROUP, instance, Participation.VOTES);
    peers.heard(2, 1, new Heartbeats.Heartbeat(instance, instance, List.of(mark)), false);
  }

  private long keptAfter(int second) {
    slow.beginRound();
    return slow.leastInstance(GROUP, MEMBERS, CLEANED, CHOSEN, TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void theLogWaitsThirtySecondsForAStoppedMember() {
    report(60);
    peers.disconnected(2);

    assertEquals(60, keptAfter(0));
    assertEquals(60, keptAfter(29));
    assertEquals(NOTHING_STAYS, keptAfter(30));
  }

  @Test
  void theWholeLogWaitsThirtySecondsForAMemberThatWasNotHeard() {
    assertEquals(0, keptAfter(0));
    assertEquals(0, keptAfter(29));
    assertEquals(NOTHING_STAYS, keptAfter(30));
    assertEquals(NOTHING_STAYS, keptAfter(31));
  }

  @Test
  void progressBeginsTheWaitAgain() {
    report(60);
    assertEquals(60, keptAfter(0));
    report(70);

    assertEquals(70, keptAfter(20));
    assertEquals(70, keptAfter(49));
  }

  @Test
  void theLogDoesNotWaitForAMemberThatNeedsACheckpoint() {
    report(CLEANED - 1);

    assertEquals(NOTHING_STAYS, keptAfter(0));
  }

  /** Rule C15. */
  @Test
  void aMemberIsLeftBehindAfterThirtySecondsUntilItMakesProgress() {
    report(CLEANED - 1);
    keptAfter(0);
    keptAfter(29);
    assertEquals(Set.of(), slow.leftBehind());
    keptAfter(30);
    assertEquals(Set.of(2), slow.leftBehind());

    report(CHOSEN - 1);
    keptAfter(31);

    assertEquals(Set.of(), slow.leftBehind());
  }
}
