package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the estimate of the round trip to a majority. */
class RoundTripsTest {

  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final RoundTrips times = new RoundTrips();

  @Test
  void theFastestNodesOfAMajorityCount() {
    assertEquals(0, times.toMajority());
    times.answered(2, 0, 70);
    assertEquals(70, times.toMajority());
    times.answered(3, 0, 20);
    assertEquals(20, times.toMajority(), "one other of two");
    times.answered(4, 0, 50);
    times.answered(5, 0, 90);
    assertEquals(50, times.toMajority(), "two others of four");
  }

  @Test
  void theShortestTimeOfTheLastMinutesCounts() {
    times.answered(2, 0, 10);
    times.answered(2, 100, 200);
    assertEquals(10, times.toMajority());
    times.answered(2, MINUTE, MINUTE + 50);
    assertEquals(10, times.toMajority(), "the former minute counts");
    times.answered(2, 3 * MINUTE, 3 * MINUTE + 60);
    assertEquals(50, times.toMajority());
  }
}
