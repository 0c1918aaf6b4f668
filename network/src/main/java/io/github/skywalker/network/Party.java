package io.github.skywalker.network;

import io.github.skywalker.util.Labels;

/**
 * The other end of a connection.
 *
 * @param node the id of a node; 0 for a client, and before the handshake
 * @param name the words for observers, which get the numbers of nodes
 */
record Party(int node, String name) {
  static Party of(int node) {
    return new Party(node, "node " + node);
  }

  static Party of(String name) {
    return new Party(0, name);
  }

  String describe(Labels labels) {
    return node == 0 ? name : "node " + labels.ofNode(node);
  }
}
