package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.meter.Figures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures several systems in turn for several rounds, so that disturbances of the machine affect
 * all of them. Each system has its own JVMs, which stay warm. Its cluster exists only during its
 * measurement, so that it uses no processor during the others. First all cases are measured once
 * without being counted. Then all rounds of a case follow each other, which reduces the work of the
 * JIT compiler during the measurements. The compiler can occupy a processor for milliseconds.
 */
final class Table {

  /**
   * A system in the table.
   *
   * @param command starts its {@link Worker}
   * @param options are added to the options of each workload
   * @param supports tells which cases it can run
   */
  record Entrant(
      String name, List<String> command, List<String> options, Predicate<Case> supports) {}

  /**
   * The times of a table.
   *
   * @param firstWarmup the load that each case gets once, before all rounds
   * @param warmup the time before each measurement
   * @param duration the duration of each measurement
   * @param newJvms whether each measurement has its own JVMs, without the first warm-up
   */
  record Schedule(
      Duration firstWarmup, Duration warmup, Duration duration, int rounds, boolean newJvms) {
    Schedule {
      if (rounds < 1) {
        throw new IllegalArgumentException("--rounds must be at least 1; got " + rounds);
      }
      if (firstWarmup.toMillis() < 100 || firstWarmup.toHours() > 0) {
        throw new IllegalArgumentException(
            "--first-warmup must be at least 100ms, and less than an hour");
      }
    }
  }

  /**
   * The number of groups, the size of a value in bytes, the operations in flight, and their share
   * of reads.
   */
  record Case(int groups, int valueBytes, int window, int readPercent) {
    Case(int groups, int valueBytes, int window) {
      this(groups, valueBytes, window, 0);
    }

    String title() {
      return String.format(
          Locale.ROOT,
          "%d %s, %d B, %d in flight%s",
          groups,
          groups == 1 ? "group" : "groups",
          valueBytes,
          window,
          readPercent == 0 ? "" : ", " + readPercent + " % reads");
    }
  }

  private static final Pattern CASE =
      Pattern.compile("(\\d{1,9})x(\\d{1,9})x(\\d{1,9})(?:r(\\d{1,3}))?");

  /** The default cases. */
  static final List<Case> CASES =
      List.of(
          new Case(1, 100, 1),
          new Case(1, 100, 64),
          new Case(1, 100, 1024),
          new Case(8, 100, 1024),
          new Case(64, 100, 64),
          new Case(64, 100, 1024),
          new Case(1, 1024, 1024),
          new Case(1, 100, 1024, 90));

  private static final List<String> MAIN_FIGURES = List.of("opsPerSec", "p50us", "p99us");

  private static final List<String> FIGURES =
      List.of(
          "readP50us",
          "readP99us",
          "cpuUsPerOp",
          "allocatedBytesPerOp",
          "ofLimit",
          "limitOpsPerSec",
          "syncP50us",
          "syncP99us",
          "busySyncP50us",
          "busySyncP99us",
          "maxus",
          "hiccupMaxUs",
          "diskMaxUs",
          "syncMaxUs",
          "errors");

  /**
   * The time limit for everything except warm-up and measurement: the start of the groups, the
   * elections, and the comparison of the replicas.
   */
  private static final Duration LONGEST_START = Duration.ofMinutes(3);

  private final Path data;
  private final Workload.Mode mode;
  private final Schedule schedule;
  private final List<Case> cases;
  private final Map<String, Entrant> entrants = new LinkedHashMap<>();

  /** Creates a table, and checks all of its workloads. */
  Table(Path data, Workload.Mode mode, Schedule schedule, List<Case> cases) {
    this.data = data;
    this.mode = mode;
    this.schedule = schedule;
    this.cases = cases;
    for (Case each : cases) {
      var _ = workload(each, 1, data);
    }
  }

  /** Parses cases such as {@code 8x100x1024}, or {@code 8x100x1024r90} with 90 % reads. */
  static List<Case> parse(List<String> words) {
    return words.stream().map(Table::parse).toList();
  }

  private static Case parse(String word) {
    Matcher numbers = CASE.matcher(word);
    if (!numbers.matches()) {
      throw new IllegalArgumentException(
          "--cases: expected GROUPSxBYTESxWINDOW, such as 8x100x1024; got " + word);
    }
    return new Case(
        Integer.parseInt(numbers.group(1)),
        Integer.parseInt(numbers.group(2)),
        Integer.parseInt(numbers.group(3)),
        numbers.group(4) == null ? 0 : Integer.parseInt(numbers.group(4)));
  }

  /** Adds a system, and checks its options. The ratios compare the first system with the others. */
  void add(Entrant entrant) {
    if (entrants.putIfAbsent(entrant.name(), entrant) != null) {
      throw new IllegalArgumentException(
          "Two systems are named " + entrant.name() + "; give each its own name with NAME=");
    }
    var _ =
        WorkloadOptions.parse(
            entrant.options().stream().filter(word -> !word.equals(Worker.NO_LIMIT)).toList());
  }

