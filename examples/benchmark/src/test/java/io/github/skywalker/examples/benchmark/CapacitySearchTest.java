package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the search with a cluster that answers nothing during some measurements. */
class CapacitySearchTest {

  private int round;

  /** The cluster carries 1,000 proposals a second, except from one round to another. */
  private double findWithPause(int from, int to) throws IOException {
    return CapacitySearch.find((purpose, rate) -> {
      round++;
      assertTrue(round < 100, "The search does not end");
      return round >= from && round <= to ? 0 : Math.min(rate, 1_000);
    });
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "3, 3", "1, 4", "4, 5"})
  void aPauseDoesNotChangeTheResult(int from, int to) throws IOException {
    assertEquals(1_000, findWithPause(from, to));
  }

  @Test
  void aClusterThatNeverAnswersIsReported() {
    IOException failure =
        assertThrows(IOException.class, () -> findWithPause(1, Integer.MAX_VALUE));
    assertTrue(failure.getMessage().contains("answered no proposal"), failure.getMessage());
  }
}
