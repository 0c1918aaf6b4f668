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
  void failuresAndExceptionsAreAppendedWithTheirCommandAndCommit() throws Exception {
    Path file = Files.writeString(directory.resolve("failed"), "earlier\n");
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

    Explorer.Counts counts =
        new Explorer(simulator, new Seed(Scenario.LEASES, 10), file, "abc123")
            .run(() -> left.getAndDecrement() > 0);

    assertEquals(new Explorer.Counts(10, 2), counts);
    List<String> lines = Files.readAllLines(file).stream().sorted().toList();
    assertEquals(3, lines.size());
    assertEquals("earlier", lines.get(0));
    assertEquals(
        "mvn -pl paxos/testkit -am package -Dtest='SimulationTest#noSeed*' -Dscenario=leases"
            + " -DfirstSeed=12 -Dseeds=1 # abc123: two lines",
        lines.get(1));
    assertTrue(lines.get(2).matches(".* -DfirstSeed=15 .*a scripted exception.*"), lines.get(2));
  }

  @Test
  void seedsThatHangFailAtTheirDeadlineAndEndTheSearch() throws Exception {
    Path file = directory.resolve("failed");
    CompletableFuture<String> never = new CompletableFuture<>();
    SeedDeadline simulator =
        new SeedDeadline(Duration.ofMillis(50), seed -> result(seed, never.join()));
    try {
      var _ = new Explorer(simulator, new Seed(Scenario.SWARM, 1), file, "abc123").run(() -> true);

      assertTrue(Files.readString(file).contains("no end within"));
      assertTrue(simulator.run(Seed.parse("7")).failure().contains("not run"));
    } finally {
      never.complete(null);
    }
  }
}
