package io.github.skywalker.examples.benchmark.locks;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A service for locks and elections, whose three servers run in child processes. */
public interface LockSystem {

  /** A client with its own connection and lease. Its calls block. */
  interface Contender extends Closeable {
    /** Takes the one lock, runs a task, and releases the lock. */
    void underLock(Runnable task) throws Exception;

    /** Stands in an election, and returns as its leader. */
    void lead(String election) throws Exception;
  }

  /**
   * Starts the servers, and returns their address for {@link #connect}, without spaces.
   *
   * @param servers receives each server that has started; the caller closes them
   */
  String start(Path directory, List<Closeable> servers) throws IOException;

  Contender connect(String address, Duration lease) throws Exception;
}
