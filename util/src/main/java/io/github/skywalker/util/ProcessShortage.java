package io.github.skywalker.util;

import java.nio.file.AccessDeniedException;

/** Recognizes a lack of open files, memory or permissions, which says nothing about a file. */
public final class ProcessShortage {
  /** The causes may form a cycle. */
  private static final int MAX_CAUSES = 10;

  private ProcessShortage() {}

  /** Returns whether the failure or one of its causes shows a shortage. */
  public static boolean isCauseOf(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (cause instanceof NoDescriptorException
          || cause instanceof AccessDeniedException
          || cause instanceof OutOfMemoryError
          || ExceptionText.shortageIn(ExceptionText.rawMessage(cause)).isPresent()) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }
}
