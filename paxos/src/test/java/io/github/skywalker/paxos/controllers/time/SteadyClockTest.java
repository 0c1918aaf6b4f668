package io.github.skywalker.paxos.controllers.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.util.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which changes of the time of day the groups of a node follow. */
final class SteadyClockTest {
  private static final long MILLI = 1_000_000;
  private static final long START = 1_800_000_000_000L;
  private static final long DAY = 86_400_000;
  private static final long HOLD_MILLIS = SteadyClock.HOLD_NANOS / MILLI;

  private long passed;
  private long ahead;
  private long suspended;

  private final SteadyClock steady =
      new SteadyClock(
          new Clock() {
            @Override
            public long nanos() {
              return passed * MILLI;
            }

            @Override
            public long wallMillis() {
              return START + passed + suspended + ahead;
            }

            @Override
            public long suspendedNanos() {
              return suspended * MILLI;
            }
          });
  private final WallClocks clocks = new WallClocks(steady, 0);

  /**
   * Returns how far the steady clock is ahead of the monotonic one, some time after a heartbeat.
   */
  private long aheadAfter(long millis) {
    steady.advance(clocks);
    passed += millis;
    steady.advance(clocks);
    return steady.millis() - START - passed;
  }

  @Test
  void smallStepsAreFollowedAtOnce() {
    ahead = WallClocks.MAX_STEP_MILLIS;
    assertEquals(ahead, aheadAfter(0));
    ahead = 0;
    assertEquals(0, aheadAfter(0));
  }

  @ParameterizedTest
  @ValueSource(longs = {DAY, -DAY})
  void aJumpIsFollowedWhenItHasLasted(long jump) {
    ahead = jump;
    assertEquals(START, steady.millis(), "also before the next heartbeat");
    assertEquals(0, aheadAfter(HOLD_MILLIS - 1));
    assertEquals(jump, steady.jumpMillis());
    assertEquals(jump, aheadAfter(1));
    assertEquals(0, steady.jumpMillis());
  }

  @Test
  void eachFurtherJumpWaitsAnew() {
    for (long jump : new long[] {DAY, 0, DAY, 2 * DAY}) {
      ahead = jump;
      assertEquals(0, aheadAfter(HOLD_MILLIS - 1));
    }
  }

  @Test
  void aSuspensionIsNoJumpAndExcusesNoLaterOne() {
    suspended = DAY;
    assertEquals(DAY, aheadAfter(0));
    ahead = DAY;
    assertEquals(DAY, aheadAfter(0));
  }

  @Test
  void shortSuspensionsDoNotMakeALongOneAJump() {
    for (long millis : new long[] {40_000, 40_000, DAY}) {
      suspended += millis;
      assertEquals(suspended, aheadAfter(0));
    }
  }

  @Test
  void onlyAResetToTheNewTimeConfirmsAJump() {
    ahead = DAY;
    steady.timeWasReset(START - 5_000);
    assertEquals(0, aheadAfter(0));
    steady.timeWasReset(START + DAY - 5_000);
    assertEquals(DAY, aheadAfter(0));
  }
}
