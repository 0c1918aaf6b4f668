package io.github.skywalker.examples.torture.cluster;

/** Ends a run early, because a node has crashed so often that it is not started again. */
public final class RepeatedCrashes extends RuntimeException {

  private static final long serialVersionUID = 1;

  RepeatedCrashes(int node, int crashes) {
    super("node " + node + " has exited unexpectedly " + crashes + " times; the run ends early");
  }
}
