package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.NodeStatistics;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;

/** Overwrites the data of one node on a small volume, and reports pauses and failed requests. */
public final class OverwriteBenchmark {
  private OverwriteBenchmark() {}

  /**
   * Fills a store, and overwrites random keys.
   *
   * @param bytes the total size of the new values
   * @throws IOException if the store accepts no write for a minute
   */
  public static void run(DataSet data, long bytes, Path directory, PrintStream out)
      throws IOException {
    try (LocalStore store = new LocalStore(directory)) {
      BulkWriter writer =
          new BulkWriter(store, data, line -> out.println(line + "; " + space(store, directory)));
      out.printf(Locale.ROOT, "filling the store with %,d MB%n", data.bytes() / DataSet.MB);
      writer.fill();
      out.printf(Locale.ROOT, "overwriting random keys with %,d MB%n", bytes / DataSet.MB);
      BulkWriter.Outcome outcome = writer.overwrite(bytes);
      double seconds = outcome.time().toNanos() / 1e9;
      out.printf(
          Locale.ROOT,
          "written in %.0f s, %.0f MB/s; %s%n",
          seconds,
          bytes / seconds / DataSet.MB,
          space(store, directory));
      out.printf(Locale.ROOT, "longest pause: %.2f s%n", outcome.longestPause().toNanos() / 1e9);
      out.println("refused or timed out: " + outcome.failures());
      if (outcome.failures() > 0) {
        out.println("the first failure: " + outcome.firstFailure());
      }
      data.check(store);
    }
  }

  private static String space(LocalStore store, Path directory) {
    NodeStatistics statistics = store.statistics();
    return String.format(
        Locale.ROOT,
        "free %,d MB, log %,d MB, checkpoint %,d MB (%d taken, %d failed)",
        directory.toFile().getUsableSpace() / DataSet.MB,
        statistics.log().sizeBytes() / DataSet.MB,
        statistics.checkpoints().sizeBytes() / DataSet.MB,
        statistics.checkpoints().written(),
        statistics.checkpoints().failed());
  }
}
