package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Starts the nodes of a system. */
public interface NodeStarter {

  /**
   * Starts one node.
   *
   * @param id the position of the node in the addresses, from 1
   * @param addresses one word for each node, in the notation of the implementation
   * @param directory the directory of this node only
   */
  Endpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException;
}
