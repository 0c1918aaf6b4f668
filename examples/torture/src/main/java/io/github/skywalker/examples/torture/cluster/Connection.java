package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import java.io.Closeable;
import java.io.IOException;

/** A client's connection to one node, which translates commands into the service's protocol. */
public interface Connection extends Closeable {

  /**
   * Executes a command on a key of a group.
   *
   * @throws IOException if there is no answer; the outcome is unknown, and the connection cannot be
   *     used again
   */
  NodeAnswer execute(int group, Command command) throws IOException;
}
