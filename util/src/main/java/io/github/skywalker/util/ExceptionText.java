package io.github.skywalker.util;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Quotes the exceptions of the application in texts. Their messages may contain the commands of
 * users, and the released API lets a front end hide or show them in any text. So a quotation always
 * reads {@code java.lang.Error with the message "text"}, with a backslash before each quotation
 * mark and backslash of the message.
 */
public final class ExceptionText {

  /** Exceptions may quote a whole command, and reports and messages repeat the text. */
  private static final int MAX_CHARACTERS = 1_000;

  private static final int MAX_CAUSES = 10;

  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private static final String OPENING = " with the message \"";

  /**
   * The part of a quotation behind the class. A name can contain the opening words too. Such a
   * false opening does not reach across the next one, so the true quotation is still found.
   */
  static final Pattern MESSAGE =
      Pattern.compile(OPENING + "((?:(?!" + OPENING + ")[^\"\\\\\\n]|\\\\[\"\\\\])*+)\"");

  private ExceptionText() {}

  /** Returns the class and the message of an exception, as a bounded line. */
  public static String of(Throwable thrown) {
    String name = thrown.getClass().getName();
    try { // The message is user code too, and may fail.
      String message = thrown.getLocalizedMessage();
      String whole = message == null ? name : name + ": " + message;
      return line(withMessages(truncate(whole, MAX_CHARACTERS, "...")));
    } catch (Throwable fault) {
      return unprintable(thrown, fault);
    }
  }

  /**
   * Returns the whole message of an exception, or its class if it has none or it throws. A message
   * that is only a path gets the class too.
   */
  public static String rawMessage(Throwable thrown) {
    try {
      String message = thrown.getMessage();
      if (message == null || message.isEmpty()) {
        return thrown.getClass().getName();
      }
      boolean isOnlyPath = thrown instanceof FileSystemException file && file.getReason() == null;
      return isOnlyPath ? thrown.getClass().getName() + ": " + message : message;
    } catch (Throwable fault) {
      return unprintable(thrown, fault);
    }
  }

  /** Describes an exception whose message has thrown. A lack of memory concerns the process. */
  static String unprintable(Throwable thrown, Throwable fault) {
    if (fault instanceof OutOfMemoryError lack) {
      throw lack;
    }
    return thrown.getClass().getName() + " (its message throws " + fault.getClass().getName() + ")";
  }

  /**
   * Replaces control characters, which would let a client's command write lines and escape
   * sequences to the operator's terminal. Also bounds the length.
   */
  public static String line(String text) {
    String escaped =
        CONTROL
            .matcher(truncate(text, MAX_CHARACTERS, "..."))
            .replaceAll(
                found -> "\\\\x" + HexFormat.of().toHexDigits((byte) found.group().charAt(0)));
    return truncate(escaped, MAX_CHARACTERS, "...");
  }

  private static String truncate(String text, int max, String mark) {
    return text.length() <= max ? text : text.substring(0, max - mark.length()) + mark;
  }

  /** Returns the quotation of an exception. */
  public static String quote(Throwable thrown) {
    return quote(of(thrown));
  }

  /** Returns an exception and its first causes, which may form a cycle. */
  static List<Throwable> chainOf(Throwable thrown) {
    List<Throwable> chain = new ArrayList<>();
    Throwable cause = thrown;
    while (cause != null && chain.size() < MAX_CAUSES) {
      chain.add(cause);
      cause = causeOf(cause);
    }
    return chain;
  }

  /** Returns the last exception of {@link #chainOf}. */
  public static Throwable rootOf(Throwable thrown) {
    List<Throwable> chain = chainOf(thrown);
    return chain.get(chain.size() - 1);
  }

  /**
   * Returns the cause of an exception; null if it has none, or if its {@code getCause} throws. A
   * lack of memory in that call counts as the cause.
   */
  static @Nullable Throwable causeOf(Throwable thrown) {
    try {
      return thrown.getCause();
    } catch (Throwable fault) {
      return fault instanceof OutOfMemoryError ? fault : null;
    }
  }

  /** Returns the quotation for a result of {@link #of}. */
  public static String quote(String exception) {
    int colon = exception.indexOf(": ");
    return exception.matches("(?s)[^\\s:]+: .*")
        ? exception.substring(0, colon) + quoteMessage(exception.substring(colon + 2))
        : exception;
  }

  /** Without a final blank, the end of a message cannot be taken for an opening. */
  private static String quoteMessage(String message) {
    return OPENING + message.stripTrailing().replaceAll("[\"\\\\]", "\\\\$0") + '"';
  }

  private static String messageOf(MatchResult found) {
    return found.group(1).replaceAll("\\\\([\"\\\\])", "$1");
  }

  private static String replaceMessages(String text, UnaryOperator<String> replacement) {
    return MESSAGE
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(replacement.apply(messageOf(found))));
  }

  /** Leaves of each quotation only the class. */
  public static String withoutMessages(String text) {
    return MESSAGE.matcher(text).replaceAll("");
  }

  /** Writes each quotation as Java does. The messages cannot be hidden after that. */
  public static String withMessages(String text) {
    return replaceMessages(text, message -> ": " + message);
  }

  /** Shortens a text, and cuts no quotation in two. The beginning and the end stay. */
  public static String shorten(String text, int max) {
    if (text.length() <= max) {
      return text;
    }
    String brief = replaceMessages(text, message -> quoteMessage(truncate(message, max / 4, "…")));
    if (brief.length() <= max) {
      return brief;
    }
    String bare = withoutMessages(text);
    return bare.length() <= max
        ? bare
        : bare.substring(0, max / 2) + " … " + bare.substring(bare.length() - max / 2);
  }

  /**
   * Returns the resource, such as "open files", whose lack the failure or one of its causes proves.
   */
  public static Optional<String> lackedResource(Throwable failure) {
    for (Throwable cause : chainOf(failure)) {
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
