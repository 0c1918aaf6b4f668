package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Overwrites random keys in several stores in turn. The clusters stay alive between their turns,
 * because each has been filled with all keys.
 *
 * @param window the number of puts in flight
 * @param warmup the load that each store gets once, before all rounds
 * @param duration the duration of each turn
 */
public record StoreComparison(
    DataSet data, int window, Duration warmup, Duration duration, int rounds) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private record Entrant(String name, ChildProcess worker, List<StoreTurn> turns)
      implements Closeable {
    StoreTurn load(Duration time) throws IOException {
      return StoreTurn.parse(worker.ask(Durations.show(time), time.plus(PATIENCE)));
    }

    /** A sum includes the turns with compactions and checkpoints, which a median would hide. */
    StoreTurn total() {
      return turns.stream().reduce(StoreTurn::plus).orElseThrow();
    }

    @Override
    public void close() throws IOException {
      worker.close();
    }
  }

  /**
   * Measures the stores, and prints the rate of the first one divided by that of each other one.
   *
   * @param programs for the name of each store, the command that starts its {@link StoreWorker}
   */
  public void run(Map<String, List<String>> programs, Path directory, PrintStream out)
      throws IOException {
    List<Entrant> entrants = new ArrayList<>();
    try {
      for (String name : programs.keySet()) {
        out.printf(
            Locale.ROOT, "%s: starting three servers, and writing %,d keys%n", name, data.keys());
        List<String> command = new ArrayList<>(programs.get(name));
        command.addAll(StoreWorker.arguments(directory.resolve(name), data, window));
        entrants.add(new Entrant(name, ChildProcess.start(command), new ArrayList<>()));
        entrants.get(entrants.size() - 1).worker.ask(StoreWorker.FILL);
      }
      measure(entrants, out);
      report(entrants, out);
    } finally {
      Endpoints.close(entrants);
    }
  }

  private void measure(List<Entrant> entrants, PrintStream out) throws IOException {
    out.println("warming up each store for " + Durations.show(warmup));
    for (Entrant each : entrants) {
      out.printf("warm-up  %-10s%s%n", each.name, each.load(warmup).show());
    }
    for (int round = 1; round <= rounds; round++) {
      for (Entrant each : entrants) {
        StoreTurn turn = each.load(duration);
        each.turns.add(turn);
        out.printf("round %2d %-10s%s%n", round, each.name, turn.show());
      }
    }
    for (Entrant each : entrants) {
      each.worker.ask(StoreWorker.CHECK, PATIENCE);
    }
  }

  private void report(List<Entrant> entrants, PrintStream out) {
    for (Entrant each : entrants) {
      out.printf("total    %-10s%s%n", each.name, each.total().show());
    }
    Entrant first = entrants.get(0);
    for (Entrant other : entrants.subList(1, entrants.size())) {
      DoubleSummaryStatistics ratios =
          IntStream.range(0, rounds)
              .mapToDouble(i -> first.turns.get(i).perSecond() / other.turns.get(i).perSecond())
              .summaryStatistics();
      out.printf(
          Locale.ROOT,
          "%s / %s: %s; in single rounds %.2f to %.2f%n",
          first.name,
          other.name,
          Figures.ratio(first.total().perSecond(), other.total().perSecond()),
          ratios.getMin(),
          ratios.getMax());
    }
  }
}
