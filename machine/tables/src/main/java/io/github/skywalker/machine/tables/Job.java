package io.github.skywalker.machine.tables;

import java.util.Optional;

/**
 * Work on the stored entries that is too large for one call. {@link Jobs} runs it in steps. Its
 * progress is a part of the state, so it continues after a restart, a move or a restore. Thread:
 * apply loop.
 */
interface Job {
  // These numbers affect the state, so all releases must agree on them.
  int STEP_ENTRIES = 1024;
  int STEP_BYTES = 1 << 20;

  /**
   * Returns whether a step is needed. It may depend only on the state and the version of the group.
   */
  boolean isPending(Store stored, int version);

  /** Like {@link #isPending}, for a job that must wait for a format of the log. */
  default boolean canStep(Store stored, int version, int format) {
    return isPending(stored, version);
  }

  /** Returns whether the other jobs must wait now. It may depend only on the state. */
  default boolean excludesOthers(Store stored) {
    return false;
  }

  /** Returns the time between two steps. It affects the state, so all releases must agree on it. */
  default long pauseMillis() {
    return 10;
  }

  /** Does a bounded part of the work. The caller finishes the transaction. */
  void step(Transaction transaction);

  /**
   * Describes the progress for an operator. It must be empty only if no step is needed. It is
   * called after every instance, so it reads at most one entry in that case.
   */
  Optional<String> describe(Store stored, int version);
}
