package io.github.skywalker.api;

import org.jspecify.annotations.Nullable;

/** Searches an exception and its causes, which may form a cycle. */
final class Causes {
  private static final int MAX_CAUSES = 100;

  private Causes() {}

  static boolean include(@Nullable Throwable failure, Class<? extends Throwable> type) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (type.isInstance(cause)) {
        return true;
      }
      try {
        cause = cause.getCause();
      } catch (Throwable fault) { // The exception is user code, and now has no known cause.
        return false;
      }
    }
    return false;
  }
}
