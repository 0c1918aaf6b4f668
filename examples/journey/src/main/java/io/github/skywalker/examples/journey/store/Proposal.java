package io.github.skywalker.examples.journey.store;

import com.google.common.primitives.Longs;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a value of the log in format 2: commands that are executed together, with no other command
 * between them.
 *
 * <p>The value has one byte for the format, and then its steps. A step has one byte for its kind,
 * the number of its words, and each word after its length. Numbers are varints.
 */
public final class Proposal {

  /** The id to use for a connection that has no other undecided commands in the group. */
  public static final long ANONYMOUS = 0;

  static final byte FORMAT = 2;

  static final byte RESP2_COMMAND = 1;
  static final byte RESP3_COMMAND = 2;
  static final byte WATCH = 3;
  static final byte CONNECTION = 4;

  /** A command, a watched key, the id of a connection, or a step of {@link Maintenance}. */
  record Step(byte kind, byte[][] words) {}

  private final List<Step> steps = new ArrayList<>();
  private int size = 1;
  private int count;
  private long connection = ANONYMOUS;

  /** Names the connection of the following commands, whose replies share a limit. */
  public Proposal from(long id) {
    boolean continues = id == connection && id != ANONYMOUS;
    connection = id;
    return continues ? this : step(CONNECTION, Longs.toByteArray(id));
  }

  /** Adds a command. Its arrays must not change before {@link #encode}. */
  public Proposal add(byte[][] words, boolean resp3) {
    count++;
    return step(resp3 ? RESP3_COMMAND : RESP2_COMMAND, words);
  }

  /**
   * Adds a watched key. If the key has changed since {@link Database#watch} returned the token, no
   * command of the proposal is executed.
   */
  public Proposal watch(byte[] key, long token) {
    return step(WATCH, key, Longs.toByteArray(token));
  }

  Proposal step(byte kind, byte[]... words) {
    steps.add(new Step(kind, words));
    size += 1 + Varint.length(words.length);
    for (byte[] word : words) {
      size += Varint.length(word.length) + word.length;
    }
    return this;
  }

  /** Returns the number of commands. */
  public int count() {
    return count;
  }

  /** Returns the length of {@link #encode}. */
  public int size() {
    return size;
  }

  /** Returns the bytes to propose. The output of their execution is a {@code Replies}. */
  public byte[] encode() {
    byte[] bytes = new byte[size];
    ByteBuffer to = ByteBuffer.wrap(bytes).put(FORMAT);
    for (Step step : steps) {
      to.put(step.kind());
      Varint.put(to, step.words().length);
      for (byte[] word : step.words()) {
        Varint.put(to, word.length);
        to.put(word);
      }
    }
    return bytes;
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if it is incomplete
   */
  static List<Step> decode(ByteBuffer from) {
    try {
      from.get();
      List<Step> steps = new ArrayList<>();
      while (from.hasRemaining()) {
        byte kind = from.get();
        byte[][] words = new byte[length(from)][];
        for (int i = 0; i < words.length; i++) {
          words[i] = new byte[length(from)];
          from.get(words[i]);
        }
        steps.add(new Step(kind, words));
      }
      return steps;
    } catch (BufferUnderflowException incomplete) {
      throw new IllegalArgumentException("The command is incomplete", incomplete);
    }
  }

  private static int length(ByteBuffer from) {
    int length = Varint.get(from);
    if (length > from.remaining()) {
      throw new BufferUnderflowException();
    }
    return length;
  }
}
