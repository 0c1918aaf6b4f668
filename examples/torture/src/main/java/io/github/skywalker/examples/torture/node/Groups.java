package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.Node;
import org.jspecify.annotations.Nullable;

/** A running node and its groups, which are static or managed. Thread: any. */
interface Groups extends AutoCloseable {
  Node node();

  /** Returns the machine of a group; null if the node has none. */
  @Nullable KeyValueMachine machine(int id);

  /** Returns the id of the group that a request concerns. */
  int idOf(NodeRequest ask);

  /** Returns the route to the group that a request concerns. */
  Route route(NodeRequest ask);

  @Override
  void close();
}
