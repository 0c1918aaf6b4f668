package io.github.skywalker.util;

import java.io.FileNotFoundException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.Optional;

/**
 * Recognizes a lack of open files, memory or permissions, which says nothing about a file. Only the
 * types of exceptions decide, because their texts depend on the user's language.
 */
public final class ProcessShortage {
  private ProcessShortage() {}

  /** Returns whether the failure or one of its causes may come from a shortage. */
  public static boolean isCauseOf(Throwable failure) {
    return lackedResource(failure).isPresent()
        || ExceptionText.chainOf(failure).stream().anyMatch(ProcessShortage::isRefusedCall);
  }

  /**
   * Java has no subclass for a lack of open files or memory, and {@code java.io} has none at all.
   */
  private static boolean isRefusedCall(Throwable cause) {
    return cause.getClass() == FileSystemException.class
        || (cause instanceof FileNotFoundException && Descriptors.areExhausted());
  }

  /**
   * Returns the resource, such as "open files", whose lack the failure or one of its causes proves.
   */
  public static Optional<String> lackedResource(Throwable failure) {
    for (Throwable cause : ExceptionText.chainOf(failure)) {
      if (cause instanceof NoDescriptorException) {
        return Optional.of("open files");
      } else if (cause instanceof AccessDeniedException) {
        return Optional.of("permissions");
      } else if (cause instanceof OutOfMemoryError) {
        return Optional.of("memory");
      }
    }
    return Optional.empty();
  }
}
