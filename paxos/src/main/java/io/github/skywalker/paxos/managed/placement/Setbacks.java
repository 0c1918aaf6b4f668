package io.github.skywalker.paxos.managed.placement;

/** The moves that have not ended in time. Rule G8. */
public interface Setbacks {

  /** Returns the number of timeouts since the members of a group have last changed. */
  int timeoutsOf(int group);

  /** Whether a group must not move to a node now. */
  boolean avoids(int group, int node);

  /** Whether a move to a node has timed out since the members of a group have last changed. */
  boolean hasTimedOut(int group, int node);
}
