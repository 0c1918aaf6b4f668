package io.github.skywalker.examples.journey.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Container;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** One execution of a command: its words, the keys of the group, and the buffer for its reply. */
final class Call {

  /** The longest part of an argument that an error repeats. */
  private static final int SHOWN_BYTES = 128;

  final CommandRunner runner;
  final CommandSpec command;
  final Keyspace keys;
  final byte[][] words;
  final Replies out;
  final boolean isInScript;

  /** The results of {@link #countLookup}. */
  int hits;

  int misses;

  Call(CommandRunner runner, CommandSpec command, byte[][] words, Replies out, boolean isInScript) {
    this.runner = runner;
    this.command = command;
    this.keys = runner.keys;
    this.words = words;
    this.out = out;
    this.isInScript = isInScript;
  }

  /** Returns the number of words, including the name. */
  int size() {
    return words.length;
  }

  /** Returns the first argument. */
  byte[] key() {
    return words[1];
  }

  List<byte[]> from(int index) {
    return Arrays.asList(words).subList(index, words.length);
  }

  /** Returns the beginning of a word as text. */
  String shown(int index) {
    return shown(words[index]);
  }

  static String shown(byte[] word) {
    return new String(word, 0, Math.min(word.length, SHOWN_BYTES), ISO_8859_1);
  }

  /** Returns a word in lower case, for a comparison with the names of options. */
  String option(int index) {
    return shown(index).toLowerCase(Locale.ROOT);
  }

  /** Returns whether a word equals {@code option}, and at least {@code arguments} words follow. */
  boolean has(int index, String option, int arguments) {
    return index + arguments < words.length && is(words[index], option);
  }

  boolean has(int index, String option) {
    return has(index, option, 0);
  }

  static boolean is(byte[] word, String lowerCase) {
    if (word.length != lowerCase.length()) {
      return false;
    }
    for (int i = 0; i < word.length; i++) {
      int letter = word[i] >= 'A' && word[i] <= 'Z' ? word[i] | 0x20 : word[i];
      if (letter != lowerCase.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a word is the first of two options. Throws a syntax error if the word is
   * neither.
   */
  boolean either(int index, String first, String second) {
    syntax(has(index, first) || has(index, second));
    return has(index, first);
  }

  long integer(int index) {
    return Numbers.integer(words[index], Numbers.NOT_INTEGER);
  }

  /** Parses an integer other than {@link Long#MIN_VALUE}, so that negating it cannot overflow. */
  long signed(int index) {
    long value = integer(index);
    require(
        value != Long.MIN_VALUE,
        "ERR value is out of range, value must between "
            + -Long.MAX_VALUE
            + " and "
            + Long.MAX_VALUE);
    return value;
  }

  long atLeast(int index, long least, String error) {
    long value = Numbers.integer(words[index], error);
    require(value >= least, error);
    return value;
  }

  long count(int index) {
    return atLeast(index, 0, "ERR value is out of range, must be positive");
  }

  /** Checks the timeout, if this is a blocking command. */
  void checkTimeout() {
    if (command.isBlocking()) {
      var _ = command.timeoutMillis(words);
    }
  }

  /** Tells the server to let the client wait, if this is a blocking command. */
  void foundNothing() {
    if (command.isBlocking()) {
      out.markBlocked(Blocking.Unserved.WAITING);
    }
  }

  void require(boolean condition, String error) {
    if (!condition) {
      throw new CommandException(error);
    }
  }

  /** Like {@link #require}, for a {@linkplain CommandException#limit limit}. */
  void requireWithinLimit(boolean condition, String error) {
    if (!condition) {
      throw CommandException.limit(error);
    }
  }

  void syntax(boolean isValid) {
    if (!isValid) {
      throw CommandException.syntax();
    }
  }

  void arity(boolean isValid) {
    if (!isValid) {
      throw CommandException.arity(command.name());
    }
  }

  /** Throws the error reply if the collection of a key may not get {@code added} more elements. */
  void requireRoom(Container collection, byte[] key, int added) {
    keys.limits().requireRoom(collection, key, added);
  }

  /**
   * Throws the error reply as soon as the elements that are collected for the reply exceed its
   * limit. Format 2 collects all of them first.
   */
  void checkCollected(ListValue elements) {
    if (keys.limits() != DataLimits.FORMAT_2) {
      out.checkLimit(elements.dataBytes() + 6L * elements.size());
    }
  }

  /** Counts the read of a key that is not among the {@link CommandSpec#readKeys} of the command. */
  void countLookup(byte[] key) {
    if (keys.exists(key)) {
      hits++;
    } else {
      misses++;
    }
  }

  /** Publishes the keyspace notification for a change. */
  void report(EventClass type, String event, byte[] key) {
    keys.events().report(type, event, key);
  }

  /** Like {@link #report}, for a removal of elements, which may have removed the key. */
  void reportRemoval(EventClass type, String event, byte[] key) {
    report(type, event, key);
    if (keys.settings().reports(EventClass.GENERIC) && !keys.exists(key)) {
      report(EventClass.GENERIC, "del", key);
    }
  }

  /** Removes a key, and reports that. Returns whether it existed. */
  boolean delete(byte[] key) {
    boolean existed = keys.remove(key);
    if (existed) {
      report(EventClass.GENERIC, "del", key);
    }
    return existed;
  }

  /**
   * Replaces a key with a new collection, or removes it if that is empty, and reports the event.
   */
  void store(EventClass type, String event, byte[] key, Container result) {
    if (result.size() == 0) {
      delete(key);
    } else {
      keys.update(key, result);
      report(type, event, key);
    }
  }

  /** A range of indexes; {@code to} is exclusive. */
  record Range(int from, int to) {

    /** Converts two inclusive indexes, of which negative ones count from the end. */
    static Range of(long first, long last, int size) {
      long from = first < 0 ? Math.max(0, first + size) : first;
      long to = Math.min(last < 0 ? last + size : last, size - 1L) + 1;
      return from < to ? new Range((int) from, (int) to) : new Range(0, 0);
    }

    /**
     * Like {@link #of}, but a negative {@code last} that points before the string selects its first
     * byte.
     */
    static Range ofString(long first, long last, int size) {
      return of(first, Math.max(last, -size), size);
    }

    int size() {
      return to - from;
    }
  }

  /** The arguments of LMPOP, ZMPOP and their blocking forms. */
  record MultiPop(List<byte[]> keys, boolean isFirstEnd, long count) {}

  MultiPop multiPop(String firstEnd, String secondEnd) {
    int index = command.isBlocking() ? 2 : 1;
    long keyCount = atLeast(index, 1, "ERR numkeys should be greater than 0");
    syntax(keyCount < size() - index - 1);
    int end = index + 1 + (int) keyCount;
    boolean isFirstEnd = either(end, firstEnd, secondEnd);
    boolean hasCount = has(end + 1, "count", 1);
    long count = hasCount ? atLeast(end + 2, 1, "ERR count should be greater than 0") : 1;
    syntax(size() == end + (hasCount ? 3 : 1));
    return new MultiPop(command.keys(words), isFirstEnd, count);
  }
}
