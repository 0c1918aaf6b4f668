package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.testkit.sim.scenarios.Pairs;
import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Reduction;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.Subjects;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs many seeds of the simulator, and checks that none breaks an invariant. {@code -Dseeds=20000
 * -DfirstSeed=1001} runs more seeds. An interrupted run continues where it stopped, as its figures
 * are kept in {@code target/simulation}. {@code -Dscenario=leases} runs the seeds of a scenario.
 */
@ExtendWith(SilencedLogs.class)
class SimulationTest {

  private static final Scenario SCENARIO = Scenario.named(System.getProperty("scenario", "swarm"));

  private static final long FIRST_SEED = Long.getLong("firstSeed", 1);
  private static final int SEEDS = Integer.getInteger("seeds", 4);

  /** The smallest number of seeds for which the figures are checked. */
  private static final int ENOUGH_SEEDS = 400;

  /** The most seeds of each scenario, unless {@code -DscenarioSeeds} sets their number. */
  private static final int SEEDS_OF_EACH_SCENARIO = 40;

  @Test
  void noSeedBreaksAnInvariant() throws IOException {
    SeedRunner.Outcome outcome = runner(SCENARIO, SEEDS).run();

    System.out.println(outcome.summary());
    assertEquals("", outcome.failures());
    if (SCENARIO.isSwarm() && SEEDS >= ENOUGH_SEEDS) {
      assertHappened(outcome.figures());
    }
    if (SCENARIO == Scenario.MIXED) {
      System.out.println(Pairs.table(outcome.figures()));
    }
  }

  private static SeedRunner runner(Scenario scenario, int seeds) {
    Path directory = Path.of("target", "simulation");
    return new SeedRunner(directory, scenario, FIRST_SEED, seeds, seeds > 500);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SWARM")
  @Tag("extended")
  void noScenarioBreaksAnInvariantAndEachReachesItsSubject(Scenario scenario) throws IOException {
    int seeds = Integer.getInteger("scenarioSeeds", Math.min(SEEDS, SEEDS_OF_EACH_SCENARIO));

    SeedRunner.Outcome outcome = runner(scenario, seeds).run();

    System.out.println("  " + scenario + outcome.line());
    assertEquals("", outcome.failures());
    if (seeds >= SEEDS_OF_EACH_SCENARIO) {
      for (String figure : Subjects.figuresOf(scenario)) {
        long many = outcome.figures().of(figure);
        assertTrue(many / 2 >= seeds, () -> scenario + ", " + figure + ": only " + many);
      }
    }
  }

  /** Without this check, a misspelled name in a bias would have no effect. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SWARM")
  @Tag("extended")
  void eachDrawThatAScenarioNarrowsExists(Scenario scenario) {
    TreeSet<String> narrowed = new TreeSet<>(Subjects.biasOf(scenario).names());
    for (long number = 1; number <= 20 && !narrowed.isEmpty(); number++) {
      narrowed.removeAll(
          Scenarios.run(new Seed(scenario, number), false, Reduction.NOTHING).draws());
    }
    assertEquals(Set.of(), narrowed);
  }

  @ParameterizedTest
  @MethodSource("io.github.skywalker.testkit.sim.SeedList#read")
  @Tag("extended")
  @Execution(ExecutionMode.CONCURRENT)
  void seedsThatOnceFailedPassNow(Seed seed) {
    SimulatedRun.Result result = SeedDeadline.OF_SIMULATOR.run(seed);
    assertTrue(result.failure() == null, () -> Report.of(result));
  }

  /** Checks that each kind of fault and event has happened often enough. */
  private static void assertHappened(Figures figures) {
    assertAll(
        Stream.of(
                "kills",
                "kills with a write in flight",
                "cuts that wander",
                "leaders deposed who do not know it",
                "reads at a leader who is deposed",
                "power cuts",
                "power cuts with a write in flight",
                "power cuts during start",
                "crashes while machines restore",
                "blackouts",
                "stops in good order that ended",
                "pauses",
                "suspensions",
                "partitions",
                "one-way partitions",
                "resets",
                "messages corrupted",
                "disk errors on write",
                "disk errors on sync",
                "full disks",
                "bits rotten",
                "writes misdirected",
                "writes that stopped short",
                "reads misdirected",
                "stale reads",
                "groups found damaged",
                "groups mended by learning",
                "checkpoints offered with names that lead elsewhere",
                "machines that took their time",
                "values read again for machines that lag",
                "membership changes",
                "newest memberships told",
                "retirement: OK",
                "masterships",
                "messages lost",
                "messages repeated",
                "messages repeated in another life",
                "messages out of order",
                "messages dropped by full queues",
                "entries executed",
                "entries cancelled",
                "entries fenced off",
                "entries passed over",
                "read: OK",
                "groups created",
                "groups removed",
                "groups refused since they were removed",
                "proposals timed",
                "seeds without faults")
            .map(figure -> () -> assertAtLeast(figures, figure)));
  }

  private static void assertAtLeast(Figures figures, String figure) {
    long least = Expectations.of(figure, figures.of("seeds"));
    assertTrue(
        figures.of(figure) >= least,
        () -> figure + ": " + figures.of(figure) + ", at least " + least + " expected");
  }
}
