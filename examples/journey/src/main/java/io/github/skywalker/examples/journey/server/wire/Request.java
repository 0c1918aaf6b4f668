package io.github.skywalker.examples.journey.server.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A request of a client. */
public sealed interface Request {

  /** Decodes a word as text. */
  static String text(byte[] word) {
    return new String(word, UTF_8);
  }

  /** Decodes a word as an integer; empty unless it has the shortest decimal form, as in Redis. */
  static OptionalLong integer(byte[] word) {
    String text = text(word);
    Long value = Longs.tryParse(text);
    return value != null && value.toString().equals(text)
        ? OptionalLong.of(value)
        : OptionalLong.empty();
  }

  /**
   * A command.
   *
   * @param words the name and the arguments; at least one word
   * @param database the database in which a data command runs
   * @param caller receives the reports about the execution of a data command
   */
  record Call(byte[][] words, int database, @Nullable CommandClient caller) implements Request {

    public Call(byte[][] words) {
      this(words, 0);
    }

    /** Creates a command whose execution is not reported, such as a repeated attempt. */
    public Call(byte[][] words, int database) {
      this(words, database, null);
    }

    /** Returns this command for a database. */
    public Call in(int number) {
      return number == database ? this : new Call(words, number, caller);
    }

    /** Returns this command with another caller; with null, its execution is not reported. */
    public Call by(@Nullable CommandClient client) {
      return new Call(words, database, client);
    }

    /** The number of words, with the name. */
    public int size() {
      return words.length;
    }

    /** The memory that the words need. */
    public int bytes() {
      int bytes = 0;
      for (byte[] word : words) {
        bytes += word.length + Limits.ARRAY_OVERHEAD;
      }
      return bytes;
    }

    /** Decodes a word as text. */
    public String text(int index) {
      return Request.text(words[index]);
    }

    /** Decodes a word as text in lower case. */
    public String keyword(int index) {
      return Ascii.toLowerCase(text(index));
    }

    public OptionalLong integer(int index) {
      return Request.integer(words[index]);
    }

    /** Returns the words from an index on. */
    public List<byte[]> from(int index) {
      return Arrays.asList(words).subList(index, words.length);
    }

    /** Returns a copy in which one word is replaced. */
    public Call with(int index, byte[] word) {
      byte[][] copy = words.clone();
      copy[index] = word;
      return new Call(copy, database, caller);
    }
  }

  /**
   * A request that is not executed.
   *
   * @param error the answer for the client
   * @param last whether the connection must be closed, because the rest of its input cannot be
   *     decoded
   */
  record Refused(String error, boolean last) implements Request {}
}
