package io.github.skywalker.testkit.sim.world;

/** The release of a user's machine. */
public enum Release {
  /** The machine has no other release in this run. */
  ONLY,
  OLD,
  NEW
}
