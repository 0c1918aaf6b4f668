package io.github.skywalker.api;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Whether a node can be stopped now without stopping a group. See {@link ClusterControl#checkStop}.
 *
 * @param obstacles the groups that would be left without a majority or without their state, with
 *     the reasons
 */
public record StopCheck(List<Health.Problem> obstacles) {

  /** Copies the obstacles. */
  public StopCheck {
    obstacles = List.copyOf(obstacles);
  }

  /** Whether all groups of the node can continue without it. */
  public boolean isSafe() {
    return obstacles.isEmpty();
  }

  /** Returns "safe to stop", or the obstacles, one on each line. */
  @Override
  public String toString() {
    return isSafe()
        ? "safe to stop"
        : obstacles.stream().map(Health.Problem::toString).collect(Collectors.joining("\n"));
  }
}
