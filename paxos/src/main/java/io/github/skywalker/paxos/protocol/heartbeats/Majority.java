package io.github.skywalker.paxos.protocol.heartbeats;

/** The arithmetic of majorities, for all code outside the core. */
public final class Majority {
  private Majority() {}

  /** Returns the size of the smallest majority of a number of members. */
  public static int of(int members) {
    return members / 2 + 1;
  }

  /** Returns whether some members are more than half of all. */
  public static boolean isReached(long some, int members) {
    return some >= of(members);
  }

  /** Returns whether the others are no majority without some members. */
  public static boolean isLostWithout(long some, int members) {
    return !isReached(members - some, members);
  }
}
