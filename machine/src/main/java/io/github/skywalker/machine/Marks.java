package io.github.skywalker.machine;

import io.github.skywalker.machine.feed.FullTargets;

/**
 * The shortages of its members that the leader knew when it proposed a batch. They are part of the
 * value, so all replicas refuse the same commands and messages.
 *
 * @param isDiskFull whether the members lacked space for a larger state. Rule C15.
 * @param fullTargets the targets for whose messages a member had no more memory. Rule O9.
 */
public record Marks(boolean isDiskFull, FullTargets fullTargets) {
  public static final Marks NONE = new Marks(false, FullTargets.NONE);

  boolean isEmpty() {
    return !isDiskFull && fullTargets.isEmpty();
  }
}
