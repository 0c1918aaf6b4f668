package io.github.skywalker.testkit.sim.world;

import org.jspecify.annotations.NullMarked;

/** A source of proposals, which a group must execute in the order of their submission. */
@NullMarked
public interface Sender {

  /** Whether it still waits for its results. */
  boolean isAlive();

  /** Describes the sender in a failure. */
  String name();
}
