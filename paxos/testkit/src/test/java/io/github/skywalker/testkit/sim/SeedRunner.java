package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.scenarios.Pairs;
import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs a range of seeds in parallel and adds up their figures. A large range is split into pieces.
 * If a run is interrupted, the next one skips the pieces that have passed.
 */
final class SeedRunner {

  private static final int PIECE_SEEDS = 500;
  private static final long PROGRESS_NANOS = 3_000_000_000L;
  private static final int MAX_FAILURES_SHOWN = 5;

  /** The result of all seeds. */
  record Outcome(Figures figures, String failures, double seconds) {

    String summary() {
      Figures others = new Figures();
      others.addAll(figures.counts());
      others.counts().keySet().removeIf(Pairs::isPair); // They have a table of their own.
      return String.format(Locale.ROOT, "%n %s%n%s", line(), others.table());
    }

    String line() {
      return String.format(
          Locale.ROOT,
          " %d seeds, %.1f simulated hours, in %.0f s: %.1f seeds a second",
          figures.of("seeds"),
          figures.of("simulated milliseconds") / 3_600_000.0,
          seconds,
          figures.of("seeds") / seconds);
    }
  }

  private final Path directory;
  private final Scenario scenario;
  private final long firstSeed;
  private final int seeds;
  private final boolean resumable;
  private final Figures figures = new Figures();
  private final List<SimulatedRun.Result> failed = new ArrayList<>();

  SeedRunner(Path directory, Scenario scenario, long firstSeed, int seeds, boolean resumable) {
    this.directory = directory;
    this.scenario = scenario;
    this.firstSeed = firstSeed;
    this.seeds = seeds;
    this.resumable = resumable;
  }

  Outcome run() throws IOException {
    long start = System.nanoTime();
    FiguresFile file =
        new FiguresFile(directory.resolve(scenario.name()), resumable ? Sources.fingerprint() : "");
    for (long from = firstSeed; from < firstSeed + seeds; from += PIECE_SEEDS) {
      int seedCount = (int) Math.min(PIECE_SEEDS, firstSeed + seeds - from);
      Figures known = resumable ? file.read(from, seedCount) : null;
      if (known == null) {
        int failedBefore = failed.size();
        known = runPiece(from, seedCount);
        if (resumable && failed.size() == failedBefore) {
          file.write(from, seedCount, known);
        }
      }
      figures.addAll(known.counts());
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return new Outcome(figures, reports(), seconds);
  }

  private Figures runPiece(long from, int seedCount) {
    Figures piece = new Figures();
    AtomicLong next = new AtomicLong(from);
    Progress progress = new Progress(from, seedCount);
    List<Thread> workers = new ArrayList<>();
    int count = Math.max(1, Math.min(seedCount, SeedDeadline.WORKERS));
    for (int i = 0; i < count; i++) {
      Thread worker =
          new Thread(
              () -> {
                for (long number = next.getAndIncrement();
                    number < from + seedCount;
                    number = next.getAndIncrement()) {
                  Seed seed = new Seed(scenario, number);
                  SimulatedRun.Result result = SeedDeadline.OF_SIMULATOR.run(seed);
                  synchronized (piece) {
                    piece.addAll(result.figures());
                    if (result.failure() != null) {
                      failed.add(result);
                      System.out.println("  seed " + seed + " failed: " + result.failure());
                    }
                    progress.done();
                  }
                }
              },
              "simulation-" + i);
      worker.start();
      workers.add(worker);
    }
    workers.forEach(SeedRunner::join);
    return piece;
  }

  private static void join(Thread worker) {
    try {
      worker.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted", e);
    }
  }

  /** Describes the first seeds that failed. */
  private String reports() {
    StringBuilder text = new StringBuilder();
    failed.sort(Comparator.comparingLong(result -> result.seed().number()));
    failed.stream().limit(MAX_FAILURES_SHOWN).map(Report::of).forEach(text::append);
    if (failed.size() > MAX_FAILURES_SHOWN) {
      text.append("\nall that failed: ")
          .append(failed.stream().map(SimulatedRun.Result::seed).toList());
    }
    return text.toString();
  }

  /** Prints from time to time how many seeds are done. */
  private static final class Progress {
    private final long from;
    private final int seedCount;
    private int done;
    private long printedAt = System.nanoTime();

    Progress(long from, int seedCount) {
      this.from = from;
      this.seedCount = seedCount;
    }

    void done() {
      done++;
      if (System.nanoTime() - printedAt > PROGRESS_NANOS) {
        printedAt = System.nanoTime();
        System.out.printf(
            Locale.ROOT, "  seeds %d to %d: %d done%n", from, from + seedCount - 1, done);
      }
    }
  }
}
