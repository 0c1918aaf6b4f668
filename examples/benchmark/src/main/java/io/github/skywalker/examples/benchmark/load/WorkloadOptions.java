package io.github.skywalker.examples.benchmark.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command line options of a workload. */
public final class WorkloadOptions {

  @Option(
      names = "--groups",
      paramLabel = "N",
      defaultValue = "1",
      description = "number of Paxos groups; default ${DEFAULT-VALUE}")
  private int groups;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "size of each value; default ${DEFAULT-VALUE}")
  private int valueBytes;

  @Option(
      names = "--window",
      paramLabel = "N",
      defaultValue = "64",
      description = "number of operations in flight over all groups; default ${DEFAULT-VALUE}")
  private int window;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "time before the measurement; default ${DEFAULT-VALUE}")
  private Duration warmup = Duration.ZERO;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "duration of the measurement; default ${DEFAULT-VALUE}")
  private Duration duration = Duration.ZERO;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      defaultValue = "1jvm",
      description = "1jvm: three nodes in one JVM; processes: each node in its own; default 1jvm")
  private Workload.Mode mode = Workload.Mode.ONE_JVM;

  @Option(
      names = "--propose-at",
      paramLabel = "NODE",
      defaultValue = "master",
      description =
          "nodes that propose: master, any for all nodes, or client for a client of a managed"
              + " cluster; default ${DEFAULT-VALUE}")
  private Workload.ProposeAt proposeAt = Workload.ProposeAt.MASTER;

  @Option(
      names = "--storage",
      paramLabel = "WHERE",
      defaultValue = "journal",
      description =
          "where nodes store their logs: journal (on disk) or memory; default ${DEFAULT-VALUE}")
  private Workload.Storage storage = Workload.Storage.JOURNAL;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "benchmark-data",
      description =
          "directory on the disk to measure; a run deletes its own files afterwards; default"
              + " ${DEFAULT-VALUE}")
  private Path data = Path.of("");

  @Option(
      names = "--reads",
      paramLabel = "SHARE",
      defaultValue = "0",
      description = "share of operations that are reads, from 0 to 1; default ${DEFAULT-VALUE}")
  private double reads;

  @Option(
      names = "--read-consistency",
      paramLabel = "WORD",
      defaultValue = "linearizable",
      description =
          "linearizable: a majority confirms each read; lease: reads rely on the master's lease;"
              + " default ${DEFAULT-VALUE}")
  private Workload.Consistency consistency = Workload.Consistency.LINEARIZABLE;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "operations per second, with the latency measured from the scheduled start; default:"
              + " an operation starts whenever another one ends")
  private long rate;

  @Mixin private Tuning tuning = new Tuning();

  /** Parses command line options. If an option is repeated, the last one counts. */
  public static Workload parse(List<String> words) {
    WorkloadOptions options = new WorkloadOptions();
    CommandLine parser = WorkloadCommandLine.of(options).setOverwrittenOptionsAllowed(true);
    try {
      parser.parseArgs(words.toArray(String[]::new));
    } catch (ParameterException wrong) {
      throw new IllegalArgumentException(wrong.getMessage(), wrong);
    }
    return options.workload();
  }

  public Workload workload() {
    return new Workload(
        groups,
        valueBytes,
        window,
        warmup,
        duration,
        mode,
        proposeAt,
        storage,
        data.toAbsolutePath().normalize(),
        reads,
        consistency,
        rate,
        tuning);
  }

  /** Returns the command line options for a workload. */
  public static List<String> words(Workload work) {
    List<String> words = new ArrayList<>();
    words.add("--groups=" + work.groups());
    words.add("--value-bytes=" + work.valueBytes());
    words.add("--window=" + work.window());
    words.add("--warmup=" + Durations.show(work.warmup()));
    words.add("--duration=" + Durations.show(work.duration()));
    words.add("--mode=" + work.mode());
    words.add("--propose-at=" + work.proposeAt());
    words.add("--storage=" + work.storage());
    words.add("--data=" + work.data());
    words.add("--reads=" + work.reads());
    words.add("--rate=" + work.rate());
    words.add("--read-consistency=" + work.consistency());
    words.addAll(work.tuning().words());
    return words;
  }
}
