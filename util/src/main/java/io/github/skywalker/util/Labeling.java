package io.github.skywalker.util;

import java.util.List;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * One pass of {@link Labels#in} over a text. It uses no regular expression for numbers, because an
 * overloaded node labels each refusal.
 */
final class Labeling {

  /** The most names for one range of groups. */
  private static final int MAX_NAMES = 5;

  /** An id with more digits is not an {@code int}, or is never reached. */
  private static final int MAX_DIGITS = 9;

  private static final List<String> NOUNS = List.of("group ", "groups ", "groups [");
  private static final List<String> OPERATIONS = List.of("failed-command ", "resolve-dispute ");

  private final Labels labels;
  private final String text;
  private final StringBuilder out = new StringBuilder(0);

  /** The text before this position is in {@link #out}. */
  private int copied;

  /** The position behind the last number of a group; a list can continue there. */
  private int groupEnd = -1;

  Labeling(Labels labels, String text) {
    this.labels = labels;
    this.text = text;
  }

  String result() {
    int from = 0;
    if (ExceptionText.hasQuotation(text)) {
      // A name within the message of an exception would end its quotation, and uncover the rest.
      Matcher message = ExceptionText.MESSAGE.matcher(text);
      while (message.find()) {
        labelBetween(from, message.start());
        from = message.end();
      }
    }
    labelBetween(from, text.length());
    return copied == 0 ? text : out.append(text, copied, text.length()).toString();
  }

  private void labelBetween(int from, int to) {
    int at = from;
    while (at < to) {
      int end = endOfDigits(at);
      at = end == at ? at + 1 : isNumber(at, end) ? label(at, end) : end;
    }
  }

  private int endOfDigits(int from) {
    int end = from;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return end;
  }

  /** Whether some digits stand alone: not in a path, an address, a member or another word. */
  private boolean isNumber(int from, int to) {
    return to > from
        && to - from <= MAX_DIGITS
        && (from == 0 || " [(".indexOf(text.charAt(from - 1)) >= 0)
        && (to == text.length() || " \n,.:;-])\"".indexOf(text.charAt(to)) >= 0);
  }

  /** Labels the number at a position, and returns the position behind it. */
  private int label(int from, int to) {
    int id = Integer.parseInt(text, from, to, 10);
    boolean continuesList = from == groupEnd + 2 && text.startsWith(", ", groupEnd);
    if (continuesList || follows(NOUNS, from)) {
      groupEnd = to;
      int rangeEnd = text.startsWith("-", to) ? endOfDigits(to + 1) : to;
      int last = id;
      if (rangeEnd > to + 1 && rangeEnd - to - 1 <= MAX_DIGITS) {
        last = Integer.parseInt(text, to + 1, rangeEnd, 10);
        groupEnd = rangeEnd;
      }
      replace(from, groupEnd, id < Labels.CATALOG || last < id ? null : names(id, last));
      return groupEnd;
    }
    if (id >= Labels.CATALOG && follows(OPERATIONS, from)) {
      String name = labels.group(id);
      replace(from, to, name == null ? null : Labels.argument(name, id));
    } else if (id >= Labels.LEAST_RANDOM_NODE) {
      replace(from, to, labels.node(id));
    }
    return to;
  }

  private boolean follows(List<String> words, int position) {
    for (String word : words) {
      if (text.regionMatches(true, position - word.length(), word, 0, word.length())) {
        return true;
      }
    }
    return false;
  }

  /** Returns null if none of the first groups is known. */
  private @Nullable String names(int first, int last) {
    StringBuilder names = new StringBuilder();
    boolean isKnown = false;
    int named = Math.min(last - first + 1, MAX_NAMES);
    for (int id = first; id < first + named; id++) {
      isKnown |= labels.group(id) != null;
      names.append(id == first ? "" : ", ").append(labels.ofGroup(id));
    }
    int others = last - first + 1 - named;
    return !isKnown ? null : others == 0 ? names.toString() : names + " and " + others + " more";
  }

  private void replace(int from, int to, @Nullable String label) {
    if (label != null) {
      out.append(text, copied, from).append(label);
      copied = to;
    }
  }
}
