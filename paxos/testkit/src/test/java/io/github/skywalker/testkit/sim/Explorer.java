package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Runs seeds in parallel, and appends each failure to a file at once. All scenarios get about the
 * same time. Guarded by {@code this}.
 */
final class Explorer {

  private static final int MAX_NOTE_LENGTH = 300;

  private final SeedDeadline simulator;
  private final Path failures;
  private final String commit;
  private final Map<Scenario, Long> spentNanos = new EnumMap<>(Scenario.class);
  private final Map<Scenario, Integer> counts = new EnumMap<>(Scenario.class);
  private long nextNumber;

  Explorer(
      SeedDeadline simulator,
      List<Scenario> scenarios,
      long firstNumber,
      Path failures,
      String commit) {
    this.simulator = simulator;
    this.nextNumber = firstNumber;
    this.failures = failures;
    this.commit = commit;
    scenarios.forEach(scenario -> spentNanos.put(scenario, 0L));
  }

  /** Begins seeds while a condition holds. Returns the number of seeds of each scenario. */
  Map<Scenario, Integer> run(BooleanSupplier continues)
      throws InterruptedException, ExecutionException {
    Callable<Boolean> worker =
        () -> {
          while (continues.getAsBoolean() && !simulator.isExhausted()) {
            long start = System.nanoTime();
            SimulatedRun.Result result = simulator.run(next());
            note(result, System.nanoTime() - start);
          }
          return true;
        };
    ExecutorService workers = Executors.newFixedThreadPool(SeedDeadline.WORKERS);
    try {
      for (Future<Boolean> each :
          workers.invokeAll(Collections.nCopies(SeedDeadline.WORKERS, worker))) {
        each.get();
      }
    } finally {
      workers.shutdownNow();
    }
    return counts;
  }

  private synchronized Seed next() {
    Scenario least = Collections.min(spentNanos.entrySet(), Map.Entry.comparingByValue()).getKey();
    spentNanos.merge(least, 1L, Long::sum); // The first seeds differ in their scenarios.
    return new Seed(least, nextNumber++);
  }

  private synchronized void note(SimulatedRun.Result result, long nanos) throws IOException {
    spentNanos.merge(result.seed().scenario(), nanos, Long::sum);
    counts.merge(result.seed().scenario(), 1, Integer::sum);
    if (result.failure() != null) {
      String note = result.failure().replaceAll("\\s+", " ");
      note = note.substring(0, Math.min(note.length(), MAX_NOTE_LENGTH));
      Files.writeString(
          failures,
          result.seed() + " # " + commit + ": " + note + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      System.out.println(Report.of(result));
    }
  }
}
