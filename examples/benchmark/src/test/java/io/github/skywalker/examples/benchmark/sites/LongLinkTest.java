package io.github.skywalker.examples.benchmark.sites;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.relay.Relay;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("real-time")
final class LongLinkTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(20);

  private final LongLink link = new LongLink(ROUND_TRIP);

  @Test
  void noRoundTripIsShorterThanTheDelay() throws IOException {
    try (Relay relay = new Relay();
        LinkProbe probe = new LinkProbe(relay, link)) {
      long shortest = probe.measure(Duration.ofMillis(100)).getValueAtPercentile(1);

      assertTrue(shortest >= ROUND_TRIP.toNanos(), shortest + " ns");
    }
  }

  @Test
  void aCalibrationOnABusyMachineTakesAtMostOneMillisecondOff() throws IOException {
    try (Relay relay = new Relay();
        LinkProbe probe = new LinkProbe(relay, link)) {
      link.correct(ROUND_TRIP.multipliedBy(2));

      long shortest = probe.measure(Duration.ofMillis(100)).getValueAtPercentile(1);

      assertTrue(shortest >= ROUND_TRIP.minusMillis(1).toNanos(), shortest + " ns");
    }
  }
}
