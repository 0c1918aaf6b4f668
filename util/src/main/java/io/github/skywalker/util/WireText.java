package io.github.skywalker.util;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the form {@code [[class: message]]}, with a tab behind the opening brackets, as a quotation
 * of {@link ExceptionText}. Version 0.5.0 has written that form, so stored texts can have it.
 */
public final class WireText {

  private static final String OPENING = "[[\t";

  private static final Pattern MARKED =
      Pattern.compile("\\[\\[\\t([^\\s:\\[\\]]+: [^\\n]*?)\\]\\](?!\\])");

  /** Stands for a closing bracket behind another one, which would end the message. */
  private static final String BRACKET = "\\x5d";

  private WireText() {}

  /** Returns a text with quotations in place of that form. */
  public static String read(String text) {
    return !text.contains(OPENING)
        ? text
        : MARKED
            .matcher(text)
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    ExceptionText.quote(found.group(1).replace(BRACKET, "]"))));
  }
}
