package io.github.skywalker.util;

/**
 * The interrupt flag of a thread that calls application code several times. The flag is cleared
 * after each call, because a callback that leaves it set would otherwise interrupt the next one. It
 * is set again after the last call, because the thread may belong to the application. Thread: the
 * one that makes the calls.
 */
public final class Interrupts {

  private boolean seen;

  /** Clears the flag. Called after each call into application code. */
  public void clear() {
    seen |= Thread.interrupted();
  }

  /** Sets the flag again if it was ever cleared. */
  public void restore() {
    if (seen) {
      Thread.currentThread().interrupt();
    }
  }
}
