package io.github.skywalker.examples.benchmark.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A key-value store whose three servers run in child processes. */
public interface StoreSystem {

  /**
   * Starts the servers, and connects a client.
   *
   * @param servers receives each server that has started; the caller closes them
   */
  Store start(Path directory, List<Closeable> servers) throws IOException;
}
