package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link SuspensionDetector} with simulated clocks, and {@link SuspensionClocks} on this
 * machine.
 */
@Tag("real-time")
class SuspensionDetectorTest {

  private static final long MILLIS = 1_000_000;

  /** The clocks of a simulated machine. Time passes only when the test advances it. */
  private static final class Machine implements Clock, SuspensionDetector.Clocks {
    long monotonic = 5_000 * MILLIS;
    long uptime = 7_000 * MILLIS;
    long timeOfDay = 1_700_000_000_000L * MILLIS;
    long readingNanos;
    int readings;

    void run(long nanos) {
      monotonic += nanos;
      suspend(nanos);
    }

    void suspend(long nanos) {
      uptime += nanos;
      timeOfDay += nanos;
    }

    @Override
    public long nanos() {
      return monotonic;
    }

    @Override
    public long timeOfDayNanos() {
      return timeOfDay - timeOfDay % MILLIS;
    }

    @Override
    public long uptimeNanos() {
      readings++;
      run(readingNanos);
      return uptime - uptime % SuspensionDetector.UPTIME_STEP_NANOS;
    }
  }

  private final Machine machine = new Machine();
  private final SuspensionDetector detector = new SuspensionDetector(machine, machine);

  /** Whether a time span that began at this time may have lasted longer than the clock shows. */
  private boolean sleptSince(long begun) {
    return begun <= detector.awakeSince(machine.monotonic);
  }

  @Test
  void aSuspensionIsDetectedAtTheNextCall() {
    long before = machine.monotonic;
    machine.run(30 * MILLIS);
    assertEquals(false, sleptSince(before));
    machine.suspend(Clock.MIN_DETECTED_SUSPENSION_NANOS);
    assertEquals(true, sleptSince(before));
    assertEquals(
        true, sleptSince(machine.monotonic), "a time span that began during the detection");
    machine.run(1);
    assertEquals(false, sleptSince(machine.monotonic));
    assertEquals(true, sleptSince(before));
  }

  @Test
  void shortSuspensionsAddUpUntilTheyAreDetected() {
    long before = machine.monotonic;
    for (int i = 0; i < 8 && !sleptSince(before); i++) {
      machine.run(100 * MILLIS);
      machine.suspend(5 * MILLIS);
    }
    assertTrue(sleptSince(before));
  }

  @Test
  void settingTheTimeOfDayIsNotTakenForASuspension() {
    long before = machine.monotonic;
    for (long by : new long[] {3_600_000, -3_600_000, 15, -15, 1_000}) {
      machine.run(20 * MILLIS);
      machine.timeOfDay += by * MILLIS;
      assertEquals(false, sleptSince(before));
    }
  }

  @Test
  void aSuspensionIsDetectedWithin100MillisecondsIfTheTimeOfDayHidesIt() {
    long before = machine.monotonic;
    machine.suspend(5_000 * MILLIS);
    machine.timeOfDay -= 5_000 * MILLIS;
    machine.run(101 * MILLIS);
    assertEquals(true, sleptSince(before));
  }

  @Test
  void theUptimeIsReadAtMostTenTimesASecond() {
    for (int i = 0; i < 100_000; i++) {
      machine.run(MILLIS / 100);
      detector.awakeSince(machine.monotonic);
    }
    assertTrue(machine.readings <= 11, () -> machine.readings + " readings in a second");
  }

  @Test
  void slowClocksAreNotTakenForASuspension() {
    SplittableRandom random = new SplittableRandom(7);
    long before = machine.monotonic;
    for (int i = 0; i < 10_000; i++) {
      machine.readingNanos = random.nextLong(random.nextInt(10) == 0 ? 50 * MILLIS : MILLIS / 10);
      machine.run(random.nextLong(300 * MILLIS));
      assertEquals(false, sleptSince(before));
    }
  }

  @Test
  void theUptimeOfThisMachineAdvancesWithItsMonotonicClock() throws Exception {
    SuspensionClocks clocks = new SuspensionClocks();
    long begun = System.nanoTime();
    long uptime = clocks.uptimeNanos();
    Thread.sleep(30);
    long passed = clocks.uptimeNanos() - uptime;
    long atMost = System.nanoTime() - begun + SuspensionDetector.UPTIME_STEP_NANOS;
    assertTrue(passed >= 20 * MILLIS && passed <= atMost, passed + " ns, at most " + atMost);
  }

  @Test
  void theUptimeIsParsedAsSecondsAndHundredths() {
    assertEquals(2_703_520 * MILLIS, parse("2703.52 241.69\n"));
    assertEquals(10 * MILLIS, parse("0.01 0.00\n"));
    for (String wrong :
        new String[] {"", "12", "12.3 4", "12.345 6", "-1.00 2", "1.2.3 ", ".12 3"}) {
      assertThrows(NumberFormatException.class, () -> parse(wrong), wrong);
    }
  }

  private static long parse(String text) {
    return SuspensionClocks.parse(text.getBytes(StandardCharsets.US_ASCII));
  }
}
