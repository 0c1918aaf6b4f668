package io.github.skywalker.examples.journey.script;

import java.util.HexFormat;

/** Finds the matches of a Lua pattern in a text. It counts each step of its backtracking. */
final class PatternSearch {

  private static final int MAX_CAPTURES = 32;
  private static final int FAILED = -1;

  /** Markers in {@link #ends}: the capture is not closed yet, or it is a position capture. */
  private static final int OPEN = -1;

  private static final int POSITION = -2;

  private final Run run;
  private final String text;
  private final String pattern;
  private final int[] starts = new int[MAX_CAPTURES];
  private final int[] ends = new int[MAX_CAPTURES];
  private int captures;
  private int from;

  /** The range of the last match. */
  int start;

  int end;

  PatternSearch(Run run, String text, String pattern, int from) {
    this.run = run;
    this.text = text;
    // In Lua 5.1, a zero byte ends a pattern.
    this.pattern = run.isV0 ? pattern : Values.beforeZero(pattern);
    run.step(run.isV0 ? 0 : pattern.length() / 64);
    this.from = from;
  }

  /** Finds the next match. Returns whether there is one. */
  boolean next() {
    boolean isAnchored = pattern.startsWith("^");
    while (from <= text.length()) {
      captures = 0;
      start = from;
      end = match(start, isAnchored ? 1 : 0, 0);
      from = isAnchored ? Integer.MAX_VALUE : Math.max(end, start + 1);
      if (end != FAILED) {
        return true;
      }
    }
    return false;
  }

  String whole() {
    return run.string(text.substring(start, end));
  }

  /** Returns the captures, or the whole match if the pattern has none. */
  Object[] results() {
    return captures == 0 ? Values.several(whole()) : captures();
  }

  Object[] captures() {
    Object[] values = new Object[captures];
    for (int i = 0; i < captures; i++) {
      require(ends[i] != OPEN, "unfinished capture");
      values[i] =
          ends[i] == POSITION
              ? (Object) (starts[i] + 1.0)
              : run.string(text.substring(starts[i], ends[i]));
    }
    return values;
  }

  /** Matches the rest of the pattern at an index of the text. Returns the end of the match. */
  private int match(int index, int first, int depth) {
    if (depth >= Run.MAX_DEPTH) {
      throw run.overflow("pattern too complex");
    }
    int at = index;
    int item = first;
    while (at != FAILED && item < pattern.length()) {
      run.step(1);
      int escaped = symbol(item) == '%' ? symbol(item + 1) : -1;
      if (symbol(item) == '(') {
        return openCapture(at, item, depth + 1);
      } else if (symbol(item) == ')') {
        return closeCapture(at, item, depth + 1);
      } else if (symbol(item) == '$' && item + 1 == pattern.length()) {
        return at == text.length() ? at : FAILED;
      } else if (escaped == 'b') {
        at = balanced(at, symbol(item + 2), symbol(item + 3));
        item += 4;
      } else if (escaped == 'f') {
        require(symbol(item + 2) == '[', "missing '[' after '%f' in pattern");
        int after = endOfClass(item + 2);
        at =
            !inSet(letter(at - 1), item + 2, after) && inSet(letter(at), item + 2, after)
                ? at
                : FAILED;
        item = after;
      } else if (escaped >= '0' && escaped <= '9') {
        at = repeatCapture(at, escaped - '1');
        item += 2;
      } else {
        int after = endOfClass(item);
        if ("?*+-".indexOf(symbol(after)) >= 0) {
          return repetition(at, item, after, depth + 1);
        }
        at = accepts(at, item, after) ? at + 1 : FAILED;
        item = after;
      }
    }
    return at;
  }

  private int repetition(int at, int item, int after, int depth) {
    int kind = symbol(after);
    int count = 0;
    int result = FAILED;
    if (kind == '-') {
      do {
        result = match(at + count, after + 1, depth);
      } while (result == FAILED && accepts(at + count++, item, after));
      return result;
    }
    while ((kind != '?' || count == 0) && accepts(at + count, item, after)) {
      count++;
    }
    for (; result == FAILED && count >= (kind == '+' ? 1 : 0); count--) {
      result = match(at + count, after + 1, depth);
    }
    return result;
  }

