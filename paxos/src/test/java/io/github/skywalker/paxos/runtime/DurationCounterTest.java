package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.NodeStatistics.Durations;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the histogram of durations. */
class DurationCounterTest {

  private final DurationCounter counter = new DurationCounter();

  @Test
  void aDurationCountsForAllLimitsThatItDoesNotExceed() {
    for (long nanos : new long[] {0, 125_000, 125_001, 250_000, 1_000_001, 16_384_000_000L}) {
      counter.add(nanos);
    }
    counter.add(16_384_000_001L);
    counter.add(Duration.ofDays(1).toNanos());

    Durations counted = counter.durations();
    Map<Duration, Long> upTo = counted.upTo();
    assertEquals(18, upTo.size());
    assertEquals(2, upTo.get(Duration.ofNanos(125_000)));
    assertEquals(4, upTo.get(Duration.ofNanos(250_000)));
    assertEquals(4, upTo.get(Duration.ofMillis(1)));
    assertEquals(5, upTo.get(Duration.ofMillis(2)));
    assertEquals(6, upTo.get(Duration.ofMillis(16_384)));
    assertEquals(8, counted.count());
  }

  @Test
  void durationsInOneBucketCanBeCountedTogether() {
    counter.add(DurationCounter.bucketOf(3_000_000), 100, 300_000_000);

    Durations counted = counter.durations();
    assertEquals(0, counted.upTo().get(Duration.ofMillis(2)));
    assertEquals(100, counted.upTo().get(Duration.ofMillis(4)));
    assertEquals(Duration.ofMillis(300), counted.total());
  }
}
