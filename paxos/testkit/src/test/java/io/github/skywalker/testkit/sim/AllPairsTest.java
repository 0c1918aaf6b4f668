package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.simulation.Draws;
import io.github.skywalker.testkit.sim.scenarios.Pairs;
import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.Subjects;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests that the scenario {@code mixed} reaches each pair for which {@link Pairs} states no
 * obstacle. Of many seeds, it runs only those that have drawn the most missing pairs. {@code
 * -Dseed} selects other seeds.
 */
@Tag("long")
@ExtendWith(SilencedLogs.class)
class AllPairsTest {

  private static final long FIRST_SEED = Long.getLong("seed", 1);
  private static final int CANDIDATES = 5_000;
  private static final int MAX_RUNS = 200;

  @Test
  void eachPairIsReachedOrHasAStatedObstacle() {
    List<Swarm> candidates =
        new ArrayList<>(
            LongStream.range(FIRST_SEED, FIRST_SEED + CANDIDATES)
                .mapToObj(
                    number -> Subjects.swarmOf(new Draws(number), new Seed(Scenario.MIXED, number)))
                .toList());
    Figures figures = new Figures();

    while (figures.of("seeds") < MAX_RUNS) {
      ToLongFunction<Swarm> chances = Pairs.chances(figures);
      Swarm best = Collections.max(candidates, Comparator.comparingLong(chances));
      if (chances.applyAsLong(best) == 0) {
        break;
      }
      candidates.remove(best);
      SimulatedRun.Result result = SeedDeadline.OF_SIMULATOR.run(best.seed);
      assertTrue(result.failure() == null, () -> Report.of(result));
      figures.addAll(result.figures());
    }

    System.out.println("  " + figures.of("seeds") + " seeds were run");
    System.out.println(Pairs.table(figures));
    assertEquals(List.of(), Pairs.unexpected(figures));
  }
}
