package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.world.Seed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads {@code seeds.txt}: the seeds that failed once, each with a comment on the error. */
final class SeedList {

  private SeedList() {}

  static List<Seed> read() throws IOException {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                SeedList.class.getResourceAsStream("/seeds.txt"), StandardCharsets.UTF_8))) {
      return lines
          .lines()
          .map(line -> line.replaceFirst("#.*", "").strip())
          .filter(line -> !line.isEmpty())
          .map(Seed::parse)
          .toList();
    }
  }
}
