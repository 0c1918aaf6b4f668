package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.examples.service.relay.Link;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Delays each direction by half a round trip. Thread: any. */
final class LongLink implements Link {

  /** A larger overhead comes from a busy machine, and does not last. */
  private static final Duration LARGEST_CORRECTION = Duration.ofMillis(1);

  private final Duration roundTrip;
  private volatile long delayNanos;

  LongLink(Duration roundTrip) {
    this.roundTrip = roundTrip;
    this.delayNanos = roundTrip.toNanos() / 2;
  }

  /**
   * Shortens the delay by the time that timers, wake-ups and system calls add to it.
   *
   * @param measured the shortest round trip that was measured without a correction
   */
  void correct(Duration measured) {
    Duration correction =
        Collections.min(
            List.of(measured.minus(roundTrip), LARGEST_CORRECTION, roundTrip.dividedBy(2)));
    delayNanos = roundTrip.minus(correction).toNanos() / 2;
  }

  @Override
  public long delayNanos() {
    return delayNanos;
  }
}
