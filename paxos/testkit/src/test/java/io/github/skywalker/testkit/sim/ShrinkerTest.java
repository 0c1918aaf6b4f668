package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the shrinker leaves out the acts that a failure does not need. */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class ShrinkerTest {

  @Test
  void atLeastHalfOfTheActsAreLeftOutAndTheFailureStaysTheSame(@TempDir Path directory)
      throws Exception {
    Mutant mutant =
        Mutants.all().stream()
            .filter(each -> each.name().equals("ballot reused after a restart"))
            .findFirst()
            .orElseThrow();
    try (MutantLoader loader = MutantLoader.of(mutant, directory)) {
      Seed seed = new Seed(Scenario.SWARM, 1);
      while (loader.failureOf(seed) == null) {
        seed = new Seed(Scenario.SWARM, seed.number() + 1);
      }

      List<?> shrunk = loader.shrunk(seed);

      System.out.println("  seed " + seed + ", " + mutant + ":");
      shrunk.forEach(line -> System.out.println("    " + line));
      // The first line begins with the numbers of remaining acts and of all acts. The last line is
      // the failure.
      int left = shrunk.size() - 2;
      String[] words = shrunk.get(0).toString().split(" ", -1);
      assertEquals(left, Integer.parseInt(words[0]));
      assertTrue(left <= Integer.parseInt(words[2]) / 2, shrunk.toString());
      String last = shrunk.get(shrunk.size() - 1).toString();
      String invariant = loader.failureOf(seed).replaceFirst("(?s): .*", "");
      assertTrue(last.startsWith("breaks " + invariant), last);
      assertEquals(shrunk, loader.shrunk(seed));
    }
  }

  @Test
  void aSeedThatDoesNotFailIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> Scenarios.shrinker(Seed.parse("1")));
  }
}
