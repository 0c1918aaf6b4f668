package io.github.skywalker.util;

import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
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

  private static final String OPENING = " with the message \"";

  /**
   * The part of a quotation behind the class. A name can contain the opening words too. Such a
   * false opening does not reach across the next one, so the true quotation is still found.
   */
  static final Pattern MESSAGE =
      Pattern.compile(OPENING + "((?:(?!" + OPENING + ")[^\"\\\\\\n]|\\\\[\"\\\\])*+)\"");

  /**
   * The words for a shortage of the process, each with the resource that is lacking. Java and
   * native libraries pass these errors of the system on only as text.
   */
  private static final Map<String, String> RESOURCES =
      Map.of(
          "Too many open files", "open files",
          "NoDescriptorException", "open files",
          "Cannot allocate memory", "memory",
          "Out of memory", "memory",
          "Resource temporarily unavailable", "threads or the lock of a file",
          "Permission denied", "permissions",
          "Operation not permitted", "permissions",
          "Access is denied", "permissions",
          "AccessDeniedException", "permissions");

  private static final Pattern SHORTAGE = Pattern.compile(String.join("|", RESOURCES.keySet()));

  /** A full disk is no {@link ProcessShortage}, because the storage has its own remedy for it. */
  private static final Pattern FULL_DISK =
      Pattern.compile("No space left on device|Disk quota exceeded");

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
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length() && escaped.length() <= MAX_CHARACTERS; i++) {
      char next = text.charAt(i);
      if (Character.isISOControl(next)) {
        escaped.append("\\x").append(HexFormat.of().toHexDigits((byte) next));
      } else {
        escaped.append(next);
      }
    }
    return truncate(escaped.toString(), MAX_CHARACTERS, "...");
  }

  private static String truncate(String text, int max, String mark) {
    return text.length() <= max ? text : text.substring(0, max - mark.length()) + mark;
  }

  /** Returns the quotation of an exception. */
  public static String quote(Throwable thrown) {
    return quote(of(thrown));
  }

  /** Returns the words of a message that name a shortage. They contain no data of users. */
  static Optional<String> shortageIn(String message) {
    return SHORTAGE.matcher(message).results().findFirst().map(MatchResult::group);
  }

  /**
   * Returns the resource, such as "open files", whose lack an exception or one of its causes names
   * in its class or message.
   */
  public static Optional<String> lackedResource(Throwable thrown) {
    return chainOf(thrown).stream().flatMap(cause -> resourceIn(of(cause)).stream()).findFirst();
  }

  private static Optional<String> resourceIn(String text) {
    return FULL_DISK.matcher(text).find()
        ? Optional.of("disk space")
        : shortageIn(text).map(RESOURCES::get);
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

  /** Returns false if a text has no quotation. Faster than a search with {@link #MESSAGE}. */
  static boolean hasQuotation(String text) {
    return text.contains(OPENING);
  }

  /** Returns the message in the last group of a match of {@link #MESSAGE}. */
  static String messageOf(MatchResult found) {
    return found.group(found.groupCount()).replaceAll("\\\\([\"\\\\])", "$1");
  }

  private static String replaceMessages(String text, UnaryOperator<String> replacement) {
    return MESSAGE
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(replacement.apply(messageOf(found))));
  }

  /** Leaves of each quotation the class, and a shortage that the message names. */
  public static String withoutMessages(String text) {
    return replaceMessages(
        text, message -> shortageIn(message).map(words -> " (" + words + ")").orElse(""));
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
}
