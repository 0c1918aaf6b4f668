package io.github.skywalker.paxos.controllers.masters;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which round trips a node reports. */
class SteadyRoundTripsTest {

  private static final long LEASE = 1_000;

  private long measuredMicros = 30_000;
  private final SteadyRoundTrips trips =
      new SteadyRoundTrips(LEASE, peer -> 1_000 * measuredMicros);

  @Test
  void aPeerIsReportedWhenItHasBeenReachedForALease() {
    assertEquals(Map.of(), trips.report(Set.of(2), 0));
    assertEquals(Map.of(2, 30_000), trips.report(Set.of(2, 3), LEASE));
    assertEquals(Map.of(3, 30_000), trips.report(Set.of(3), 2 * LEASE));
    assertEquals(Map.of(3, 30_000), trips.report(Set.of(2, 3), 3 * LEASE));
  }

  @Test
  void aReportFollowsOnlyLargeChanges() {
    assertEquals(Map.of(), trips.report(Set.of(2), 0));
    assertEquals(Map.of(2, 30_000), after(30_000));
    assertEquals(Map.of(2, 30_000), after(37_000));
    assertEquals(Map.of(2, 30_000), after(24_000));
    assertEquals(Map.of(2, 23_000), after(23_000));
    assertEquals(Map.of(2, 23_000), after(28_000));
    assertEquals(Map.of(2, 30_000), after(30_000));
  }

  private Map<Integer, Integer> after(long micros) {
    measuredMicros = micros;
    return trips.report(Set.of(2), LEASE);
  }
}
