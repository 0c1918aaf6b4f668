package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the simulator finds the error of each broken variant of the protocol. By default, each
 * variant runs with the seeds that are known to find its error.
 *
 * <p>With {@code -Dmutants=full}, each variant runs with new seeds from several starting seeds
 * until the error is found, and the medians are reported and checked. With {@code -Dmutants=noted},
 * known seeds that no longer find the error are replaced in the sources. {@code -Dmutant=grant}
 * runs only the variants with this text in their names, and {@code -Dmutants.file=leases.txt} those
 * of one file. {@code -Dmutants.parts=4} runs a quarter of them, which {@code -Dmutants.part}
 * selects.
 */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class MutantTest {

  private static final boolean FULL = "full".equals(System.getProperty("mutants"));
  private static final boolean NOTED = "noted".equals(System.getProperty("mutants"));
  private static final String NAME_FILTER = System.getProperty("mutant", "");
  private static final String FILE = System.getProperty("mutants.file");
  private static final int PARTS = Integer.getInteger("mutants.parts", 1);
  private static final long PART = Long.getLong("mutants.part", 0) % PARTS;
  private static final int TRIALS = 5;
  private static final int MAX_SEEDS = 600;
  private static final int MAX_MEDIAN_SEEDS = 200;

  /**
   * The result of a search.
   *
   * @param seeds the number of seeds that were run
   * @param seed the seed that has found the error; null if none has
   * @param failure the error that was found; null if none was
   */
  private record Found(int seeds, Seed seed, String failure) {}

  /** Variants without known seeds run only with {@code -Dmutants=full}. */
  static List<Mutant> mutants() throws IOException {
    List<Mutant> candidates = FILE == null ? Mutants.all() : Mutants.in(FILE);
    return candidates.stream()
        .filter(mutant -> mutant.name().contains(NAME_FILTER))
        .filter(mutant -> Math.floorMod(mutant.name().hashCode(), PARTS) == PART)
        .filter(mutant -> FULL || !mutant.seeds().isEmpty())
        .toList();
  }

  /** Several variants run at once, as each has its own class loader. */
  @ParameterizedTest
  @MethodSource("mutants")
  @Execution(ExecutionMode.CONCURRENT)
  void theSimulatorFindsTheErrorOfEachVariant(Mutant mutant, @TempDir Path directory)
      throws Exception {
    try (MutantLoader loader = MutantLoader.of(mutant, directory)) {
      if (FULL) {
        findFromSeveralStarts(mutant, loader);
      } else {
        findByKnownSeeds(mutant, loader);
      }
    }
  }

  /**
   * Runs the known seeds, and if none of them finds the error, the first seeds. Any change of the
   * sources may change the errors that a seed finds.
   */
  private static void findByKnownSeeds(Mutant mutant, MutantLoader loader) throws Exception {
    for (Seed seed : mutant.seeds()) {
      if (failureOf(loader, seed) != null) {
        assertPassesWithoutVariant(seed);
        return;
      }
    }
    // Seeds of a scenario take little time, so more of them are tried before the build fails.
    int most = mutant.scenario().isSwarm() ? MAX_MEDIAN_SEEDS : MAX_SEEDS;
    System.out.println(
        "  " + mutant + ": its seeds are outdated; trying up to " + most + " others");
    Found found = find(mutant, loader, 1, most);
    if (found.failure == null) {
      fail("not found by " + mutant.seeds() + ", nor by the first " + most + " seeds");
    }
    assertPassesWithoutVariant(found.seed);
    System.out.println(
        "  " + mutant + ": found by seed " + found.seed + ", not by " + mutant.seeds());
    if (NOTED) {
      Mutants.replaceSeeds(mutant, found.seed);
    }
  }

  private static void assertPassesWithoutVariant(Seed seed) {
    assertNull(Scenarios.failureOf(seed.toString()), seed + " also fails without the variant");
  }

  private static void findFromSeveralStarts(Mutant mutant, MutantLoader loader) throws Exception {
    List<Integer> needed = new ArrayList<>();
    List<Seed> seeds = new ArrayList<>();
    String failure = "";
    for (int trial = 0; trial < TRIALS; trial++) {
      Found found = find(mutant, loader, 1 + trial * (long) MAX_SEEDS, MAX_SEEDS);
      needed.add(found.seeds);
      if (found.failure != null) {
        seeds.add(found.seed);
        failure = found.failure;
      }
    }
    needed.sort(null);
    int median = needed.get(TRIALS / 2);
    System.out.println(
        String.format(
            Locale.ROOT,
            "  %3d  %-60s %s, seeds %s: %.100s",
            median,
            mutant,
            needed,
            seeds,
            failure.lines().findFirst().orElse("not found")));
    boolean held = !mutant.seeds().isEmpty();
    assertTrue(!held || median <= MAX_MEDIAN_SEEDS, () -> mutant + " took " + needed);
  }

  private static Found find(Mutant mutant, MutantLoader loader, long first, int most)
      throws Exception {
    for (int seeds = 1; seeds <= most; seeds++) {
      Seed seed = new Seed(mutant.scenario(), first + seeds - 1);
      String failure = failureOf(loader, seed);
      if (failure != null) {
        return new Found(seeds, seed, failure);
      }
    }
    return new Found(most + 1, null, null);
  }

  /** A mutant may also make the simulator itself throw an exception, which counts as found. */
  private static String failureOf(MutantLoader loader, Seed seed) throws Exception {
    try {
      return loader.failureOf(seed);
    } catch (InvocationTargetException broken) {
      return "the simulator failed: " + broken.getCause();
    }
  }
}
