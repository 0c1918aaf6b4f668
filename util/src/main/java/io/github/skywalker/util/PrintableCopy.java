package io.github.skywalker.util;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Replaces in the log an exception whose message throws. It has the class name, the stack trace,
 * the causes and the suppressed exceptions of the original.
 */
final class PrintableCopy extends Exception {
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

  /** Passes an exception to a logger, or its copy if the exception cannot be printed. */
  static void log(Throwable thrown, Consumer<Throwable> logger) {
    try {
      // Some loggers drop the line, or fail later on another thread. So this call fails first.
      thrown.printStackTrace(new PrintWriter(Writer.nullWriter()));
      logger.accept(thrown);
    } catch (OutOfMemoryError lack) {
      throw lack;
    } catch (Throwable unprintable) {
      logger.accept(of(thrown));
    }
  }
}
