package io.github.skywalker.examples.benchmark.ycsb;

import com.google.common.base.Joiner;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The processes of one system, which a {@link YcsbWorker} controls. */
public final class YcsbCluster implements Closeable {
  private final ChildProcess worker;

  /**
   * Starts the processes.
   *
   * @param program the command of the worker, without the arguments of {@link YcsbWorker#serve}
   */
  public YcsbCluster(
      List<String> program, Path directory, int records, int threads, boolean verifies)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    Stream.of(directory, records, threads, verifies).map(String::valueOf).forEach(command::add);
    this.worker = ChildProcess.start(command);
  }

  /** Returns the names of the system's layouts. */
  public List<String> layouts() throws IOException {
    return List.of(ask(YcsbWorker.LAYOUTS).split(YcsbWorker.SEPARATOR, -1));
  }

  /** Creates a layout, and inserts all records. */
  public void load(String layout) throws IOException {
    var _ = ask(YcsbWorker.LOAD, layout);
  }

  /** See {@link YcsbClient#run}. */
  public Round run(String layout, Mix mix, Duration time, int window) throws IOException {
    return Round.parse(ask(YcsbWorker.RUN, layout, mix, time, window));
  }

  private String ask(Object... words) throws IOException {
    return worker.ask(Joiner.on(YcsbWorker.SEPARATOR).join(words));
  }

  @Override
  public void close() throws IOException {
    worker.close();
  }
}
