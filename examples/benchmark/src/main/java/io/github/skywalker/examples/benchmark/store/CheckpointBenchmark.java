package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.meter.Figures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** Measures checkpoints after equal changes, in turn for a small and a large state. */
public final class CheckpointBenchmark {

  /**
   * The costs of some changes and their checkpoint.
   *
   * @param checkpoint the traffic during the checkpoint
   * @param all the traffic from the first change to the end of the compactions
   */
  private record Round(long checkpointNanos, DiskTraffic checkpoint, DiskTraffic all) {}

  private final long changedBytes;
  private final int rounds;
  private final PrintStream out;
  private final List<Round> smallRounds = new ArrayList<>();
  private final List<Round> largeRounds = new ArrayList<>();

  public CheckpointBenchmark(long changedBytes, int rounds, PrintStream out) {
    this.changedBytes = changedBytes;
    this.rounds = rounds;
    this.out = out;
  }

  public void run(DataSet small, DataSet large, Path directory) throws IOException {
    try (LocalStore smallStore = new LocalStore(directory.resolve("small"));
        LocalStore largeStore = new LocalStore(directory.resolve("large"))) {
      fill(smallStore, small);
      fill(largeStore, large);
      // Round 0 does not count: its checkpoints read the output of the compactions after filling.
      for (int round = 0; round <= rounds; round++) {
        smallRounds.add(measure(round, smallStore, small));
        largeRounds.add(measure(round, largeStore, large));
      }
      small.check(smallStore);
      large.check(largeStore);
    }
    out.printf("%n%-40s%10s%10s%7s%n", "means without round 0", "small", "large", "ratio");
    print("checkpoint: ms", 1e6, Round::checkpointNanos);
    print(
        "checkpoint: MB read by the library", DataSet.MB, round -> round.checkpoint.libraryRead());
    print(
        "checkpoint: MB written by the library",
        DataSet.MB,
        round -> round.checkpoint.libraryWritten());
    print(
        "checkpoint: MB written by RocksDB", DataSet.MB, round -> round.checkpoint.rocksWritten());
    print(
        "written for each changed byte: library",
        (double) changedBytes,
        round -> round.all.libraryWritten());
    print(
        "written for each changed byte: RocksDB",
        (double) changedBytes,
        round -> round.all.rocksWritten());
  }

  private void fill(LocalStore store, DataSet data) throws IOException {
    out.printf(Locale.ROOT, "filling a store with %,d MB%n", data.bytes() / DataSet.MB);
    new BulkWriter(store, data, out::println).fill();
    store.checkpoint();
    var _ = DiskTraffic.readWhenQuiet(DiskTraffic.rocksThreads());
  }

  private Round measure(int number, LocalStore store, DataSet data) throws IOException {
    List<Path> threads = DiskTraffic.rocksThreads();
    DiskTraffic first = DiskTraffic.read(threads);
    var _ = new BulkWriter(store, data, out::println).overwrite(changedBytes);
    DiskTraffic changed = DiskTraffic.readWhenQuiet(threads);
    long begun = System.nanoTime();
    store.checkpoint();
    long nanos = System.nanoTime() - begun;
    DiskTraffic checkpoint = DiskTraffic.read(threads).minus(changed);
    DiskTraffic all = DiskTraffic.readWhenQuiet(threads).minus(first);
    out.printf(
        Locale.ROOT,
        "round %2d, %,6d MB: checkpoint %,5.0f ms, reads %,4d MB; the library writes %,4d MB,"
            + " RocksDB %,4d MB%n",
        number,
        data.bytes() / DataSet.MB,
        nanos / 1e6,
        checkpoint.libraryRead() / DataSet.MB,
        all.libraryWritten() / DataSet.MB,
        all.rocksWritten() / DataSet.MB);
    return new Round(nanos, checkpoint, all);
  }

  private void print(String label, double unit, ToLongFunction<Round> figure) {
    double small = mean(smallRounds, figure) / unit;
    double large = mean(largeRounds, figure) / unit;
    out.printf(
        Locale.ROOT, "%-40s%,10.2f%,10.2f%7s%n", label, small, large, Figures.ratio(large, small));
  }

  /** A median would hide the rounds with a compaction. */
  private static double mean(List<Round> all, ToLongFunction<Round> figure) {
    return all.stream().skip(1).mapToLong(figure).average().orElseThrow();
  }
}
