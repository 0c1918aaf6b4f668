package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.features.FeatureBenchmark;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code features}. */
@Command(
    name = "features",
    mixinStandardHelpOptions = true,
    description =
        "Times each feature through each interface, on three processes. Prints each rate beside"
            + " that of its floor, with the worst ratio first. All rows take 10 to 15 minutes.")
final class FeaturesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--rows",
      paramLabel = "PATTERN",
      description = "only the rows whose names contain a match of this regular expression")
  private Pattern rows = Pattern.compile("");

  @Option(names = "--list", description = "print the names of the rows, and measure nothing")
  private boolean lists;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "1s",
      description =
          "load of each row and floor before the first round; raise it if you select few rows;"
              + " default ${DEFAULT-VALUE}")
  private Duration warmup = Duration.ZERO;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "500ms",
      description = "length of each measurement; default ${DEFAULT-VALUE}")
  private Duration duration = Duration.ZERO;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "number of measurements of each call; default ${DEFAULT-VALUE}")
  private int rounds = 3;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  private Path data = Path.of("benchmark-data");

  @Option(
      names = "--java-options",
      paramLabel = "OPTIONS",
      split = " ",
      defaultValue = "-Xms1500m -Xmx1500m -XX:+AlwaysPreTouch",
      description =
          "options for the JVMs of the nodes, separated by spaces; default ${DEFAULT-VALUE}")
  private List<String> javaOptions = List.of();

  @Override
  public Integer call() throws IOException {
    if (rounds < 1 || duration.toMillis() < 1) {
      throw new IllegalArgumentException("--rounds and --duration must be positive");
    }
    PrintWriter out = spec.commandLine().getOut();
    FeatureBenchmark benchmark = new FeatureBenchmark(rows, spec.commandLine().getErr());
    if (lists) {
      benchmark.names().forEach(out::println);
      out.flush();
      return CommandLine.ExitCode.OK;
    }
    LimitMeter.checkIsDisk(Files.createDirectories(data));
    Path directory = Files.createTempDirectory(data.toAbsolutePath(), "features-");
    try {
      benchmark.run(directory, javaOptions, warmup, duration, rounds);
    } finally {
      Run.delete(directory);
    }
    return benchmark.report(out) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }
}
