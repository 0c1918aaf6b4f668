package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code managed}. */
@Command(
    name = "managed",
    mixinStandardHelpOptions = true,
    description =
        "Measures managed clusters in this JVM: the growth from six to seven nodes under load, the"
            + " throughput of a client, and the creation of many groups.")
final class ManagedCommand implements Callable<Integer> {
  private static final int GROWTH_GROUPS = 210;
  private static final int CREATED_GROUPS = 1_000;

  enum Part {
    GROWTH,
    CLIENT,
    CREATION
  }

  @Parameters(paramLabel = "PART", description = "growth, client or creation; default: all")
  List<Part> parts = new ArrayList<>();

  @Option(
      names = "--groups",
      paramLabel = "N",
      description =
          "number of groups; default "
              + GROWTH_GROUPS
              + " for growth, "
              + CREATED_GROUPS
              + " for creation")
  @Nullable Integer groups;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "growth: proposals per second; default ${DEFAULT-VALUE}")
  int rate = 1_000;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "growth: time under load before and after the moves; default 8s")
  Duration warmup = Duration.ofSeconds(8);

  @Option(
      names = "--window",
      paramLabel = "N",
      description = "client: proposals in flight; default ${DEFAULT-VALUE}")
  int window = 1_024;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "client: number of rounds after the first; default ${DEFAULT-VALUE}")
  int rounds = 7;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "client: duration of each measurement; default 2s")
  Duration duration = Duration.ofSeconds(2);

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  Path data = Path.of("benchmark-data");

  PrintStream out = System.out;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (groups != null && (groups < ManagedNodes.ZONES || groups > Catalog.MAX_GROUPS)) {
      throw new IllegalArgumentException(
          "--groups must be between "
              + ManagedNodes.ZONES
              + " and "
              + Catalog.MAX_GROUPS
              + "; got "
              + groups);
    }
    checkPositive("--rate", rate);
    checkPositive("--window", window);
    checkPositive("--rounds", rounds);
    checkPositive("--duration", duration.toMillis());
    Files.createDirectories(data);
    LimitMeter.checkIsDisk(data);
    for (Part part : parts.isEmpty() ? List.of(Part.values()) : parts) {
      Path directory = Files.createTempDirectory(data, "managed-");
      try (ManagedNodes cluster = new ManagedNodes(directory)) {
        switch (part) {
          case GROWTH ->
              new GrowthBenchmark(
                      cluster, Objects.requireNonNullElse(groups, GROWTH_GROUPS), rate, warmup, out)
                  .run();
          case CLIENT -> new ClientBenchmark(cluster, window, rounds, duration, out).run();
          case CREATION ->
              new CreationBenchmark(
                      cluster, Objects.requireNonNullElse(groups, CREATED_GROUPS), out)
                  .run();
        }
      } finally {
        Run.delete(directory);
      }
    }
    return CommandLine.ExitCode.OK;
  }

  private static void checkPositive(String option, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(option + " must be above 0; got " + value);
    }
  }
}
