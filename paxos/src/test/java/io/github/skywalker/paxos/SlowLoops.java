package io.github.skywalker.paxos;

import io.github.skywalker.paxos.virtual.VirtualBed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Runs the tasks of some loops outside the events of virtual time. Such a task may call {@link
 * VirtualBed#pass}, so the other loops see it as a call that has not returned.
 */
final class SlowLoops {
  private static final Duration STEP = Duration.ofMillis(5);
  private static final int MAX_STEPS = 10_000;

  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** Takes the further tasks of the loops of a node whose names contain a text. */
  void take(HookedWorld world, String role) {
    world.diverts = (loop, task) -> loop.contains(role) && tasks.add(task);
  }

  /** Lets time pass, and runs the tasks, until a condition holds. */
  void runUntil(BooleanSupplier condition) {
    for (int steps = 0; !condition.getAsBoolean(); steps++) {
      if (steps == MAX_STEPS) {
        throw new AssertionError("The condition has not become true");
      }
      VirtualBed.pass(STEP);
      runWaiting();
    }
  }

  /** Returns the tasks of a node to its loops. */
  void giveBack(HookedWorld world) {
    world.diverts = (loop, task) -> false;
    runWaiting();
  }

  private void runWaiting() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }
}
