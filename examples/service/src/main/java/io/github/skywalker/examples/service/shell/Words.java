package io.github.skywalker.examples.service.shell;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words at white space. White space within single or double quotes belongs to
 * the word. A backslash makes the next character literal, except within single quotes.
 */
public final class Words {

  private Words() {}

  /**
   * Splits a line.
   *
   * @throws IllegalArgumentException if a closing quote is missing, or nothing follows a backslash
   */
  public static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    char quote = 0;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '\\' && quote != '\'') {
        if (++i == line.length()) {
          throw new IllegalArgumentException(
              "nothing follows the backslash at the end of the line");
        }
        word.append(line.charAt(i));
        inWord = true;
      } else if (quote != 0 && c == quote) {
        quote = 0;
      } else if (quote == 0 && (c == '"' || c == '\'')) {
        quote = c;
        inWord = true;
      } else if (quote == 0 && Character.isWhitespace(c)) {
        if (inWord) {
          words.add(word.toString());
          word.setLength(0);
          inWord = false;
        }
      } else {
        word.append(c);
        inWord = true;
      }
    }
    if (quote != 0) {
      throw new IllegalArgumentException("the quote " + quote + " is not closed");
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }
}
