package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.store.FeedLoads.Kind;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the {@link FeedLoads} on several stores in turn. The first store is the library.
 *
 * @param connections the number of connections that the subscribers share
 * @param window the number of puts in flight
 * @param warmup the duration of each turn in a first round that does not count
 */
public record FeedComparison(
    int subscribers, int connections, int window, Duration warmup, Duration duration, int rounds) {
  static final int MAX_CONNECTIONS = 1_000;
  private static final DataSet DATA = new DataSet(10_000, 100);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  public FeedComparison {
    if (connections > MAX_CONNECTIONS) {
      throw new IllegalArgumentException(
          "--connections must be at most " + MAX_CONNECTIONS + "; got " + connections);
    }
    if (window >= DATA.keys()) {
      throw new IllegalArgumentException(
          "--window must be below " + DATA.keys() + "; got " + window);
    }
  }

  /** The figures of one load on one store, for each round. */
  private record Series(String store, Kind kind, ChildProcess worker, List<Double> figures) {
    String name() {
      return store + " " + kind.name().toLowerCase(Locale.ROOT);
    }

    double median() {
      return Figures.median(figures.stream().mapToDouble(Double::doubleValue));
    }

    String show(double figure) {
      return String.format(
          Locale.ROOT,
          kind == Kind.DELAY ? "%-20s%11.3f ms after the answer" : "%-20s%,11.0f per second",
          name(),
          figure);
    }
  }

  /** Measures the stores; see {@link StoreComparison#run}. */
  public void run(Map<String, List<String>> programs, Path directory, PrintStream out)
      throws IOException {
    List<ChildProcess> workers = new ArrayList<>();
    List<Series> all = new ArrayList<>();
    try {
      for (String name : programs.keySet()) {
        out.println(name + ": starting three servers");
        List<String> command = new ArrayList<>(programs.get(name));
        command.addAll(StoreWorker.arguments(directory.resolve(name), DATA, window));
        ChildProcess worker = ChildProcess.start(command);
        List<Kind> kinds =
            workers.isEmpty()
                ? List.of(Kind.values())
                : List.of(Kind.DELAY, Kind.STEADY, Kind.BURST);
        workers.add(worker);
        worker.ask(StoreWorker.FILL);
        kinds.forEach(kind -> all.add(new Series(name, kind, worker, new ArrayList<>())));
      }
      all.sort(Comparator.comparing(Series::kind));
      for (Series each : all) {
        turn("warm-up", each, warmup, out);
      }
      for (int round = 1; round <= rounds; round++) {
        for (Series each : all) {
          each.figures.add(turn("round " + round, each, duration, out));
        }
      }
      report(all, out);
    } finally {
      Endpoints.close(workers);
    }
  }

  private double turn(String label, Series series, Duration time, PrintStream out)
      throws IOException {
    String request =
        Stream.of(FeedLoads.REQUEST, series.kind, Durations.show(time), subscribers, connections)
            .map(String::valueOf)
            .collect(Collectors.joining(" "));
    String[] answer = series.worker.ask(request, time.plus(PATIENCE)).split(" ", 2);
    double figure = Double.parseDouble(answer[0]);
    out.printf("%-9s%s, %s%n", label, series.show(figure), answer[1]);
    return figure;
  }

  private void report(List<Series> all, PrintStream out) {
    all.forEach(each -> out.println("median   " + each.show(each.median())));
    for (Kind kind : List.of(Kind.STEADY, Kind.BURST)) {
      List<Series> stores = select(all, kind);
      stores.stream().skip(1).forEach(other -> out.println(ratio(stores.get(0), other)));
    }
  }

  private static List<Series> select(List<Series> all, Kind kind) {
    return all.stream().filter(each -> each.kind == kind).toList();
  }

  private String ratio(Series one, Series other) {
    DoubleSummaryStatistics ratios =
        IntStream.range(0, rounds)
            .mapToDouble(i -> one.figures.get(i) / other.figures.get(i))
            .summaryStatistics();
    return String.format(
        Locale.ROOT,
        "%s / %s: %s; in single rounds %.2f to %.2f",
        one.name(),
        other.name(),
        Figures.ratio(one.median(), other.median()),
        ratios.getMin(),
        ratios.getMax());
  }
}
