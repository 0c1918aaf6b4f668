package io.github.skywalker.util;

import java.nio.file.AccessDeniedException;

/** Recognizes a lack of open files, memory or permissions, which says nothing about a file. */
public final class ProcessShortage {
  private ProcessShortage() {}

  /** Returns whether the failure or one of its causes shows a shortage. */
  public static boolean isCauseOf(Throwable failure) {
    for (Throwable cause : ExceptionText.chainOf(failure)) {
      if (cause instanceof NoDescriptorException
          || cause instanceof AccessDeniedException
          || cause instanceof OutOfMemoryError
          || isNamedInMessage(cause)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isNamedInMessage(Throwable cause) {
    String message = ExceptionText.rawMessage(cause);
    return !message.equals(cause.getClass().getName())
        && ExceptionText.shortageIn(message).isPresent();
  }
}
