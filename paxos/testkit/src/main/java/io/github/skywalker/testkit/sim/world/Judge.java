package io.github.skywalker.testkit.sim.world;

import java.util.Locale;

/**
 * Records the first violation of an invariant in a run. It does not throw, because the checks run
 * inside calls from the node's code, which would handle the exception as its own.
 */
public final class Judge {

  private final Trace trace;
  private String failure;

  public Judge(Trace trace) {
    this.trace = trace;
  }

  /**
   * Fails the run.
   *
   * @param invariant the violated invariant
   * @param format describes the violation, with its arguments
   */
  @SuppressWarnings("AnnotateFormatMethod")
  public void fail(String invariant, String format, Object... arguments) {
    if (failure == null) {
      failure = invariant + ": " + String.format(Locale.ROOT, format, arguments);
      trace.line(0, "FAILED %s", failure);
    }
  }

  public boolean hasFailed() {
    return failure != null;
  }

  /** Returns the violation, or null if there was none. */
  public String failure() {
    return failure;
  }
}
