package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.meter.OutputFile;
import io.github.skywalker.examples.benchmark.store.DataSet;
import io.github.skywalker.examples.benchmark.store.RemoteStore;
import io.github.skywalker.examples.benchmark.store.SteadyComparison;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The command {@code store steady}. */
@Command(
    name = "steady",
    mixinStandardHelpOptions = true,
    description =
        "Loads all keys, and then measures the latency of puts at a fixed rate: alone, beside a"
            + " reader of ranges, and while a killed member returns. The stores run one after the"
            + " other, the first one with a machine that stores nothing.")
final class SteadyCommand implements Callable<Integer> {
  private static final int MAX_PUTS = 100_000_000;

  @ParentCommand StoreCommand store = new StoreCommand();
  @Mixin ComparedPrograms stores = new ComparedPrograms();

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "number of keys; default ${DEFAULT-VALUE}")
  int keys = 1_000_000;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "size of each value; default ${DEFAULT-VALUE}")
  int valueBytes = 1_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "puts per second; default ${DEFAULT-VALUE}")
  int rate = 3_000;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "puts before the first phase; default 20s")
  Duration warmup = Duration.ofSeconds(20);

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "duration of each phase; default 30s")
  Duration duration = Duration.ofSeconds(30);

  @Option(names = "--no-floor", description = "leaves out the machine that stores nothing")
  boolean noFloor;

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "gets the latency over time; default ${DEFAULT-VALUE}")
  Path chart = Path.of("steady.svg");

  @Override
  public Integer call() throws IOException {
    PrintStream out = store.out;
    SteadyComparison comparison =
        new SteadyComparison(
            new DataSet(keys, valueBytes),
            StoreCommand.positive("--rate", rate),
            seconds("--warmup", warmup),
            seconds("--duration", duration),
            out);
    Map<String, List<String>> programs = programs();
    LimitMeter.checkIsDisk(Files.createDirectories(stores.data));
    OutputFile.check("--chart", chart);
    Map<String, List<Double>> courses = new LinkedHashMap<>();
    for (Map.Entry<String, List<String>> each : programs.entrySet()) {
      StoreCommand.measure(
          stores.data,
          directory ->
              courses.put(
                  each.getKey(),
                  comparison.run(each.getKey(), each.getValue(), directory.toAbsolutePath())));
      Files.writeString(
          chart, LatencyChart.of(courses, SteadyComparison.PHASES, comparison.seconds()));
    }
    out.println("The chart is in " + chart + ".");
    return CommandLine.ExitCode.OK;
  }

  private Map<String, List<String>> programs() {
    Map<String, List<String>> programs =
        stores.commands(RemoteStore.class, Map.of("etcd", "EtcdStore", "rheakv", "RheaStore"));
    Map<String, List<String>> all = new LinkedHashMap<>();
    if (!noFloor) {
      List<String> floor =
          new ArrayList<>(Objects.requireNonNull(programs.get(ComparedPrograms.LIBRARY)));
      floor.add(1, SteadyComparison.STORES_NOTHING);
      all.put("stores nothing", floor);
    }
    all.putAll(programs);
    return all;
  }

  private int seconds(String option, Duration time) {
    if (time.toSeconds() < 1 || time.toSeconds() > MAX_PUTS / rate) {
      throw new IllegalArgumentException(
          option + " must be 1 to " + MAX_PUTS / rate + " seconds at this rate");
    }
    return (int) time.toSeconds();
  }
}
