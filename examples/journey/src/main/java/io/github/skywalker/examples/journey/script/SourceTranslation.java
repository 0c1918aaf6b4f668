package io.github.skywalker.examples.journey.script;

import com.google.common.base.CharMatcher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Translates a script from Lua 5.1 to Lua 5.2, which LuaJ compiles. The lines keep their numbers,
 * and the compiler reports the syntax errors.
 *
 * <ul>
 *   <li>In Lua 5.1, the escapes {@code \x} and {@code \z} are just these letters.
 *   <li>A variadic function has the local variable {@code arg}. It is a table of the extra
 *       arguments, or nil if the function uses "...".
 * </ul>
 */
final class SourceTranslation {

  private static final CharMatcher WORD =
      CharMatcher.inRange('a', 'z')
          .or(CharMatcher.inRange('A', 'Z'))
          .or(CharMatcher.inRange('0', '9'))
          .or(CharMatcher.is('_'))
          .precomputed();

  /** A function whose end has not been read. */
  private static final class Function {
    boolean isInParameters = true;
    boolean isVariadic;
    boolean usesDots;
    boolean namesArg;
    int openBlocks;

    /** The index of the part of the output that is reserved for the declaration of arg. */
    int declaration;
  }

  private final String source;
  private final List<String> parts = new ArrayList<>();
  private final Deque<Function> functions = new ArrayDeque<>();
  private int at;

  /** The source before this index is in {@link #parts}. */
  private int copied;

  private SourceTranslation(String source) {
    this.source = source;
  }

  /**
   * Translates a script.
   *
   * @throws IllegalArgumentException if it has a name with a special meaning in Lua 5.2
   */
  static String translate(String source) {
    SourceTranslation translation = new SourceTranslation(source);
    while (translation.at < source.length()) {
      translation.readToken();
    }
    translation.copyUpTo(source.length());
    return String.join("", translation.parts);
  }

  private void copyUpTo(int end) {
    parts.add(source.substring(copied, end));
    copied = end;
  }

  private void readToken() {
    char first = source.charAt(at);
    Function function = functions.peek();
    if (take("--")) {
      if (!skipLongString()) {
        skipWhile(CharMatcher.noneOf("\r\n"));
      }
    } else if (first == '"' || first == '\'') {
      readString(first);
    } else if (WORD.matches(first)) {
      int start = at;
      skipWhile(WORD);
      readWord(source.substring(start, at), function);
    } else if (function != null && take("...")) {
      function.isVariadic |= function.isInParameters;
      function.usesDots |= !function.isInParameters;
    } else if (function != null && function.isInParameters && take(")")) {
      function.isInParameters = false;
      copyUpTo(at);
      function.declaration = parts.size();
      parts.add("");
    } else if (!skipLongString()) {
      at++;
    }
  }

  private void readWord(String word, @Nullable Function function) {
    if (word.equals("_ENV")) {
      throw new IllegalArgumentException(Script.NAME + ": journey does not support the name _ENV");
    } else if (word.equals("function")) {
      functions.push(new Function());
    } else if (function != null) {
      switch (word) {
        case "arg" -> function.namesArg = true;
        case "do", "if" -> function.openBlocks++;
        case "end" -> {
          if (function.openBlocks-- == 0) {
            endFunction();
          }
        }
        default -> {}
      }
    }
  }

  private void endFunction() {
    Function function = functions.pop();
    Function outer = functions.peek();
    if (function.namesArg && function.isVariadic && !function.isInParameters) {
      parts.set(
          function.declaration,
          function.usesDots ? " local arg;" : " local arg = _ENV['(arg)'](...);");
    } else if (function.namesArg && outer != null) {
      outer.namesArg = true;
    }
  }

  private void readString(char quote) {
    for (at++; at < source.length() && source.charAt(at) != quote; at++) {
      if (source.startsWith("\\x", at) || source.startsWith("\\z", at)) {
        copyUpTo(at);
        copied++;
      } else if (source.charAt(at) == '\\') {
        at++;
      }
    }
    at++;
  }

  /** Skips a string in double brackets, if one begins here. */
  private boolean skipLongString() {
    int start = at;
    if (take("[")) {
      skipWhile(CharMatcher.is('='));
      int level = at - start - 1;
      if (take("[")) {
        skipPastClosing(level);
        return true;
      }
    }
    at = start;
    return false;
  }

  private void skipPastClosing(int level) {
    while (at < source.length()) {
      if (source.charAt(at++) == ']') {
        int start = at;
        skipWhile(CharMatcher.is('='));
        if (at - start == level && take("]")) {
          return;
        }
      }
    }
  }

  private void skipWhile(CharMatcher letters) {
    while (at < source.length() && letters.matches(source.charAt(at))) {
      at++;
    }
  }

  private boolean take(String token) {
    boolean found = source.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }
}
