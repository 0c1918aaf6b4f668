package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.store.CheckpointBenchmark;
import io.github.skywalker.examples.benchmark.store.DataSet;
import io.github.skywalker.examples.benchmark.store.FeedComparison;
import io.github.skywalker.examples.benchmark.store.OverwriteBenchmark;
import io.github.skywalker.examples.benchmark.store.RemoteFeedStore;
import io.github.skywalker.examples.benchmark.store.RemoteStore;
import io.github.skywalker.examples.benchmark.store.StoreComparison;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code store}. */
@Command(
    name = "store",
    subcommands = SteadyCommand.class,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Measures a key-value store with its state in RocksDB. Needs Linux.")
final class StoreCommand {
  /** A volume with less free space has other users, whom a full disk would harm. */
  private static final int MIN_FREE_PERCENT = 90;

  interface Measurement {
    void run(Path directory) throws IOException;
  }

  PrintStream out = System.out;

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Measures the time and the bytes of checkpoints after equal changes, in turn for a small"
              + " and a large state.")
  int checkpoints(
      @Option(
              names = "--small",
              paramLabel = "MB",
              defaultValue = "200",
              description = "size of the small state; default ${DEFAULT-VALUE}")
          int small,
      @Option(
              names = "--large",
              paramLabel = "MB",
              defaultValue = "5000",
              description = "size of the large state; default ${DEFAULT-VALUE}")
          int large,
      @Option(
              names = "--changes",
              paramLabel = "MB",
              defaultValue = "50",
              description = "size of the changes before each checkpoint; default ${DEFAULT-VALUE}")
          int changes,
      @Option(
              names = "--value-bytes",
              paramLabel = "N",
              defaultValue = "10000",
              description = "size of each value; default ${DEFAULT-VALUE}")
          int valueBytes,
      @Option(
              names = "--rounds",
              paramLabel = "N",
              defaultValue = "20",
              description = "number of checkpoints of each state; default ${DEFAULT-VALUE}")
          int rounds,
      @Option(
              names = "--data",
              paramLabel = "DIR",
              defaultValue = "benchmark-data",
              description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
          Path data)
      throws IOException {
    DataSet smallSet = DataSet.ofSize(positive("--small", small) * DataSet.MB, valueBytes);
    DataSet largeSet = DataSet.ofSize(positive("--large", large) * DataSet.MB, valueBytes);
    CheckpointBenchmark benchmark =
        new CheckpointBenchmark(
            positive("--changes", changes) * DataSet.MB, positive("--rounds", rounds), out);
    LimitMeter.checkIsDisk(Files.createDirectories(data));
    return measure(data, directory -> benchmark.run(smallSet, largeSet, directory));
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Fills a third of a small volume with data, and overwrites random keys. Prints the"
              + " longest pause and the number of refusals.")
  int overwrite(
      @Option(
              names = "--data",
              paramLabel = "DIR",
              required = true,
              description =
                  "directory on an empty volume of a few gigabytes, which may become full")
          Path data,
      @Option(
              names = "--volumes",
              paramLabel = "N",
              defaultValue = "10",
              description =
                  "amount to write, in multiples of the size of the volume; default"
                      + " ${DEFAULT-VALUE}")
          int volumes,
      @Option(
              names = "--value-bytes",
              paramLabel = "N",
              defaultValue = "10000",
              description = "size of each value; default ${DEFAULT-VALUE}")
          int valueBytes)
      throws IOException {
    FileStore volume = Files.getFileStore(Files.createDirectories(data));
    long size = volume.getUsableSpace();
    long bytes = positive("--volumes", volumes) * size;
    if (size < volume.getTotalSpace() / 100 * MIN_FREE_PERCENT) {
      throw new IllegalArgumentException(
          "--data "
              + data
              + " is on a volume of which less than "
              + MIN_FREE_PERCENT
              + " % are free. The load may fill the volume, so choose an empty one.");
    }
    DataSet set = DataSet.ofSize(size / 3, valueBytes);
    return measure(data, directory -> OverwriteBenchmark.run(set, bytes, directory, out));
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Overwrites random keys in this store and in others, in turn. Each has three server"
              + " processes and a client process.")
  int compare(
      @Option(
              names = "--keys",
              paramLabel = "N",
              defaultValue = "1000000",
              description = "number of keys; default ${DEFAULT-VALUE}")
          int keys,
      @Option(
              names = "--value-bytes",
              paramLabel = "N",
              defaultValue = "100",
              description = "size of each value; default ${DEFAULT-VALUE}")
          int valueBytes,
      @Option(
              names = "--window",
              paramLabel = "N",
              defaultValue = "64",
              description = "puts in flight; default ${DEFAULT-VALUE}")
          int window,
      @Option(
              names = "--warmup",
              paramLabel = "TIME",
              defaultValue = "60s",
              description =
                  "load that each store gets once, before all rounds; default ${DEFAULT-VALUE}")
          Duration warmup,
      @Option(
              names = "--duration",
              paramLabel = "TIME",
              defaultValue = "5s",
              description = "duration of each turn; default ${DEFAULT-VALUE}")
          Duration duration,
      @Option(
              names = "--rounds",
              paramLabel = "N",
              defaultValue = "10",
              description = "number of turns of each store; default ${DEFAULT-VALUE}")
          int rounds,
      @Mixin ComparedPrograms stores)
      throws IOException {
    if (duration.isZero()) {
      throw new IllegalArgumentException("--duration must be above 0");
    }
    StoreComparison comparison =
        new StoreComparison(
            new DataSet(keys, valueBytes),
            positive("--window", window),
            warmup,
            duration,
            positive("--rounds", rounds));
    Map<String, List<String>> programs =
        stores.commands(RemoteStore.class, Map.of("etcd", "EtcdStore", "rheakv", "RheaStore"));
    LimitMeter.checkIsDisk(Files.createDirectories(stores.data));
    return measure(
        stores.data, directory -> comparison.run(programs, directory.toAbsolutePath(), out));
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Measures the change feed beside the watch of etcd.")
  int feed(
      @Option(
              names = "--subscribers",
              paramLabel = "N",
              defaultValue = "1000",
              description = "subscribers of the group; default ${DEFAULT-VALUE}")
          int subscribers,
      @Option(
              names = "--connections",
              paramLabel = "N",
              defaultValue = "10",
              description = "connections that the subscribers share; default ${DEFAULT-VALUE}")
          int connections,
      @Option(
              names = "--window",
              paramLabel = "N",
              defaultValue = "64",
              description = "puts in flight; default ${DEFAULT-VALUE}")
          int window,
      @Option(
              names = "--warmup",
              paramLabel = "TIME",
              defaultValue = "12s",
              description = "duration of each load before all rounds; default ${DEFAULT-VALUE}")
          Duration warmup,
      @Option(
              names = "--duration",
              paramLabel = "TIME",
              defaultValue = "2s",
              description = "duration of each turn; default ${DEFAULT-VALUE}")
          Duration duration,
      @Option(
              names = "--rounds",
              paramLabel = "N",
              defaultValue = "5",
              description = "number of turns of each load; default ${DEFAULT-VALUE}")
          int rounds,
      @Mixin ComparedPrograms stores)
      throws IOException {
    FeedComparison comparison =
        new FeedComparison(
            positive("--subscribers", subscribers),
            positive("--connections", connections),
            positive("--window", window),
            warmup,
            duration,
            positive("--rounds", rounds));
    Map<String, List<String>> programs =
        stores.commands(RemoteFeedStore.class, Map.of("etcd", "EtcdStore"));
    LimitMeter.checkIsDisk(Files.createDirectories(stores.data));
    return measure(
        stores.data, directory -> comparison.run(programs, directory.toAbsolutePath(), out));
  }

  static int positive(String option, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(option + " must be at least 1; got " + value);
    }
    return value;
  }

  static int measure(Path data, Measurement measurement) throws IOException {
    String system = System.getProperty("os.name");
    if (!system.equals("Linux")) {
      throw new IOException("The command store needs Linux; this system is " + system + ".");
    }
    Path directory = Files.createTempDirectory(data, "store-");
    try {
      measurement.run(directory);
    } finally {
      Run.delete(directory);
    }
    return CommandLine.ExitCode.OK;
  }
}
