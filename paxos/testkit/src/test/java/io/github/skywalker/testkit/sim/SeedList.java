package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the seeds that have failed, each with a comment on the error. */
final class SeedList {

  private SeedList() {}

  /** Returns all recorded seeds, or the last ones if {@code -DnewestSeeds} sets their number. */
  static List<Seed> read() throws IOException {
    List<Seed> all = parse(resource("seeds.txt"));
    return all.subList(
        Math.max(0, all.size() - Integer.getInteger("newestSeeds", all.size())), all.size());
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
