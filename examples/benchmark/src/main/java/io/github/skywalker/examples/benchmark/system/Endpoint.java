package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import java.io.IOException;
import java.util.List;

/**
 * A part of a system that receives load: usually one node, in this process or in another. A system
 * that distributes requests to its nodes itself has a single endpoint.
 */
public interface Endpoint extends AutoCloseable {

  /** Returns the groups whose master is here. */
  List<Integer> ledGroups() throws IOException;

  /** Starts the load. */
  void begin(Load load) throws IOException;

  /** Returns the measurements since the start of the load, or since the last call. */
  Sample take() throws IOException;

  /** Ends the load, waits until all operations are answered, and returns the totals. */
  LoadTotals finish() throws IOException;

  /** Returns the digests of each replica here, one for each group. */
  List<List<Digest>> digests() throws IOException;

  @Override
  void close() throws IOException;
}
