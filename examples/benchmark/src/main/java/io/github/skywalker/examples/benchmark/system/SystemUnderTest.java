package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A replicated system that can be measured. */
public interface SystemUnderTest extends NodeStarter {

  /** The number of nodes. Their IDs begin with 1. */
  int NODES = 3;

  /** Returns the name of the system in the results. */
  String name();

  /** Finds free addresses on loopback. Returns them as {@link #startNode} expects them. */
  List<String> addresses();

  /**
   * Starts all nodes.
   *
   * @param directory an empty directory, which the caller deletes afterwards
   * @return the places to which load can be applied; the caller closes them
   */
  default List<Endpoint> start(Workload work, Path directory) throws IOException {
    List<String> addresses = addresses();
    List<Endpoint> endpoints = new ArrayList<>();
    try {
      for (int id = 1; id <= NODES; id++) {
        endpoints.add(startNode(id, addresses, work, directory.resolve("node-" + id)));
      }
      return endpoints;
    } catch (IOException | RuntimeException failed) {
      Endpoints.close(endpoints);
      throw failed;
    }
  }
}
