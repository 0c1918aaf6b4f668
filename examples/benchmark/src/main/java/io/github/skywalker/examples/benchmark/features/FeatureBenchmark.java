package io.github.skywalker.examples.benchmark.features;

import com.google.common.io.Closer;
import io.github.skywalker.examples.benchmark.meter.Figures;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Times cases beside their floors, and reports them with the worst ratio first. Each round runs all
 * calls and floors once, so that a slow minute of the computer affects only one figure of a row.
 * The jobs follow, and run once.
 */
public final class FeatureBenchmark {
  /** One measurement, with the processor time of each call or row in all processes. */
  private record Figure(double perSecond, double micros) {}

  /** A row of the report, with the figures of its rounds. */
  private record Line(Case subject, List<Figure> figures, List<Figure> ofFloor) {
    double[] ratios() {
      return IntStream.range(0, figures.size())
          .mapToDouble(round -> figures.get(round).perSecond / ofFloor.get(round).perSecond)
          .sorted()
          .toArray();
    }

    double ratio() {
      return Figures.median(DoubleStream.of(ratios()));
    }
  }

  private final List<Case> cases;
  private final PrintWriter progress;
  private final List<Line> lines = new ArrayList<>();
  private final Map<Case, String> failures = new LinkedHashMap<>();

  /** Selects the rows whose names contain a match of a pattern. */
  public FeatureBenchmark(Pattern rows, PrintWriter progress) {
    this.cases = Cases.all().stream().filter(each -> rows.matcher("" + each).find()).toList();
    this.progress = progress;
    if (cases.isEmpty()) {
      throw new IllegalArgumentException(
          "No row matches --rows " + rows + ". \"benchmark features --list\" prints their names.");
    }
  }

  public List<String> names() {
    return cases.stream().map(Case::toString).toList();
  }

  /**
   * Measures the rows on a new cluster. A row that fails does not stop the others.
   *
   * @param warmup the time of each call and floor in a first round that does not count
   */
  public void run(
      Path directory, List<String> javaOptions, Duration warmup, Duration duration, int rounds)
      throws IOException {
    try (Closer closer = Closer.create()) {
      tell("Starting three nodes");
      FeatureCluster cluster = new FeatureCluster(directory, javaOptions, closer);
      timeCalls(cluster, warmup, duration, rounds);
      timeJobs(cluster);
    }
  }

  private void timeCalls(FeatureCluster cluster, Duration warmup, Duration duration, int rounds)
      throws IOException {
    List<Case> rows = cases.stream().filter(each -> !each.isJob()).toList();
    List<Case> loads =
        rows.stream().flatMap(row -> Stream.of(row.floor(), row)).distinct().toList();
    tell("Writing the rows");
    cluster.prepare(loads);
    Map<Case, List<Figure>> figures = new HashMap<>();
    for (int round = warmup.isZero() ? 1 : 0; round <= rounds; round++) {
      String stage = round == 0 ? "warm-up" : "round " + round + " of " + rounds;
      Duration time = round == 0 ? warmup : duration;
      for (int i = 0; i < loads.size(); i++) {
        Case load = loads.get(i);
        if (failures.containsKey(load)) {
          continue;
        }
        try {
          String place = stage + ", " + (i + 1) + " of " + loads.size();
          Figure figure = measure(cluster, place, load, time);
          if (round > 0) {
            figures.computeIfAbsent(load, _ -> new ArrayList<>()).add(figure);
          }
        } catch (IOException failure) {
          failed(load, failure);
        }
      }
    }
    figures.keySet().removeAll(failures.keySet());
    for (Case row : rows) {
      if (figures.containsKey(row) && figures.containsKey(row.floor())) {
        lines.add(new Line(row, figures.get(row), figures.get(row.floor())));
      }
    }
  }

  private void timeJobs(FeatureCluster cluster) {
    List<Case> jobs = cases.stream().filter(Case::isJob).toList();
    for (int i = 0; i < jobs.size(); i++) {
      Case job = jobs.get(i);
      String place = "job " + (i + 1) + " of " + jobs.size();
      try {
        Figure floor = once(place, job.floor(), cluster.fillFor(job));
        lines.add(new Line(job, List.of(once(place, job, cluster.timeJob(job))), List.of(floor)));
      } catch (IOException failure) {
        failed(job, failure);
      }
    }
  }

  private Figure measure(FeatureCluster cluster, String place, Case load, Duration time)
      throws IOException {
    cluster.lapNanos();
    Timing timing = cluster.time(load, time);
    return told(
        place, load, new Figure(timing.perSecond(), cluster.lapNanos() / 1e3 / timing.count()));
  }

  /** The processor time of a job is unknown, because it would include the preparation. */
  private Figure once(String place, Case job, Timing timing) {
    return told(place, job, new Figure(timing.perSecond(), Double.NaN));
  }

  private Figure told(String place, Case subject, Figure figure) {
    tell(String.format(Locale.ROOT, "%s: %s: %,.0f/s", place, subject, figure.perSecond));
    return figure;
  }

  private void failed(Case subject, IOException failure) {
    failures.put(subject, String.valueOf(failure.getMessage()));
    tell("FAILED: " + subject + ": " + failure.getMessage());
  }

  private void tell(String line) {
    progress.println(line);
    progress.flush();
  }

  /** Prints a table in Markdown, and the failures. Returns whether all rows have succeeded. */
  public boolean report(PrintWriter out) {
    out.println(
        "| ratio | in single rounds | row | a second | processor us | floor | a second | processor"
            + " us |");
    out.println("|---:|---|---|---:|---:|---|---:|---:|");
    lines.sort(Comparator.comparingDouble(Line::ratio));
    for (Line line : lines) {
      double[] ratios = line.ratios();
      Case floor = line.subject.floor();
      out.printf(
          Locale.ROOT,
          "| %.3f | %s | %s | %s | %s | %s |%n",
          line.ratio(),
          ratios.length == 1
              ? ""
              : String.format(Locale.ROOT, "%.2f to %.2f", ratios[0], ratios[ratios.length - 1]),
          line.subject,
          cells(line.figures),
          floor.feature()
              + (floor.via() == Via.CLIENT && line.subject.via() != Via.CLIENT ? ", client" : ""),
          cells(line.ofFloor));
    }
    failures.forEach((subject, reason) -> out.println("FAILED: " + subject + ": " + reason));
    out.flush();
    return failures.isEmpty();
  }

  private static String cells(List<Figure> figures) {
    double micros = Figures.median(figures.stream().mapToDouble(Figure::micros));
    return String.format(
        Locale.ROOT,
        "%,.0f | %s",
        Figures.median(figures.stream().mapToDouble(Figure::perSecond)),
        Double.isNaN(micros) ? "" : String.format(Locale.ROOT, "%,.1f", micros));
  }
}
