package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.testkit.sim.world.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The search for new failing seeds. Only {@code .ci/explore} runs it, and sets its properties. */
@ExtendWith(SilencedLogs.class)
final class Exploration {

  @Test
  void noFailureIsRecorded() throws Exception {
    Path failures = Path.of("src/test/resources", SeedList.OPEN);
    long first = ThreadLocalRandom.current().nextLong(1L << 24, 1L << 40);
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("explore.minutes"));
    String commit = System.getProperty("explore.commit");

    Map<Scenario, Integer> counts =
        new Explorer(SeedDeadline.OF_SIMULATOR, scenarios(), first, failures, commit)
            .run(() -> System.nanoTime() - end < 0);

    System.out.println("Seeds from " + first + " on, at " + commit + ": " + counts);
    assertEquals(
        "",
        Files.readString(failures).strip(),
        "Correct each failure in "
            + failures.toAbsolutePath()
            + ", and move its line to seeds.txt");
  }

  private static List<Scenario> scenarios() {
    String names = System.getProperty("explore.scenarios", "");
    List<Scenario> all = List.of(Scenario.values());
    try {
      return names.isBlank() ? all : Stream.of(names.split(",", -1)).map(Scenario::named).toList();
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException(
          "\""
              + names
              + "\" has an unknown scenario. Choose from "
              + all.toString().toLowerCase(Locale.ROOT),
          unknown);
    }
  }
}
