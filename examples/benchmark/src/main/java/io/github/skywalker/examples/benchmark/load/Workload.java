package io.github.skywalker.examples.benchmark.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/**
 * The parameters of a run.
 *
 * @param groups the number of Paxos groups
 * @param valueBytes the size of each proposed value
 * @param window the number of operations in flight over all groups, in the closed loop
 * @param warmup the time before the measurement
 * @param duration the duration of the measurement
 * @param mode whether the three nodes share a JVM
 * @param proposeAt which node proposes
 * @param storage where the nodes store their logs
 * @param data a directory on the disk to measure; the run creates its own directory in it
 * @param reads the share of operations that are reads
 * @param consistency the consistency of the reads
 * @param rate the operations per second of the open loop; 0 for the closed loop
 * @param tuning the options of the library that differ from the defaults
 */
public record Workload(
    int groups,
    int valueBytes,
    int window,
    Duration warmup,
    Duration duration,
    Mode mode,
    ProposeAt proposeAt,
    Storage storage,
    Path data,
    double reads,
    Consistency consistency,
    long rate,
    Tuning tuning) {

  /** Whether the three nodes share a JVM. */
  public enum Mode {
    ONE_JVM("1jvm"),
    PROCESSES("processes");

    private final String word;

    Mode(String word) {
      this.word = word;
    }

    @Override
    public String toString() {
      return word;
    }
  }

  /** Which node proposes to a group. */
  public enum ProposeAt {
    MASTER,
    ANY,

    /**
     * A client in the process that controls the run. For the library, this implies managed groups.
     */
    CLIENT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Where the nodes store their logs. */
  public enum Storage {
    JOURNAL,
    MEMORY;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The consistency of reads. The enum {@code ReadConsistency} of the library explains the
   * constants.
   */
  public enum Consistency {
    LINEARIZABLE,
    LEASE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The highest number of groups. */
  static final int MOST_GROUPS = 10_000;

  /** The size of the largest value, which is also the default limit of the library. */
  public static final int MOST_VALUE_BYTES = 1 << 20;

  /** The highest number of operations in flight over all groups. */
  static final int MOST_WINDOW = 1 << 20;

  /** The longest warm-up or duration. */
  static final Duration LONGEST = Duration.ofHours(24);

  private static final Duration SHORTEST = Duration.ofMillis(100);

  /** The highest rate of the open loop. */
  static final long MOST_RATE = 100_000_000;

  /** Checks the values. The messages name the options of the command line. */
  public Workload {
    within("--groups", groups, 1, MOST_GROUPS);
    within("--value-bytes", valueBytes, 1, MOST_VALUE_BYTES);
    within("--window", window, 1, MOST_WINDOW);
    within("--warmup", warmup, Duration.ZERO);
    within("--duration", duration, SHORTEST);
    within("--rate", rate, 0, MOST_RATE);
    if (!(reads >= 0 && reads <= 1)) {
      throw new IllegalArgumentException("--reads must be between 0 and 1; got " + reads);
    }
  }

  /** Creates a workload for the default options of the library. */
  public Workload(
      int groups,
      int valueBytes,
      int window,
      Duration warmup,
      Duration duration,
      Mode mode,
      ProposeAt proposeAt,
      Storage storage,
      Path data,
      double reads,
      Consistency consistency,
      long rate) {
    this(
        groups,
        valueBytes,
        window,
        warmup,
        duration,
        mode,
        proposeAt,
        storage,
        data,
        reads,
        consistency,
        rate,
        new Tuning());
  }

  /** Returns this workload with other reads. */
  public Workload withReads(double share, Consistency other) {
    return new Workload(
        groups,
        valueBytes,
        window,
        warmup,
        duration,
        mode,
        proposeAt,
        storage,
        data,
        share,
        other,
        rate,
        tuning);
  }

  /** Whether the library runs as a managed cluster. */
  public boolean isManaged() {
    return tuning.managed || proposeAt == ProposeAt.CLIENT;
  }

  /** Whether acknowledged values are synced. */
  public boolean sync() {
    return storage == Storage.JOURNAL;
  }

  private static void within(String name, long number, long least, long most) {
    if (number < least || number > most) {
      throw new IllegalArgumentException(
          name + " must be between " + least + " and " + most + "; got " + number);
    }
  }

  private static void within(String name, Duration time, Duration least) {
    if (time.compareTo(least) < 0 || time.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          name
              + " must be between "
              + Durations.show(least)
              + " and "
              + Durations.show(LONGEST)
              + "; got "
              + Durations.show(time));
    }
  }

  /** Returns a workload for three processes that all take proposals, with fast failover. */
  public static Workload ofProcesses(int groups, Duration warmup, Duration duration, Path data) {
    Tuning tuning = new Tuning();
    tuning.fastFailover = true;
    return new Workload(
        groups,
        1,
        1,
        warmup,
        duration,
        Mode.PROCESSES,
        ProposeAt.ANY,
        Storage.JOURNAL,
        data,
        0,
        Consistency.LINEARIZABLE,
        0,
        tuning);
  }
}
