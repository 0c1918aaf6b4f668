package io.github.skywalker.util;

import java.io.FileNotFoundException;
import java.nio.file.FileSystemException;

/**
 * Recognizes a lack of open files, memory or permissions, which says nothing about a file. Only the
 * types of exceptions decide, because their texts depend on the user's language.
 */
public final class ProcessShortage {
  private ProcessShortage() {}

  /** Returns whether the failure or one of its causes may come from a shortage. */
  public static boolean isCauseOf(Throwable failure) {
    return ExceptionText.lackedResource(failure).isPresent()
        || ExceptionText.chainOf(failure).stream().anyMatch(ProcessShortage::isRefusedCall);
  }

  /**
   * Java has no subclass for a lack of open files or memory, and {@code java.io} has none at all.
   */
  private static boolean isRefusedCall(Throwable cause) {
    return cause.getClass() == FileSystemException.class
        || (cause instanceof FileNotFoundException && Descriptors.areExhausted());
  }
}
