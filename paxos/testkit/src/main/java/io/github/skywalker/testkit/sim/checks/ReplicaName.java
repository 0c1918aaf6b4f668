package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.testkit.sim.world.Release;
import org.jspecify.annotations.NullMarked;

/**
 * Names one instance of a user's machine in messages.
 *
 * @param place the node, or the part of the {@link SecondRun}
 */
@NullMarked
record ReplicaName(String place, Release release) {

  @Override
  public String toString() {
    return switch (release) {
      case ONLY -> place;
      case OLD -> place + " (old release)";
      case NEW -> place + " (new release)";
    };
  }
}
