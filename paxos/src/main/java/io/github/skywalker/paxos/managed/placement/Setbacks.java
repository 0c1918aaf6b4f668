package io.github.skywalker.paxos.managed.placement;

import java.util.function.BiPredicate;

/** The moves that have not ended in time. Rule G8. */
public interface Setbacks {

  /** Returns the number of timeouts since the members of a group have last changed. */
  int timeoutsOf(int group);

  /** Whether a group must not move to a node now. */
  boolean avoids(int group, int node);

  /** Whether a move to a node has timed out since the members of a group have last changed. */
  boolean hasTimedOut(int group, int node);

  /** Returns these setbacks, with further pairs of a group and a node that it must avoid. */
  default Setbacks alsoAvoiding(BiPredicate<Integer, Integer> further) {
    Setbacks base = this;
    return new Setbacks() {
      @Override
      public int timeoutsOf(int group) {
        return base.timeoutsOf(group);
      }

      @Override
      public boolean avoids(int group, int node) {
        return base.avoids(group, node) || further.test(group, node);
      }

      @Override
      public boolean hasTimedOut(int group, int node) {
        return base.hasTimedOut(group, node);
      }
    };
  }
}
