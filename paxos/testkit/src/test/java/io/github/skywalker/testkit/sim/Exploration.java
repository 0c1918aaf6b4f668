package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A job of {@code .ci/explore}, which runs new seeds of one scenario. The name of this class keeps
 * it out of the normal tests.
 */
@ExtendWith(SilencedLogs.class)
final class Exploration {

  private static final Duration TIME = Duration.ofSeconds(40);

  @Test
  void noNewSeedFails() throws Exception {
    Seed first =
        new Seed(Scenario.named(System.getProperty("scenario")), Long.getLong("firstSeed"));
    Path failures = Path.of(System.getProperty("explore.failures", "target/failed-seeds.txt"));
    String commit = System.getProperty("explore.commit", "this commit");
    long end = System.nanoTime() + TIME.toNanos();

    Explorer.Counts counts =
        new Explorer(SeedDeadline.OF_SIMULATOR, first, failures, commit)
            .run(() -> System.nanoTime() - end < 0);

    System.out.println(counts.seeds() + " seeds have run, from " + first + " on.");
    assertEquals(0, counts.failed(), "The failed seeds are in " + failures.toAbsolutePath());
  }
}
