package io.github.skywalker.testkit.sim;

/** The release of a user's machine. */
enum Release {
  /** The machine has no other release in this run. */
  ONLY,
  OLD,
  NEW
}