  /** Measures and prints the table. Returns its rates for a {@link ThroughputChart}. */
  Map<String, Map<String, Double>> run(PrintStream out) throws IOException {
    Map<Entrant, MeasuredSystem> running = new LinkedHashMap<>();
    try {
      for (Entrant each : entrants.values()) {
        running.put(
            each, MeasuredSystem.start(each.name(), each.command(), data.resolve(each.name())));
      }
      for (Case each : schedule.newJvms() ? List.<Case>of() : cases) {
        measure(running, each, 0, out);
      }
      for (Case each : cases) {
        for (int round = 1; round <= schedule.rounds(); round++) {
          measure(running, each, round, out);
        }
      }
      out.printf(Locale.ROOT, "%nMedians of %d rounds, mode %s.%n", schedule.rounds(), mode);
      Map<String, Map<String, Double>> rates = new LinkedHashMap<>();
      for (Case each : cases) {
        print(supporting(running, each), each, out);
        rates.put(each.title(), rates(supporting(running, each), each));
      }
      return rates;
    } finally {
      for (MeasuredSystem system : running.values()) {
        system.close();
      }
    }
  }

  private static Map<String, Double> rates(Map<Entrant, MeasuredSystem> systems, Case what) {
    Map<String, Double> rates = new LinkedHashMap<>();
    for (MeasuredSystem system : systems.values()) {
      if (system.failure(what) == null) {
        rates.put(system.name(), median(system.answers(what), "opsPerSec"));
      }
    }
    return rates;
  }

  private static Map<Entrant, MeasuredSystem> supporting(
      Map<Entrant, MeasuredSystem> systems, Case what) {
    Map<Entrant, MeasuredSystem> some = new LinkedHashMap<>(systems);
    some.keySet().removeIf(entrant -> !entrant.supports().test(what));
    return some;
  }

  /** Measures one round of a case. Round 0 is not counted. */
  private void measure(Map<Entrant, MeasuredSystem> systems, Case each, int round, PrintStream out)
      throws IOException {
    for (Map.Entry<Entrant, MeasuredSystem> entry : supporting(systems, each).entrySet()) {
      MeasuredSystem system = entry.getValue();
      Workload work = workload(each, round, system.data());
      List<String> words = new ArrayList<>(WorkloadOptions.words(work));
      words.addAll(entry.getKey().options());
      Duration longest = work.warmup().plus(work.duration()).plus(LONGEST_START);
      String line = system.measure(each, String.join("\t", words), longest, round > 0);
      out.printf("%s %d: %s%n", system.name(), round, line);
      if (schedule.newJvms()) {
        system.restart();
      }
    }
  }

  private Workload workload(Case each, int round, Path directory) {
    return new Workload(
        each.groups(),
        each.valueBytes(),
        each.window(),
        round == 0 ? Duration.ZERO : schedule.warmup(),
        round == 0 ? schedule.firstWarmup() : schedule.duration(),
        mode,
        Workload.ProposeAt.MASTER,
        Workload.Storage.JOURNAL,
        directory,
        each.readPercent() / 100.0,
        Workload.Consistency.LINEARIZABLE,
        0);
  }

  /** Prints the main figures of a case with their ratios, and then all other figures. */
  private void print(Map<Entrant, MeasuredSystem> systems, Case each, PrintStream out) {
    out.printf("%n%s%n", each.title());
    MeasuredSystem first = systems.values().iterator().next();
    out.printf(
        "%-16s%12s%7s%12s%7s%12s%7s  (ratio: %s / this system)%n",
        "", "ops/s", "ratio", "p50 us", "ratio", "p99 us", "ratio", first.name());
    List<String> details = new ArrayList<>();
    for (MeasuredSystem system : systems.values()) {
      String failure = system.failure(each);
      if (failure != null) {
        out.printf("%-16s%s%n", system.name(), failure);
        continue;
      }
      List<String> found = system.answers(each);
      StringBuilder line = new StringBuilder();
      for (String figure : MAIN_FIGURES) {
        double median = median(found, figure);
        String ratio =
            first.failure(each) == null
                ? Figures.ratio(median(first.answers(each), figure), median)
                : "-";
        line.append(String.format(Locale.ROOT, "%,12.0f%7s", median, ratio));
      }
      if (found.stream().anyMatch(answer -> number(answer, "errors") > 0)) {
        line.append("  some operations failed");
      }
      if (mode == Workload.Mode.PROCESSES && !found.get(0).contains(Worker.EARLIER_RUNS)) {
        line.append("  not comparable: this build starts cold JVMs for each measurement");
      }
      out.printf("%-16s%s%n", system.name(), line);
      details.add(details(system.name(), found));
    }
    details.forEach(out::println);
  }

  private static String details(String name, List<String> found) {
    StringBuilder line = new StringBuilder("  " + name + ":");
    for (String figure : FIGURES) {
      if (found.get(0).contains(figure)) { // The limit is optional, and older builds lack figures.
        line.append(String.format(Locale.ROOT, "  %s %,.2f", figure, median(found, figure)));
      }
    }
    return line.toString();
  }

  /** Returns the median of a figure in lines of JSON. */
  static double median(List<String> lines, String figure) {
    return Figures.median(lines.stream().mapToDouble(line -> number(line, figure)));
  }

  private static double number(String line, String figure) {
    Matcher matcher = Pattern.compile("\"" + figure + "\":([-0-9.E]+)").matcher(line);
    if (!matcher.find()) {
      throw new IllegalArgumentException("no " + figure + " in " + line);
    }
    return Double.parseDouble(matcher.group(1));
  }
}
