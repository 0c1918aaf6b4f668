package io.github.skywalker.examples.service.cluster;

import java.util.List;
import java.util.Map;

/** The parts of a cluster on this machine that differ between services. */
public interface ClusterService {

  /**
   * Returns the arguments of the program that start a node, without the options of the admin page.
   */
  List<String> serverArguments(int node);

  /**
   * Queries the nodes, and returns the number of groups that have a master. Skips nodes that do not
   * answer.
   */
  int groupsWithMaster();

  /** Returns the lines that tell the user how to connect, each with its line separator. */
  String instructions();

  /** Returns further environment variables of the nodes, for secrets that must not be printed. */
  default Map<String, String> environment() {
    return Map.of();
  }
}
