package io.github.skywalker.examples.benchmark.meter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import one.profiler.AsyncProfiler;

/** Samples the stacks of this JVM with async-profiler, and writes them to a file when closed. */
public final class FlameGraph implements AutoCloseable {

  private final Path file;
  private final AsyncProfiler profiler;

  private FlameGraph(Path file, AsyncProfiler profiler) {
    this.file = file;
    this.profiler = profiler;
  }

  /**
   * Checks, before a long run, that a flame graph can be recorded and has a place.
   *
   * @throws IOException if the directory of the file is missing, or the system is not supported
   */
  public static void check(Path file) throws IOException {
    OutputFile.check("--flame-graph", file);
    var _ = load();
  }

  /**
   * Begins to sample.
   *
   * @param file receives an HTML page, or one line for each stack if the name ends with .txt
   */
  public static FlameGraph start(Path file) throws IOException {
    AsyncProfiler profiler = load();
    var _ = profiler.execute("start,event=cpu,interval=2ms");
    return new FlameGraph(file, profiler);
  }

  private static AsyncProfiler load() throws IOException {
    try {
      return AsyncProfiler.getInstance();
    } catch (UnsatisfiedLinkError unsupported) {
      throw new IOException(
          "--flame-graph needs Linux or macOS, and a temporary directory from which libraries can"
              + " be loaded: "
              + unsupported.getMessage(),
          unsupported);
    }
  }

  @Override
  public void close() throws IOException {
    profiler.stop();
    boolean isText = file.toString().toLowerCase(Locale.ROOT).endsWith(".txt");
    // The profiler could write the file itself, but takes commas and % in its name for commands.
    Files.writeString(file, profiler.execute(isText ? "collapsed" : "flamegraph"));
  }
}
