package io.github.skywalker.util;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Quotes the exceptions of the application in texts. Their messages may contain the commands of
 * users, and the texts travel between nodes as parts of longer ones. So a quotation has marks,
 * {@code [[class: message]]}, by which the admin port finds the message and hides it. A tab follows
 * the opening brackets. Names have no control characters, so none is taken for a quotation.
 */
public final class ExceptionText {

  /** Exceptions may quote a whole command, and reports and messages repeat the text. */
  private static final int MAX_CHARACTERS = 1_000;

  private static final Pattern QUOTATION =
      Pattern.compile("\\[\\[\\t([^\\s:\\[\\]]+): ([^\\n]*?)\\]\\](?!\\])");

  /** Java and native libraries pass these errors of the system on only as text. */
  private static final Pattern SHORTAGE =
      Pattern.compile(
          "Too many open files|Cannot allocate memory|Out of memory|Permission denied"
              + "|Operation not permitted|Resource temporarily unavailable|Access is denied"
              + "|AccessDeniedException|NoDescriptorException");

  private ExceptionText() {}

  /** Returns the class and the message of an exception, as a bounded line without marks. */
  public static String of(Throwable thrown) {
    String name = thrown.getClass().getName();
    try { // The message is user code too, and may fail.
      String message = thrown.getLocalizedMessage();
      String whole = message == null ? name : name + ": " + message;
      // The search for marks can take quadratic time, so it gets a bounded text.
      return line(withoutMarks(truncate(whole, MAX_CHARACTERS, "...")));
    } catch (RuntimeException | StackOverflowError fault) {
      return name + " (its message throws " + fault.getClass().getName() + ")";
    }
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

  /** Returns an exception with marks. */
  public static String quote(Throwable thrown) {
    return quote(of(thrown));
  }

  /** Adds the marks to a result of {@link #of}, if it has a message. */
  public static String quote(String exception) {
    return exception.matches("(?s)[^\\s:]+: .*")
        ? "[[\t" + exception.replaceAll("\\](?=\\])", "] ") + "]]"
        : exception;
  }

  /**
   * Replaces each quotation in a text by the class of its exception, and by a shortage that it
   * names.
   */
  public static String withoutMessages(String text) {
    return QUOTATION
        .matcher(text)
        .replaceAll(
            found -> "$1" + shortageIn(found.group(2)).map(words -> " (" + words + ")").orElse(""));
  }

  /** Returns the words of a message that name a shortage. They contain no data of users. */
  static Optional<String> shortageIn(String message) {
    return SHORTAGE.matcher(message).results().findFirst().map(MatchResult::group);
  }

  /** Removes the marks from a text. */
  public static String withoutMarks(String text) {
    return QUOTATION.matcher(text).replaceAll("$1: $2");
  }

  /** Shortens a text, and leaves no message without its marks. The beginning and the end stay. */
  public static String shorten(String text, int max) {
    if (text.length() <= max) {
      return text;
    }
    String brief =
        QUOTATION
            .matcher(text)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        quote(found.group(1) + ": " + truncate(found.group(2), max / 4, "…"))));
    if (brief.length() <= max) {
      return brief;
    }
    String bare = withoutMessages(text);
    return bare.length() <= max
        ? bare
        : bare.substring(0, max / 2) + " … " + bare.substring(bare.length() - max / 2);
  }
}
