package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the length of a grant at its holder, for clocks that drift. */
class LeaseTimeTest {

  private static final long SECOND = 1_000_000_000;

  /** The most by which chrony changes the rate of a clock, with its default configuration. */
  private static final double CHRONY = 83_333.333e-6;

  /** More than the error of an oscillator within its specification. */
  private static final double OSCILLATOR = 500e-6;

  @Test
  void theDefaultCoversTwoClocksThatAreSlewedInOppositeDirections() {
    NodeOptions defaults =
        NodeOptions.builder()
            .self(Member.parse("1=127.0.0.1:7101"))
            .dataDirectory(Path.of("unused"))
            .build();
    long granted = defaults.lease().toNanos();
    long counted = new LeaseTime(defaults.maxClockDriftPpm(), 0).counted(granted);

    double bound = granted / (1 + CHRONY + OSCILLATOR);
    double reliedOn = counted / (1 - CHRONY - OSCILLATOR);
    assertTrue(reliedOn <= bound, reliedOn + " ns of true time, of " + bound);
    assertTrue(2 * defaults.heartbeatPeriod().toNanos() < counted * 0.6, "two may be lost");
  }

  @Test
  void theGrantEndsFirstAtItsHolderForAllClocksWithinTheBound() {
    SplittableRandom random = new SplittableRandom(3);
    for (int i = 0; i < 100_000; i++) {
      int ppm = random.nextInt(1_000_001);
      long granted = 1 + random.nextLong(3_600 * SECOND);
      long counted = new LeaseTime(ppm, 0).counted(granted);
      // The time on the holder's clock when the grant ends on the faster clock of the giver.
      double end = granted / (1 + ppm * 1e-6);
      assertTrue(counted <= end + 1e-3, () -> ppm + " ppm of " + granted + " ns");
      assertTrue(counted >= end - 2, () -> ppm + " ppm of " + granted + " ns");
    }
  }

  @Test
  void unnoticedSuspensionsAreSubtracted() {
    assertEquals(SECOND - 5, new LeaseTime(0, 5).counted(SECOND));
    assertEquals(SECOND / 2 - 5, new LeaseTime(1_000_000, 5).counted(SECOND));
  }
}
