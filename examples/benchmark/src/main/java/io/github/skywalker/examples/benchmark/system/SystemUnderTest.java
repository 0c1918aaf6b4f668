package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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

  /** Starts a client of the running nodes in this process. */
  default Endpoint startClient(List<String> addresses, Workload work, Path directory)
      throws IOException {
    throw new IOException(name() + " cannot be measured with --propose-at client");
  }

  /**
   * Starts all nodes, and then the client if the workload has one.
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
      if (work.proposeAt() == Workload.ProposeAt.CLIENT) {
        Endpoints.awaitLeaders(endpoints, work.groups(), Duration.ofMinutes(5));
        endpoints.add(startClient(addresses, work, directory.resolve("client")));
      }
      return endpoints;
    } catch (IOException | RuntimeException failed) {
      Endpoints.close(endpoints);
      throw failed;
    }
  }
}
