package io.github.skywalker.examples.journey.server.wire;

import io.github.skywalker.examples.journey.keyspace.DataLimits;

/** The limits for requests and connections of clients. */
public final class Limits {

  /**
   * The longest command, all words together. A SET with the longest key and the longest value fits.
   */
  public static final int REQUEST_BYTES = DataLimits.KEY_BYTES + DataLimits.VALUE_BYTES + 1024;

  /** The highest number of words in a command or transaction, for example a DEL with many keys. */
  public static final int REQUEST_WORDS = 1 << 20;

  /** The most input that is kept for a client that has not authenticated. */
  public static final int UNAUTHENTICATED_BYTES = 1 << 20;

  /** The longest command that is sent as a plain line instead of an array. */
  public static final int INLINE_BYTES = 64 << 10;

  /** The longest proposal, which is the limit of the library. */
  public static final int PROPOSAL_BYTES = 16 << 20;

  /** The number of unanswered commands of a connection at which its next command waits. */
  public static final int PIPELINED_REQUESTS = 1024;

  /** The size of the unanswered commands of a connection at which its next command waits. */
  public static final int PIPELINED_BYTES = 4 << 20;

  /**
   * The size of the unanswered commands of all connections together at which the limit for each one
   * is {@link #LEAST_PIPELINED_BYTES}.
   */
  public static final int ALL_PIPELINED_BYTES = 16 << 20;

  public static final int LEAST_PIPELINED_BYTES = 8 << 10;

  /** The most input that is kept for a client that does not read its replies, or is blocked. */
  public static final int INPUT_BYTES = 64 << 20;

  /** The most unsent messages of a subscriber. */
  public static final int MESSAGE_BYTES = 32 << 20;

  /** The memory that an array needs besides its content, with the reference to it. */
  public static final int ARRAY_OVERHEAD = 24;

  private Limits() {}
}
