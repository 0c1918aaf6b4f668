package io.github.skywalker.examples.torture.cluster;

/** Ends a run early, because the cluster has an error after which further faults show nothing. */
public final class BrokenCluster extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BrokenCluster(String why) {
    super(why);
  }
}
