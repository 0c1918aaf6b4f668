package io.github.skywalker.util;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces in the log an exception whose message throws. It has the class name, the stack trace,
 * the causes and the suppressed exceptions of the original.
 */
public final class PrintableCopy extends Exception {
  private static final long serialVersionUID = 1L;

  private PrintableCopy(Throwable original, Set<Throwable> copied) {
    super(ExceptionText.of(original));
    copied.add(original);
    setStackTrace(original.getStackTrace());
    Throwable cause = ExceptionText.causeOf(original);
    if (cause != null && !copied.contains(cause)) {
      initCause(new PrintableCopy(cause, copied));
    }
    for (Throwable suppressed : original.getSuppressed()) {
      if (!copied.contains(suppressed)) {
        addSuppressed(new PrintableCopy(suppressed, copied));
      }
    }
  }

  static PrintableCopy of(Throwable original) {
    return new PrintableCopy(original, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  /**
   * Returns an exception for a logger: the exception itself, or a copy if it cannot be printed. Use
   * it for each exception that the application may have thrown.
   */
  public static Throwable printable(Throwable thrown) {
    try {
      // A logger would throw at its caller, drop the line, or fail later on another thread.
      thrown.printStackTrace(new PrintWriter(Writer.nullWriter()));
      read(thrown, Collections.newSetFromMap(new IdentityHashMap<>()));
      return thrown;
    } catch (OutOfMemoryError lack) {
      throw lack;
    } catch (Throwable unprintable) {
      try {
        return of(thrown);
      } catch (Throwable fault) { // The copy calls getStackTrace, which may be user code too.
        return new Exception(ExceptionText.unprintable(thrown, fault));
      }
    }
  }

  /** Calls the methods that loggers use in place of {@code printStackTrace}. */
  private static void read(@Nullable Throwable thrown, Set<Throwable> seen) {
    if (thrown != null && seen.add(thrown)) {
      var _ = thrown.getMessage();
      var _ = thrown.getStackTrace();
      read(thrown.getCause(), seen);
      for (Throwable suppressed : thrown.getSuppressed()) {
        read(suppressed, seen);
      }
    }
  }
}
