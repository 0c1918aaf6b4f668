package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import java.util.function.LongConsumer;

/** Matches the patterns of KEYS, SCAN and PSUBSCRIBE, without recursion. */
public final class Glob {

  private static final int MISMATCH = -1;

  /** The steps for each byte of pattern and text after which a match is given up. */
  private static final long STEPS_PER_BYTE = 256;

  /** The error for a pattern that {@link #mayGiveUp}. */
  public static final String TOO_COMPLEX =
      "ERR the pattern is too complex; use at most " + STEPS_PER_BYTE + " bytes after its first *";

  private enum Result {
    MATCH,
    NO_MATCH,
    GIVEN_UP
  }

  private Glob() {}

  /** Returns whether a pattern with {@code * ? [a-z] [^a]} and backslashes matches a whole text. */
  public static boolean matches(byte[] pattern, byte[] text) {
    return matches(pattern, text, comparisons -> {});
  }

  /**
   * Like {@link #matches(byte[], byte[])}, and passes the number of compared bytes to {@code work}.
   */
  static boolean matches(byte[] pattern, byte[] text, LongConsumer work) {
    return match(pattern, text, work) == Result.MATCH;
  }

  /**
   * Like {@link #matches(byte[], byte[], LongConsumer)}, but throws an error reply if it gives up.
   */
  static boolean matchesOrFails(byte[] pattern, byte[] text, LongConsumer work) {
    Result result = match(pattern, text, work);
    if (result == Result.GIVEN_UP) {
      throw CommandException.limit(TOO_COMPLEX);
    }
    return result == Result.MATCH;
  }

  /** Returns false if a match with this pattern is never given up. */
  public static boolean mayGiveUp(byte[] pattern) {
    int star = Bytes.text(pattern).indexOf('*');
    return star >= 0 && pattern.length - star - 1 > STEPS_PER_BYTE;
  }

  private static Result match(byte[] pattern, byte[] text, LongConsumer work) {
    int at = 0;
    int afterStar = MISMATCH;
    int starEnd = 0;
    int i = 0;
    long steps = 0;
    long limit = STEPS_PER_BYTE * (1L + pattern.length + text.length);
    while (i < text.length) {
      if (at < pattern.length && pattern[at] == '*') {
        afterStar = ++at;
        starEnd = i;
        continue;
      }
      int next = at < pattern.length ? step(pattern, at, text[i]) : -at - 1;
      steps += Math.abs(next) - at;
      if (next > 0) {
        at = next;
        i++;
      } else if (afterStar == MISMATCH || steps > limit) {
        work.accept(steps);
        return afterStar == MISMATCH ? Result.NO_MATCH : Result.GIVEN_UP;
      } else {
        at = afterStar;
        i = ++starEnd;
      }
    }
    while (at < pattern.length && pattern[at] == '*') {
      at++;
    }
    work.accept(steps);
    return at == pattern.length ? Result.MATCH : Result.NO_MATCH;
  }

  /** Returns the end of one element of the pattern, negated if it does not match the byte. */
  private static int step(byte[] pattern, int at, byte wanted) {
    if (pattern[at] == '[') {
      return stepClass(pattern, at + 1, wanted);
    }
    int literal = pattern[at] == '\\' && at + 1 < pattern.length ? at + 1 : at;
    return pattern[at] == '?' || pattern[literal] == wanted ? literal + 1 : -literal - 1;
  }

  private static int stepClass(byte[] pattern, int start, byte wanted) {
    boolean isNegated = start < pattern.length && pattern[start] == '^';
    boolean found = false;
    int at = isNegated ? start + 1 : start;
    while (at < pattern.length && pattern[at] != ']') {
      byte first = pattern[at++];
      if (first == '\\' && at < pattern.length) {
        found |= pattern[at++] == wanted;
      } else if (at + 1 < pattern.length && pattern[at] == '-') {
        byte last = pattern[at + 1];
        found |= wanted >= Math.min(first, last) && wanted <= Math.max(first, last);
        at += 2;
      } else {
        found |= first == wanted;
      }
    }
    int end = Math.min(at + 1, pattern.length);
    return found == isNegated ? -end : end;
  }
}
