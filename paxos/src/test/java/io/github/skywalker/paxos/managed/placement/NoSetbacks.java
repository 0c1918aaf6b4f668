package io.github.skywalker.paxos.managed.placement;

/** The setbacks of a cluster in which no move has timed out. */
public final class NoSetbacks implements Setbacks {
  @Override
  public int timeoutsOf(int group) {
    return 0;
  }

  @Override
  public boolean avoids(int group, int node) {
    return false;
  }

  @Override
  public boolean hasTimedOut(int group, int node) {
    return false;
  }
}
