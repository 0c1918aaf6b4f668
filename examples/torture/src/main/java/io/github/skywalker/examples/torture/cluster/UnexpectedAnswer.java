package io.github.skywalker.examples.torture.cluster;

import java.io.IOException;

/** An error answer that only a fault of the node's disk or files can explain. */
public final class UnexpectedAnswer extends IOException {

  private static final long serialVersionUID = 1;

  private final int node;

  public UnexpectedAnswer(int node, String request, Object answer) {
    super("node " + node + " has answered " + request + " with " + answer);
    this.node = node;
  }

  int node() {
    return node;
  }
}
