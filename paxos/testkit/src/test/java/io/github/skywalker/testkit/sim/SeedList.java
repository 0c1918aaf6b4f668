package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the seeds that have failed, each with a comment on the error. */
final class SeedList {

  private SeedList() {}

  static List<Seed> read() throws IOException {
    return parse(resource("seeds.txt"));
  }

  private static List<Seed> parse(String text) {
    return text.lines()
        .map(line -> line.replaceFirst("#.*", "").strip())
        .filter(line -> !line.isEmpty())
        .map(Seed::parse)
        .toList();
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = SeedList.class.getResourceAsStream("/" + name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
