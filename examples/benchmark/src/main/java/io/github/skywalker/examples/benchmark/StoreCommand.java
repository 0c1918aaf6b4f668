package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.store.CheckpointBenchmark;
import io.github.skywalker.examples.benchmark.store.DataSet;
import io.github.skywalker.examples.benchmark.store.OverwriteBenchmark;
import io.github.skywalker.examples.benchmark.store.RemoteStore;
import io.github.skywalker.examples.benchmark.store.StoreComparison;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code store}. */
@Command(
    name = "store",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Measures a key-value store with its state in RocksDB. Needs Linux.")
final class StoreCommand {
  /** The system property with the program of etcd. */
  static final String ETCD = "benchmark.etcd";

  /** A volume with less free space has other users, whom a full disk would harm. */
  private static final int MIN_FREE_PERCENT = 90;

  private interface Measurement {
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
      @Option(
              names = "--data",
              paramLabel = "DIR",
              defaultValue = "benchmark-data",
              description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
          Path data,
      @Option(
              names = "--java-options",
              paramLabel = "OPTIONS",
              defaultValue = "-Xms768m -Xmx768m -XX:+AlwaysPreTouch",
              description = "options for all JVMs, separated by spaces; default ${DEFAULT-VALUE}")
          String javaOptions,
      @Option(
              names = "--etcd",
              paramLabel = "FILE",
              defaultValue = "etcd",
              description =
                  "the program of etcd, as a path or a name on the PATH; default ${DEFAULT-VALUE}")
          String etcd,
      @Option(
              names = "--peer",
              paramLabel = "STORE",
              split = ",",
              description = "other stores: etcd, rheakv")
          @Nullable List<String> peers,
      @Option(
              names = "--peer-class-path",
              paramLabel = "PATH",
              description = "test class path of the module peers")
          @Nullable String peerClassPath)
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
    List<String> options = new ArrayList<>(List.of(javaOptions.split(" ", -1)));
    options.removeIf(String::isEmpty);
    options.add("--add-opens=java.base/java.lang=ALL-UNNAMED"); // for the serializer of RheaKV
    options.add("-D" + ETCD + "=" + etcd);
    Map<String, List<String>> programs = new LinkedHashMap<>();
    programs.put("skywalker", program(ChildProcess.java(), options, RemoteStore.class.getName()));
    for (String peer : peers == null ? List.<String>of() : peers) {
      String main = mainClassOf(peer);
      if (peerClassPath == null) {
        throw new IllegalArgumentException("--peer needs --peer-class-path");
      }
      programs.put(peer, program(ChildProcess.java(peerClassPath), options, main));
    }
    LimitMeter.checkIsDisk(Files.createDirectories(data));
    return measure(data, directory -> comparison.run(programs, directory.toAbsolutePath(), out));
  }

  private static String mainClassOf(String peer) {
    return StoreCommand.class.getPackageName()
        + switch (peer) {
          case "etcd" -> ".EtcdStore";
          case "rheakv" -> ".RheaStore";
          default ->
              throw new IllegalArgumentException("--peer: expected etcd or rheakv; got " + peer);
        };
  }

  private static List<String> program(List<String> java, List<String> options, String main) {
    return Stream.of(java, options, List.of(main)).flatMap(List::stream).toList();
  }

  private static int positive(String option, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(option + " must be at least 1; got " + value);
    }
    return value;
  }

  private static int measure(Path data, Measurement measurement) throws IOException {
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
