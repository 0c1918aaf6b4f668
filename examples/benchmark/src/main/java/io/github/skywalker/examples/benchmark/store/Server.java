package io.github.skywalker.examples.benchmark.store;

import java.io.Closeable;
import java.io.IOException;

/** The process of a server, which can be killed and started again with its data. */
public final class Server implements Closeable {

  /** Starts a process. Closing the result kills it. */
  public interface Launch {
    Closeable start() throws IOException;
  }

  private final Launch launch;
  private Closeable process;

  /** Starts the server. */
  public Server(Launch launch) throws IOException {
    this.launch = launch;
    this.process = launch.start();
  }

  /** Starts the server again after {@link #close}. */
  synchronized void restart() throws IOException {
    process = launch.start();
  }

  /** Kills the process. */
  @Override
  public synchronized void close() throws IOException {
    process.close();
  }
}
