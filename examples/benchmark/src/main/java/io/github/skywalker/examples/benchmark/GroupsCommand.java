package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.meter.OutputFile;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.tenants.SkywalkerTenants;
import io.github.skywalker.examples.benchmark.tenants.TenantWorker.Step;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code groups}. */
@Command(
    name = "groups",
    mixinStandardHelpOptions = true,
    description =
        "Measures three processes with many managed groups: creation, idle cost, writes and their"
            + " processor time, and the return of a killed node; optionally beside SOFAJRaft.")
final class GroupsCommand implements Callable<Integer> {
  private static final Map<String, String> PEERS = Map.of("sofajraft", "JRaftTenants");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ComparedPrograms programs = new ComparedPrograms();

  @Option(
      names = "--each-groups",
      paramLabel = "N",
      split = ",",
      defaultValue = "100,1000,10000",
      description = "numbers of groups; default ${DEFAULT-VALUE}")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description =
          "load before the first rate; half of it passes before the idle cost; default 30s")
  private Duration warmup = Duration.ofSeconds(30);

  @Option(
      names = "--further-warmup",
      paramLabel = "TIME",
      description = "load between the first rate and the warm one; default 180s")
  private Duration furtherWarmup = Duration.ofMinutes(3);

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "length of each measurement; default 10s")
  private Duration duration = Duration.ofSeconds(10);

  @Option(
      names = "--patience",
      paramLabel = "TIME",
      description = "further time for each step, before a system is given up; default 300s")
  private Duration patience = Duration.ofMinutes(5);

  @Option(names = "--chart", paramLabel = "FILE", description = "writes the rates as an SVG image")
  private @Nullable Path chart;

  @Override
  public Integer call() throws IOException {
    if (sizes.stream().anyMatch(size -> size < 1 || size > Catalog.MAX_GROUPS)) {
      throw new IllegalArgumentException(
          "--each-groups must be between 1 and " + Catalog.MAX_GROUPS);
    } else if (duration.toMillis() < 1) {
      throw new IllegalArgumentException("--duration must be positive");
    }
    if (chart != null) {
      OutputFile.check("--chart", chart);
    }
    LimitMeter.checkIsDisk(Files.createDirectories(programs.data));
    Map<String, Map<String, Double>> rates = new LinkedHashMap<>();
    boolean isComplete = true;
    for (Map.Entry<String, List<String>> system :
        programs.commands(SkywalkerTenants.class, PEERS).entrySet()) {
      for (int size : sizes) {
        String name = String.format(Locale.ROOT, "%s, %,d", system.getKey(), size);
        Map<Step, Double> figures = measure(name, system.getValue(), size);
        for (Step step : List.of(Step.ALL_GROUPS, Step.WARM, Step.RETURN)) {
          Double rate = figures.get(step);
          if (rate != null) {
            rates
                .computeIfAbsent(
                    step.title + ", by the number of groups", none -> new LinkedHashMap<>())
                .put(name, rate);
          }
        }
        if (figures.size() < Step.values().length) {
          isComplete &= !system.getKey().equals(ComparedPrograms.LIBRARY);
          break; // More groups would fail too.
        }
      }
    }
    if (chart != null) {
      Files.writeString(chart, ThroughputChart.of(rates));
    }
    return isComplete ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }

  /** Prints each figure when it is known. Returns those before the first step that has failed. */
  private Map<Step, Double> measure(String name, List<String> program, int size)
      throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(name + " groups");
    out.flush();
    Path directory = Files.createTempDirectory(programs.data.toAbsolutePath(), "groups-");
    List<String> command = new ArrayList<>(program);
    command.addAll(
        List.of(
            directory.toString(),
            Integer.toString(size),
            warmup.toString(),
            furtherWarmup.toString(),
            duration.toString()));
    Map<Step, Double> figures = new LinkedHashMap<>();
    try (ChildProcess worker = ChildProcess.start(command)) {
      for (Step step : Step.values()) {
        try {
          Duration longest =
              patience.plus(step == Step.WARM ? furtherWarmup : warmup).plus(duration);
          double figure = Double.parseDouble(worker.ask(step.name(), longest));
          figures.put(step, figure);
          out.printf(
              "  %-32s %s%n",
              step.title,
              Double.isNaN(figure) ? "unknown" : String.format(Locale.ROOT, step.format, figure));
        } catch (IOException failed) {
          out.printf("  %-32s failed: %s%n", step.title, failed.getMessage());
          break;
        } finally {
          out.flush();
        }
      }
    } finally {
      Run.delete(directory);
    }
    return figures;
  }
}
