package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.paxos.ManagedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the rate of writes with and without a history, in alternating rounds on the same three
 * nodes. The property {@code writes} sets the size of a round.
 */
@Tag("real-time")
@Tag("extended")
@Timeout(900)
class HistoryCostTest {
  private static final int WRITES = Integer.getInteger("writes", 2000);
  private static final int ROUNDS = 6;
  private static final int WINDOW = 256;

  @Test
  void writesWithAndWithoutAHistory(@TempDir Path directory) throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed ->
              managed
                  .groupType("with", group -> group.machine(Shelves::new))
                  .groupType(
                      "without", group -> group.machine(Shelves::new).historyTime(Duration.ZERO));
      cluster.startFirst(3);
      List<Double> ratios = new ArrayList<>();
      for (String type : List.of("with", "without")) {
        cluster.node(0).shards(type).create(type, 4, 3).join();
      }
      for (int round = 0; round < ROUNDS; round++) {
        double without = rate(Shelves.SERVICE.on(cluster.node(0).shards("without")), round);
        double with = rate(Shelves.SERVICE.on(cluster.node(0).shards("with")), round);
        System.out.printf("%,.0f writes/s without a history, %,.0f with it%n", without, with);
        ratios.add(with / without);
      }
      System.out.printf(
          "median ratio without the first round %.2f; %d bytes of history for each write%n",
          ratios.stream().skip(1).sorted().toList().get(ROUNDS / 2 - 1),
          bytesIn(cluster.dataDirectory(0).resolve("history")) / ((long) ROUNDS * WRITES));
    }
  }

  private static double rate(ServiceShards shelves, int round) throws InterruptedException {
    Semaphore room = new Semaphore(WINDOW);
    AtomicInteger failures = new AtomicInteger();
    long start = System.nanoTime();
    for (int i = 0; i < WRITES; i++) {
      room.acquire();
      var _ =
          shelves
              .call(
                  new Shelves.Put(
                      "tenant-" + i % 100, "title-" + i % 9973, round + i, "x".repeat(100)))
              .whenComplete((_, failure) -> {
                failures.addAndGet(failure == null ? 0 : 1);
                room.release();
              });
    }
    room.acquire(WINDOW);
    assertEquals(0, failures.get());
    return WRITES * 1e9 / (System.nanoTime() - start);
  }

  private static long bytesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
