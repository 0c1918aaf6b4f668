package io.github.skywalker.examples.benchmark.sites;

import java.time.Duration;

/** A cluster with one member at each site, and the same round trip between any two sites. */
public record Layout(int members, Duration roundTrip) {

  @Override
  public String toString() {
    return members + " members, " + roundTrip.toMillis() + " ms";
  }
}
