package io.github.skywalker.examples.journey.keyspace;

/**
 * The limits of keys, values and replies. They affect the results of commands, so they must be the
 * same on all replicas.
 */
public final class DataLimits {

  /** The longest key. */
  public static final int KEY_BYTES = 64 << 10;

  /** The longest string, and the longest field, value or element in a container. */
  public static final int VALUE_BYTES = 1 << 20;

  /** The longest field with its value. Resharding sends both and the key in one proposal. */
  public static final int FIELD_BYTES = VALUE_BYTES + (128 << 10);

  /** The size in memory above which a hash, list, set or sorted set accepts no more elements. */
  public static final long CONTAINER_BYTES = 256L << 20;

  /** The limit for the total size in memory of the containers that one command uses. */
  public static final long COMMAND_BYTES = 2 * CONTAINER_BYTES;

  /**
   * The limit for the length of a key times its number of elements. The record of each element
   * contains a copy of the key.
   */
  public static final long REPEATED_KEY_BYTES = 256L << 20;

  /** The longest reply. */
  public static final int REPLY_BYTES = 64 << 20;

  private DataLimits() {}

  /** Throws the error reply if a key is too long for this number of elements. */
  static void checkElements(byte[] key, long elements) {
    if (key.length * elements > REPEATED_KEY_BYTES) {
      throw new CommandException(
          "ERR a key of "
              + key.length
              + " bytes can have at most "
              + REPEATED_KEY_BYTES / key.length
              + " elements; use a shorter key");
    }
  }

  /** Throws the error reply if a key or value is longer than its limit. */
  public static void check(String noun, long bytes, long limit) {
    if (bytes > limit) {
      throw new CommandException(
          "ERR the " + noun + " has " + bytes + " bytes; at most " + limit + " are allowed");
    }
  }
}
