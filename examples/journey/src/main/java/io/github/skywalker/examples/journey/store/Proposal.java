package io.github.skywalker.examples.journey.store;

import com.google.common.collect.AbstractIterator;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Varint;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a value of the log: commands that are executed together, with no other command between
 * them.
 *
 * <p>The value has one byte for the format, and then its steps. A step has one byte for its kind,
 * the number of its words, and each word after its length. Numbers are varints. Old logs have
 * values in format 2, with fewer kinds of steps. The first value in format 3 switches its group to
 * the {@link DataLimits} of that format.
 */
public final class Proposal {

  /** The id to use for a connection that has no other undecided commands in the group. */
  public static final long ANONYMOUS = 0;

  static final byte FORMAT_2 = 2;
  static final byte FORMAT_3 = 3;

  static final byte RESP2_COMMAND = 1;
  static final byte RESP3_COMMAND = 2;
  static final byte WATCH = 3;
  static final byte CONNECTION = 4;

  /** Selects the database of the following steps. Since format 3. */
  static final byte DATABASE = 5;

  /** Stands before and after the commands of a transaction. Since format 3. */
  static final byte TRANSACTION = 6;

  /** Like {@link #CONNECTION}, for a client that may use only database 0. Since format 3. */
  static final byte CLUSTER_CONNECTION = 7;

  /** The bytes that {@link #in} can add. */
  public static final int DATABASE_BYTES = 4;

  /** A step of one of the kinds above, or a step of {@link Maintenance}. */
  record Step(byte kind, byte[][] words, @Nullable CommandSpec command) {

    /** Looks up the command once. It is null for other steps, and for an unknown name. */
    Step(byte kind, byte[][] words) {
      this(kind, words, isCommand(kind) ? DataCommands.find(words[0]) : null);
    }

    boolean isCommand() {
      return isCommand(kind);
    }

    private static boolean isCommand(byte kind) {
      return kind == RESP2_COMMAND || kind == RESP3_COMMAND;
    }
  }

  /** A longer value is decoded step by step, each time that it is read. */
  private static final int DECODED_BYTES = 256 << 10;

  private final ByteChunks steps = new ByteChunks();
  private int count;
  private long connection = ANONYMOUS;
  private int database;

  /** Names the connection of the following commands, whose replies share a limit. */
  public Proposal from(long id) {
    return from(id, false);
  }

  /**
   * Like {@link #from(long)}.
   *
   * @param isClusterMode whether the server acts as a node of Redis Cluster even with one group, so
   *     that commands and scripts must stay in database 0.
   */
  public Proposal from(long id, boolean isClusterMode) {
    boolean continues = id == connection && id != ANONYMOUS;
    connection = id;
    return continues
        ? this
        : step(isClusterMode ? CLUSTER_CONNECTION : CONNECTION, Longs.toByteArray(id));
  }

  /** Selects the database of the following commands and watched keys. At first it is 0. */
  public Proposal in(int number) {
    boolean continues = number == database;
    database = number;
    return continues ? this : step(DATABASE, new byte[] {(byte) number});
  }

  /** Adds a command. */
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

  /** Adds the commands and watched keys of another proposal. */
  public Proposal addAll(Proposal other) {
    in(0);
    count += other.count;
    database = other.database;
    other.steps.copy(0, other.steps.size(), steps::put);
    return this;
  }

  /**
   * Like {@link #addAll}, for a transaction. The limit of the data applies to its commands as a
   * whole.
   */
  public Proposal addTransaction(Proposal other) {
    return step(TRANSACTION).addAll(other).step(TRANSACTION);
  }

  Proposal step(byte kind, byte[]... words) {
    steps.put(kind);
    Varint.put(steps, words.length);
    for (byte[] word : words) {
      Varint.put(steps, word.length);
      steps.put(word, 0, word.length);
    }
    return this;
  }

  /** Returns the bytes that a command adds to a proposal. */
  public static int sizeOf(byte[]... words) {
    int size = 1 + Varint.length(words.length);
    for (byte[] word : words) {
      size += Varint.length(word.length) + word.length;
    }
    return size;
  }

  /** Returns the bytes that {@link #in} would add. */
  public int sizeOfIn(int number) {
    return number == database ? 0 : DATABASE_BYTES;
  }

  /** Returns the number of commands. */
  public int count() {
    return count;
  }

  /** Returns the length of {@link #encode}. */
  public int size() {
    return 1 + steps.size();
  }

  /** Returns the bytes to propose. The output of their execution is a {@code Replies}. */
  public byte[] encode() {
    ByteBuffer to = ByteBuffer.allocate(size()).put(FORMAT_3);
    steps.copy(0, steps.size(), to::put);
    return to.array();
  }

  /** Removes all steps, and keeps at most one chunk of the buffer for further ones. */
  public void clear() {
    steps.truncate(0);
    count = 0;
    connection = ANONYMOUS;
    database = 0;
  }

  /**
   * Decodes the result of {@link #encode}. The method or the iterator throws {@link
   * IllegalArgumentException} if it is incomplete.
   */
  static Iterable<Step> decode(ByteBuffer value) {
    if (value.remaining() > DECODED_BYTES) {
      return () ->
          new AbstractIterator<Step>() {
            private final ByteBuffer from = stepsOf(value);

            @Override
            protected @Nullable Step computeNext() {
              return from.hasRemaining() ? nextStep(from) : endOfData();
            }
          };
    }
    List<Step> steps = new ArrayList<>();
    for (ByteBuffer from = stepsOf(value); from.hasRemaining(); ) {
      steps.add(nextStep(from));
    }
    return steps;
  }

  private static ByteBuffer stepsOf(ByteBuffer value) {
    return value.duplicate().position(value.position() + 1);
  }

  private static Step nextStep(ByteBuffer from) {
    try {
      byte kind = from.get();
      byte[][] words = new byte[length(from)][];
      for (int i = 0; i < words.length; i++) {
        words[i] = new byte[length(from)];
        from.get(words[i]);
      }
      return new Step(kind, words);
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
