package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures several systems in turn for several rounds, so that disturbances of the machine affect
 * all of them. Each system has its own JVM, which stays warm. First all cases are measured once
 * without being counted. Then all rounds of a case follow each other, which reduces the work of the
 * JIT compiler during the measurements. The compiler can occupy a processor for milliseconds.
 */
final class Table {

  /**
   * The JVM options, which are the same for all systems. The heap has a fixed size, because a
   * growing heap causes page faults that would affect the results.
   */
  static final List<String> JAVA_OPTIONS = List.of("-Xms3g", "-Xmx3g", "-XX:+AlwaysPreTouch");

  /**
   * The number of groups, the size of a value in bytes, the operations in flight, and their share
   * of reads.
   */
  record Case(int groups, int valueBytes, int window, int readPercent) {
    Case(int groups, int valueBytes, int window) {
      this(groups, valueBytes, window, 0);
    }
  }

  private static final Pattern CASE =
      Pattern.compile("(\\d{1,9})x(\\d{1,9})x(\\d{1,9})(?:r(\\d{1,3}))?");

  /** The cases of the table in README.md. */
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

  private static final List<String> FIGURES =
      List.of(
          "opsPerSec",
          "p50us",
          "p99us",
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
  private final Duration warmup;
  private final Duration duration;
  private final int rounds;
  private final List<Case> cases;
  private final Map<String, List<String>> commands = new LinkedHashMap<>();

  /** Creates a table, and checks all of its workloads. */
  Table(Path data, Duration warmup, Duration duration, int rounds, List<Case> cases) {
    if (rounds < 1) {
      throw new IllegalArgumentException("--rounds must be at least 1; got " + rounds);
    }
    this.data = data;
    this.warmup = warmup;
    this.duration = duration;
    this.rounds = rounds;
    this.cases = cases;
    for (Case each : cases) {
      var unused = workload(each, data);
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

  /**
   * Adds a system.
   *
   * @param name the name in the results
   * @param main the main class of the worker
   */
  void add(String name, String classPath, String main, List<String> javaOptions) {
    List<String> command = new ArrayList<>(ChildProcess.java(classPath));
    command.addAll(1, javaOptions);
    command.add(main);
    command.add("worker");
    commands.put(name, command);
  }

  void run(PrintStream out) throws IOException {
    List<MeasuredSystem> running = new ArrayList<>();
    try {
      for (Map.Entry<String, List<String>> system : commands.entrySet()) {
        String name = system.getKey();
        running.add(MeasuredSystem.start(name, system.getValue(), data.resolve(name)));
      }
      Duration longest = warmup.plus(duration).plus(LONGEST_START);
      for (Case each : cases) {
        measure(running, each, 0, longest, out);
      }
      for (Case each : cases) {
        for (int round = 1; round <= rounds; round++) {
          measure(running, each, round, longest, out);
        }
      }
      print(running, out);
    } finally {
      for (MeasuredSystem system : running) {
        system.close();
      }
    }
  }

  /** Measures one round of a case. Round 0 is not counted. */
  private void measure(
      List<MeasuredSystem> systems, Case each, int round, Duration longest, PrintStream out)
      throws IOException {
    for (MeasuredSystem system : systems) {
      String words = String.join("\t", WorkloadOptions.words(workload(each, system.data())));
      String line = system.measure(each, words, longest, round > 0);
      out.printf("%s %d: %s%n", system.name(), round, line);
    }
  }

  private Workload workload(Case each, Path directory) {
    return new Workload(
        each.groups(),
        each.valueBytes(),
        each.window(),
        warmup,
        duration,
        Workload.Mode.ONE_JVM,
        Workload.ProposeAt.MASTER,
        Workload.Storage.JOURNAL,
        directory,
        each.readPercent() / 100.0,
        Workload.Consistency.LINEARIZABLE,
        0);
  }

  private void print(List<MeasuredSystem> systems, PrintStream out) {
    out.printf(Locale.ROOT, "%nMedians of %d rounds.%n", rounds);
    for (Case each : cases) {
      out.printf(
          Locale.ROOT,
          "%n%d groups, %d B, %d in flight%s%n",
          each.groups(),
          each.valueBytes(),
          each.window(),
          each.readPercent() == 0 ? "" : ", " + each.readPercent() + " % reads");
      double first = 0;
      for (MeasuredSystem system : systems) {
        String failure = system.failure(each);
        if (failure != null) {
          out.printf(Locale.ROOT, "%-10s  %s%n", system.name(), failure);
          continue;
        }
        List<String> found = system.answers(each);
        StringBuilder line = new StringBuilder();
        for (String figure : FIGURES) {
          if (found.get(0).contains(figure)) { // An older build lacks the newer figures.
            line.append(String.format(Locale.ROOT, "  %s %,.2f", figure, median(found, figure)));
          }
        }
        double perSecond = median(found, "opsPerSec");
        first = first == 0 ? perSecond : first;
        out.printf("%-10s%s  ratio %s%n", system.name(), line, Figures.ratio(first, perSecond));
      }
    }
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
