package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Runs consecutive seeds in parallel, and appends each failure to a file at once. Thread: any. */
final class Explorer {

  /** The numbers of all seeds that have run, and of those that have failed. */
  record Counts(int seeds, int failed) {}

  /** Further failures usually have the same cause. */
  private static final int ENOUGH_FAILURES = 3;

  private static final int MAX_NOTE_LENGTH = 300;

  private final SeedDeadline simulator;
  private final Seed first;
  private final Path failures;
  private final String commit;
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();

  Explorer(SeedDeadline simulator, Seed first, Path failures, String commit) {
    this.simulator = simulator;
    this.first = first;
    this.failures = failures;
    this.commit = commit;
  }

  /** Begins seeds while a condition holds. */
  Counts run(BooleanSupplier continues) throws InterruptedException, ExecutionException {
    Callable<Boolean> worker =
        () -> {
          while (failed.get() < ENOUGH_FAILURES
              && continues.getAsBoolean()
              && !simulator.isExhausted()) {
            Seed seed = new Seed(first.scenario(), first.number() + begun.getAndIncrement());
            SimulatedRun.Result result = simulator.run(seed);
            if (result.failure() != null) {
              recordFailure(result);
            }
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
    return new Counts(begun.get(), failed.get());
  }

  private synchronized void recordFailure(SimulatedRun.Result result) throws IOException {
    failed.incrementAndGet();
    String note = result.failure().replaceAll("\\s+", " ");
    note = note.substring(0, Math.min(note.length(), MAX_NOTE_LENGTH));
    Files.writeString(
        failures,
        Report.command(result.seed()) + " # " + commit + ": " + note + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    System.out.println(Report.of(result));
  }
}
