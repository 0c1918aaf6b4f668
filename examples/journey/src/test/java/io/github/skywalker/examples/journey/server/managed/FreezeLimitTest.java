package io.github.skywalker.examples.journey.server.managed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FreezeLimitTest {
  private final FreezeLimit limit = new FreezeLimit();

  @Test
  void theTimeStaysWhileTheBacklogFallsUnevenly() {
    for (int freeze = 0; freeze < 100; freeze++) {
      limit.begin(-10 * freeze + 25 * (freeze % 3));
    }
    assertEquals(400, limit.millis());
  }

  @Test
  void theTimeRisesUntilTheBacklogFallsAndOnlyForTheseSlots() {
    long backlog = 1000;
    for (int freeze = 0; freeze < 100; freeze++) {
      limit.begin(backlog);
      backlog += 1000 - limit.millis();
    }
    assertEquals(1600, limit.millis());
    limit.reset();
    assertEquals(400, limit.millis());
  }
}
