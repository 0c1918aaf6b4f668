package io.github.skywalker.paxos.controllers.masters;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link ClockWatch} hands over groups only after three checks with the same result. */
final class ClockWatchTest {
  private static final long OWN_MILLIS = 1_000_000;

  @Test
  void checksWithoutAMajorityDoNotCountTowardsAWrongClock() {
    WallClocks clocks = new WallClocks(() -> OWN_MILLIS, 0);
    List<Boolean> fitness = new ArrayList<>();
    Member self = new Member(1, "127.0.0.1", 7001);
    ClockWatch watch = new ClockWatch(self, clocks, () -> 0, fitness::add, NodeObserver.NONE);
    clocks.heard(2, OWN_MILLIS + 5_000, 0, 0);
    watch.check();
    watch.check();

    clocks.heard(3, OWN_MILLIS + 5_000, 0, 0);
    watch.check();
    watch.check();
    assertEquals(List.of(), fitness);
    watch.check();
    assertEquals(List.of(false), fitness);
  }
}
