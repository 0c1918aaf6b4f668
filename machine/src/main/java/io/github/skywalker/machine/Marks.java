package io.github.skywalker.machine;

import io.github.skywalker.machine.feed.FullTargets;

/**
 * The facts that the leader knew when it proposed a batch. They are part of the value, so all
 * replicas execute it alike, and refuse the same commands and messages.
 *
 * @param isDiskFull whether the members lacked space for a larger state. Rule C15.
 * @param fullTargets the targets for whose messages a member had no more memory. Rule O9.
 * @param isFormat9 whether the cluster had finalized format 9. Rule U8.
 * @param lacksFeed whether no machine of the leader had a feed; false before format 9. Rule O19.
 */
public record Marks(
    boolean isDiskFull, FullTargets fullTargets, boolean isFormat9, boolean lacksFeed) {
  public static final Marks NONE = new Marks(false, FullTargets.NONE, false, false);

  /** See {@link io.github.skywalker.api.Execution#format}. */
  int format() {
    return isFormat9 ? 9 : 8;
  }

  boolean hasShortages() {
    return isDiskFull || !fullTargets.isEmpty();
  }
}