  private int openCapture(int at, int item, int depth) {
    require(captures < MAX_CAPTURES, "too many captures");
    boolean isPosition = symbol(item + 1) == ')';
    starts[captures] = at;
    ends[captures++] = isPosition ? POSITION : OPEN;
    int result = match(at, item + (isPosition ? 2 : 1), depth);
    captures -= result == FAILED ? 1 : 0;
    return result;
  }

  private int closeCapture(int at, int item, int depth) {
    int capture = captures - 1;
    while (capture >= 0 && ends[capture] != OPEN) {
      capture--;
    }
    require(capture >= 0, "invalid pattern capture");
    ends[capture] = at;
    int result = match(at, item + 1, depth);
    ends[capture] = result == FAILED ? OPEN : at;
    return result;
  }

  private int repeatCapture(int at, int capture) {
    if (!run.isV0 && capture >= 0 && capture < captures && ends[capture] == POSITION) {
      return FAILED;
    }
    require(capture >= 0 && capture < captures && ends[capture] >= 0, "invalid capture index");
    int length = ends[capture] - starts[capture];
    run.step(length / 16);
    return text.regionMatches(at, text, starts[capture], length) ? at + length : FAILED;
  }

  private int balanced(int at, int opening, int closing) {
    require(closing >= 0, "unbalanced pattern");
    int level = 1;
    for (int i = at + 1; i < text.length() && letter(at) == opening; i++) {
      run.step(1);
      level += letter(i) == closing ? -1 : letter(i) == opening ? 1 : 0;
      if (level == 0) {
        return i + 1;
      }
    }
    return FAILED;
  }

  private int endOfClass(int item) {
    if (symbol(item) == '%') {
      require(item + 1 < pattern.length(), "malformed pattern (ends with '%')");
      return item + 2;
    } else if (symbol(item) != '[') {
      return item + 1;
    }
    int i = item + (symbol(item + 1) == '^' ? 2 : 1);
    do {
      run.step(1);
      require(i < pattern.length(), "malformed pattern (missing ']')");
      i += symbol(i) == '%' ? 2 : 1;
    } while (symbol(i) != ']');
    return i + 1;
  }

  private boolean accepts(int at, int item, int after) {
    run.step(1 + (after - item) / 4);
    run.weigh(Steps.PATTERN_STEP);
    return at < text.length()
        && switch (symbol(item)) {
          case '.' -> true;
          case '%' -> inClass(letter(at), symbol(item + 1));
          case '[' -> inSet(letter(at), item, after);
          default -> letter(at) == symbol(item);
        };
  }

  private boolean inSet(int letter, int item, int after) {
    boolean isNegated = symbol(item + 1) == '^';
    boolean found = false;
    for (int i = item + (isNegated ? 2 : 1); i < after - 1; i++) {
      if (symbol(i) == '%') {
        found |= inClass(letter, symbol(++i));
      } else if (symbol(i + 1) == '-' && i + 2 < after - 1) {
        found |= letter >= symbol(i) && letter <= symbol(i + 2);
        i += 2;
      } else {
        found |= letter == symbol(i);
      }
    }
    return found != isNegated;
  }

  private static boolean inClass(int letter, int name) {
    if ("ACDLPSUWXZ".indexOf(name) >= 0) {
      return !inClass(letter, name | 0x20);
    }
    return switch (name) {
      case 'a' -> inClass(letter | 0x20, 'l');
      case 'c' -> letter < ' ' || letter == 127;
      case 'd' -> letter >= '0' && letter <= '9';
      case 'l' -> letter >= 'a' && letter <= 'z';
      case 'p' -> letter > ' ' && letter < 127 && !inClass(letter, 'w');
      case 's' -> letter == ' ' || (letter >= '\t' && letter <= '\r');
      case 'u' -> letter >= 'A' && letter <= 'Z';
      case 'w' -> inClass(letter, 'a') || inClass(letter, 'd');
      case 'x' -> HexFormat.isHexDigit(letter);
      case 'z' -> letter == 0;
      default -> letter == name;
    };
  }

  private int symbol(int index) {
    return index < pattern.length() ? pattern.charAt(index) : -1;
  }

  private int letter(int index) {
    return index >= 0 && index < text.length() ? text.charAt(index) : 0;
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw run.error(problem);
    }
  }
}
