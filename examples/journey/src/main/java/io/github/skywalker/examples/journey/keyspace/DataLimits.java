package io.github.skywalker.examples.journey.keyspace;

/**
 * The limits of keys, values and replies in each format. They affect the results of commands, so
 * they must be the same on all replicas. The constants are those of the newest format.
 */
public enum DataLimits {
  /** The limits of version 0.2.0, with which the values in its logs are executed. */
  FORMAT_2(1 << 20, 1 << 20),
  FORMAT_3(DataLimits.VALUE_BYTES, DataLimits.STRING_BYTES);

  /** The longest key. */
  public static final int KEY_BYTES = 64 << 10;

  /** The longest argument of a command. */
  public static final int VALUE_BYTES = 15 << 20;

  /** The longest string that can be built in steps. It has 2^32 bits. */
  public static final int STRING_BYTES = 512 << 20;

  /** The longest script. */
  public static final int SCRIPT_BYTES = 1 << 20;

  /** The longest reply. */
  public static final int REPLY_BYTES = 64 << 20;

  /** The highest number of elements in a collection. */
  public static final int ELEMENTS = 2_000_000_000;

  /** The limit for the collections and strings that one command copies, combines or sorts. */
  public static final long PROCESSED_BYTES = 4L << 30;

  /** The most pending entries, consumers, IDs or keys that a command handles one by one. */
  public static final int BATCH_ELEMENTS = 100_000;

  /** The most elements that RESTORE builds, a search finds, or XPENDING examines. */
  public static final int COLLECTED_ELEMENTS = 1_000_000;

  /** The most consecutive elements that a command trims, dumps or searches. */
  public static final int SCANNED_ELEMENTS = 5_000_000;

  /** In format 2, the limit for a collection, and for the length of its key times its elements. */
  private static final long FORMAT_2_COLLECTION_BYTES = 256L << 20;

  /** In format 2, the limit for all collections that one command uses. */
  static final long FORMAT_2_COMMAND_BYTES = 2 * FORMAT_2_COLLECTION_BYTES;

  private final int valueBytes;
  private final int stringBytes;

  DataLimits(int valueBytes, int stringBytes) {
    this.valueBytes = valueBytes;
    this.stringBytes = stringBytes;
  }

  /** The longest argument of a command. */
  public int valueBytes() {
    return valueBytes;
  }

  /** The longest string that can be built in steps. */
  public int stringBytes() {
    return stringBytes;
  }

  /** The longest field with its value. Resharding sends both and the key in one proposal. */
  public int fieldBytes() {
    return valueBytes + (128 << 10);
  }

  /** Throws the error reply if a collection may not grow. */
  public void requireRoom(Container collection) {
    checkCollection(collection.bytes());
  }

  /** Like {@link #requireRoom(Container)}, for a collection of this size. */
  public void checkCollection(long bytes) {
    if (this == FORMAT_2) {
      check("collection", bytes, FORMAT_2_COLLECTION_BYTES);
    }
  }

  /** Throws the error reply if the collection of a key may not get {@code added} more elements. */
  public void requireRoom(Container collection, byte[] key, int added) {
    requireRoom(collection);
    checkElements(key, (long) collection.size() + added);
  }

  /** Throws the error reply if a key may not have this number of elements. */
  void checkElements(byte[] key, long elements) {
    if (this == FORMAT_2 && key.length * elements > FORMAT_2_COLLECTION_BYTES) {
      throw CommandException.limit(
          "ERR a key of "
              + key.length
              + " bytes can have at most "
              + FORMAT_2_COLLECTION_BYTES / key.length
              + " elements; use a shorter key");
    }
    if (elements > ELEMENTS) {
      throw CommandException.limit("ERR a collection can have at most " + ELEMENTS + " elements");
    }
  }

  /** Throws the error reply if a command would copy, combine or sort too much data. */
  public void checkProcessed(long bytes) {
    if (this != FORMAT_2) {
      check("input of the command", bytes, PROCESSED_BYTES);
    }
  }

  /**
   * Throws the error reply if a command would process too many elements.
   *
   * @param advice the plural noun for the elements, a semicolon, and the alternative
   */
  public static void checkCount(long count, int limit, String advice) {
    if (count > limit) {
      throw CommandException.limit("ERR one command can process at most " + limit + " " + advice);
    }
  }

  /** Throws the error reply if a key or value is longer than its limit. */
  public static void check(String noun, long bytes, long limit) {
    if (bytes > limit) {
      throw CommandException.limit(
          "ERR the " + noun + " has " + bytes + " bytes; at most " + limit + " are allowed");
    }
  }
}
