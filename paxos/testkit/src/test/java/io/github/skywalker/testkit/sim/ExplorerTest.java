package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the deadlines and the record of failures, with scripted results in place of simulations.
 */
@Tag("real-time")
final class ExplorerTest {

  @TempDir Path directory;

  private static SimulatedRun.Result result(Seed seed, String failure) {
    return new SimulatedRun.Result(seed, "", failure, 0, "", new TreeMap<>());
  }

  @Test
  void failuresAndExceptionsAreAppendedWithTheirCommitAsSeedsForTheGate() throws Exception {
    Path file = Files.writeString(directory.resolve("failed"), "3 # earlier\n");
    SeedDeadline simulator =
        new SeedDeadline(
            Duration.ofMinutes(1),
            seed -> {
              if (seed.number() == 15) {
                throw new IllegalStateException("a scripted exception");
              }
              return result(seed, seed.number() == 12 ? "two\n  lines" : null);
            });
    AtomicInteger left = new AtomicInteger(10);

    Map<Scenario, Integer> counts =
        new Explorer(simulator, List.of(Scenario.LEASES), 10, file, "abc123")
            .run(() -> left.getAndDecrement() > 0);

    assertEquals(Map.of(Scenario.LEASES, 10), counts);
    assertTrue(Files.readAllLines(file).contains("leases 12 # abc123: two lines"));
    assertEquals(
        Set.of(Seed.parse("3"), Seed.parse("leases 12"), Seed.parse("leases 15")),
        Set.copyOf(SeedList.parse(Files.readString(file))));
  }

  @Test
  void seedsThatHangFailAtTheirDeadlineAndEndTheSearch() throws Exception {
    Path file = directory.resolve("failed");
    CompletableFuture<String> never = new CompletableFuture<>();
    SeedDeadline simulator =
        new SeedDeadline(Duration.ofMillis(50), seed -> result(seed, never.join()));
    try {
      var unused =
          new Explorer(simulator, List.of(Scenario.SWARM), 1, file, "abc123").run(() -> true);

      assertTrue(Files.readString(file).contains("no end within"));
      assertTrue(simulator.run(Seed.parse("7")).failure().contains("not run"));
    } finally {
      never.complete(null);
    }
  }
}
