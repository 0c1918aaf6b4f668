package io.github.skywalker.util;

import java.nio.file.AccessDeniedException;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Recognizes a lack of open files, memory or permissions, which says nothing about a file. */
public final class ProcessShortage {
  /** The causes may form a cycle. */
  private static final int MAX_CAUSES = 10;

  /** Java and native libraries pass these errors of the system on only as text. */
  private static final Pattern TEXTS =
      Pattern.compile(
          "Too many open files|Cannot allocate memory|Out of memory|Permission denied"
              + "|Operation not permitted|Resource temporarily unavailable|Access is denied"
              + "|AccessDeniedException|NoDescriptorException");

  private ProcessShortage() {}

  /** Returns the words of a message that name a shortage. They contain no data of users. */
  static Optional<String> namedIn(String message) {
    return TEXTS.matcher(message).results().findFirst().map(MatchResult::group);
  }

  /** Returns whether the failure or one of its causes shows a shortage. */
  public static boolean isCauseOf(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (cause instanceof NoDescriptorException
          || cause instanceof AccessDeniedException
          || cause instanceof OutOfMemoryError
          || TEXTS.matcher(String.valueOf(cause.getMessage())).find()) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }
}
