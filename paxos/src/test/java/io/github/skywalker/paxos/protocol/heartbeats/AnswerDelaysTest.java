package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AnswerDelaysTest {

  private static final long MILLIS = 1_000_000;

  private final AnswerDelays delays = new AnswerDelays(2_000 * MILLIS);
  private long now;

  /** Sends heartbeats 400 ms apart, which nodes 2, 3, … answer after these times. */
  private void beat(int times, long... millis) {
    for (int i = 0; i < times; i++) {
      now += 400 * MILLIS;
      for (int peer = 0; peer < millis.length; peer++) {
        delays.answered(peer + 2, now, now + millis[peer] * MILLIS);
      }
    }
  }

  @Test
  void aPeerIsSlowWhileHalfOfItsAnswersAreLate() {
    beat(10, 1, 1);
    beat(4, 501, 1);
    assertEquals(Map.of(), delays.slowPeers());
    beat(1, 501, 1);
    assertEquals(Map.of(2, 500), delays.slowPeers());
    beat(6, 1, 1);
    assertEquals(Map.of(), delays.slowPeers());
  }

  @Test
  void oneLongPauseMakesNoPeerSlow() {
    beat(10, 1, 1);
    for (long left = 20_000; left > 0; left -= 400) {
      beat(1, left, 1);
      assertEquals(Map.of(), delays.slowPeers());
    }
  }

  @Test
  void pausesThatAreTenAnswersApartMakeNoPeerSlow() {
    for (int pause = 0; pause < 3; pause++) {
      beat(11, 1, 1);
      for (long left = 4_000; left > 0; left -= 400) {
        beat(1, left, 1);
        assertEquals(Map.of(), delays.slowPeers());
      }
    }
  }

  @Test
  void aDistantPeerIsNotSlow() {
    beat(20, 300, 1);
    assertEquals(Map.of(), delays.slowPeers());
  }

  @Test
  void noPeerIsSlowDuringOrAfterALoadOnAll() {
    beat(10, 1, 1);
    beat(10, 400, 300);
    assertEquals(Map.of(), delays.slowPeers());
    beat(1, 400, 1);
    for (int i = 0; i < 10; i++) {
      beat(1, 1, 1);
      assertEquals(Map.of(), delays.slowPeers());
    }
  }

  @Test
  void noPeerIsSlowWhenALoadOnAllHasLastedForHalfOfTheAnswers() {
    beat(10, 1, 1);
    beat(3, 251, 1);
    beat(2, 251, 251);
    assertEquals(Map.of(), delays.slowPeers());
  }

  @Test
  void aNodeThatIsLateItselfCallsNoPeerSlow() {
    beat(10, 1, 1);
    beat(10, 400, 1);
    for (int i = 0; i < 10; i++) {
      delays.beat(200 * MILLIS);
    }
    assertEquals(Map.of(), delays.slowPeers());
  }

  @Test
  void aSinglePeerIsNeverSlow() {
    beat(10, 1);
    beat(10, 900);
    assertEquals(Map.of(), delays.slowPeers());
  }

  @Test
  void aPeerIsReachedForALeaseAfterItsAnswerOrUntilItIsDisconnected() {
    beat(1, 0, 1_500, 1_500);
    delays.disconnected(4);
    assertEquals(Set.of(2, 3), delays.reached(now + 1_999 * MILLIS));
    assertEquals(Set.of(3), delays.reached(now + 2_000 * MILLIS));
  }
}
