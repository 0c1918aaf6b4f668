package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import io.github.skywalker.testkit.sim.scenarios.ClockJumpsRun;
import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs {@code ClockJumps}, with the options {@code -Dseeds} and {@code -DfirstSeed}, and its broken
 * variants.
 */
@ExtendWith(SilencedLogs.class)
class ClockJumpsTest {

  private static final int MAX_SEEDS = 60;

  @Test
  void theTimeSurvivesClocksThatJump() {
    long first = Long.getLong("firstSeed", 1);
    for (long seed = first; seed < first + Integer.getInteger("seeds", 2); seed++) {
      SimulatedRun.Result result = new ClockJumpsRun(seed).play();
      assertNull(
          result.failure(),
          () ->
              "seed "
                  + result.seed().number()
                  + ": "
                  + result.failure()
                  + "\n"
                  + result.configuration()
                  + "\n"
                  + result.timelines());
    }
  }

  static List<Mutant> mutants() throws IOException {
    return Mutants.in("time.txt");
  }

  @Tag("extended")
  @ParameterizedTest
  @MethodSource("mutants")
  void theErrorOfEachVariantIsFound(Mutant mutant, @TempDir Path directory) throws Exception {
    try (MutantLoader loader = MutantLoader.of(mutant, directory)) {
      for (long seed = 1; seed <= MAX_SEEDS; seed++) {
        String failure = loader.failureOfClockJumps(seed);
        if (failure != null) {
          System.out.printf("  %s: seed %d: %.100s%n", mutant, seed, failure);
          return;
        }
      }
      fail("not found by the first " + MAX_SEEDS + " seeds");
    }
  }
}
