package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.paxos.ManagedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final int ROUNDS = 11;
  private static final int WARM_ROUNDS = 4;
  private static final int WINDOW = 256;

  private static final List<String> TYPES = List.of("with", "without");

  private record Result(double perSecond, double processorMicros) {}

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
      List<Double> rates = new ArrayList<>();
      List<Double> costs = new ArrayList<>();
      for (String type : TYPES) {
        cluster.node(0).shards(type).create(type, 4, 3).join();
      }
      for (int round = 0; round < ROUNDS; round++) {
        Map<String, Result> results = new HashMap<>();
        for (String type : round % 2 == 0 ? TYPES : TYPES.reversed()) {
          results.put(type, write(Shelves.SERVICE.on(cluster.node(0).shards(type)), round));
        }
        System.out.println(results);
        rates.add(results.get("with").perSecond / results.get("without").perSecond);
        costs.add(results.get("with").processorMicros / results.get("without").processorMicros);
      }
      System.out.printf(
          "With a history: %.2f times the rate, %.2f times the processor time, %d bytes a write%n",
          medianOfLater(rates),
          medianOfLater(costs),
          bytesIn(cluster.dataDirectory(0).resolve("history")) / ((long) ROUNDS * WRITES));
    }
  }

  private static double medianOfLater(List<Double> ofRounds) {
    List<Double> sorted = ofRounds.stream().skip(WARM_ROUNDS).sorted().toList();
    return sorted.get(sorted.size() / 2);
  }

  private static long processorNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static Result write(ServiceShards shelves, int round) throws InterruptedException {
    Semaphore room = new Semaphore(WINDOW);
    AtomicInteger failures = new AtomicInteger();
    long start = System.nanoTime();
    long used = processorNanos();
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
    return new Result(
        WRITES * 1e9 / (System.nanoTime() - start), (processorNanos() - used) / 1e3 / WRITES);
  }

  private static long bytesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
