package io.github.skywalker.api;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Identifies a request of a client over all its attempts: see {@link ProposeOptions#requestId}. A
 * client creates it before the first attempt, and sends the same one with each further attempt. For
 * a client that numbers its calls and sends no time, a server uses {@link #ofCaller(byte[], long)}.
 * For one that sends only a unique text, it uses {@link #ofKey}.
 *
 * @param millis the time of the first attempt, in milliseconds since 1970; without {@link
 *     #hasTime}, a hash of the caller or the key
 * @param random a random number, which tells apart the requests of one millisecond; without {@link
 *     #hasTime}, the number of the call, or more of the hash of the key
 */
public record RequestId(long millis, long random) implements Comparable<RequestId> {

  /** The hash of a caller has this many bits. */
  private static final int CALLER_BITS = 61;

  /** The bits above such a hash. As a time, they are 146 million years ahead. */
  private static final long CALLER_MARK = 2;

  /** Like {@link #CALLER_MARK}, for the hash of a key. */
  private static final long KEY_MARK = 1;

  /**
   * Checks the time.
   *
   * @throws IllegalArgumentException if it is not positive
   */
  public RequestId {
    if (millis <= 0) { // Each search of a request creates ids, so the text is built only here.
      throw new IllegalArgumentException("RequestId.millis must be positive; got " + millis);
    }
  }

  /** Returns the id of a new request, whose first attempt is made now. */
  public static RequestId create() {
    return new RequestId(
        Instant.now().toEpochMilli(), ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
  }

  /**
   * Returns the id of a call that its caller has numbered. All processes compute the same id from
   * the same arguments.
   *
   * <p>A group never executes the call again. A repetition gets the first result for 10 minutes,
   * while the call is among the group's last 100,000 requests with an id, and {@link
   * Status#TIMEOUT} after that.
   *
   * <p>The numbers of a caller must increase; calls may have gaps, and overtake each other. When a
   * group has forgotten a call, it answers all calls of that caller up to its number with {@code
   * TIMEOUT}, unless it still has their results. While it has had 100,000 callers in 10 minutes,
   * further ones get {@link Status#OVERLOADED}.
   *
   * <p>After a million callers, a group keeps one highest number for the oldest of them together,
   * and an unknown caller must exceed it. If a group can get so many, let no number be lower than
   * the time of its call in microseconds.
   *
   * <p>A million idle callers take up to 80 MB on each replica's disk, and 16 MB in each
   * checkpoint; a node has no bound for their sum. Among 100,000 callers, two have the same hash
   * with a probability of 2 in a billion. A number that one of them has used then gives the other
   * {@link Status#CONFLICT} or {@code TIMEOUT}, or counts as a repetition if the commands are
   * equal.
   *
   * @param caller identifies the process that counts the calls. It must change when the count
   *     begins again. The id contains 61 bits of its SHA-256.
   * @throws IllegalArgumentException if the caller is empty
   */
  public static RequestId ofCaller(byte[] caller, long number) {
    Checks.that(
        caller.length > 0,
        "The id of a caller must not be empty. If a caller has none, propose without a request id");
    return new RequestId(marked(CALLER_MARK, hashOf(caller).getLong()), number);
  }

  /**
   * Returns the id of a call that its caller has named with a unique key, such as the HTTP header
   * {@code Idempotency-Key}. All processes compute the same id from the same key.
   *
   * <p>A group executes the call only once within 10 minutes. It forgets the key 10 to 20 minutes
   * after the execution, and then executes a repetition like a new call. Until then, a repetition
   * gets {@link Status#OK}, with the first output while the call is among the group's last 100,000
   * requests with an id. Another command with the key gets {@link Status#CONFLICT}.
   *
   * <p>A group accepts 500,000 keys in 10 minutes. Further ones get {@link Status#OVERLOADED}, as
   * do all keys until an upgrade from 0.8.0 is finalized.
   *
   * @param key the id contains 125 bits of its SHA-256
   * @throws IllegalArgumentException if the key is empty
   */
  public static RequestId ofKey(String key) {
    Checks.that(!key.isEmpty(), "The key of a request must not be empty");
    ByteBuffer hash = hashOf(key.getBytes(StandardCharsets.UTF_8));
    return new RequestId(marked(KEY_MARK, hash.getLong()), hash.getLong());
  }

  private static long marked(long mark, long hash) {
    return mark << CALLER_BITS | hash >>> (Long.SIZE - CALLER_BITS);
  }

  private static ByteBuffer hashOf(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("Each JVM has SHA-256", impossible);
    }
  }

  /** Calls {@link #ofCaller(byte[], long)} with the text in UTF-8. */
  public static RequestId ofCaller(String caller, long number) {
    return ofCaller(caller.getBytes(StandardCharsets.UTF_8), number);
  }

  /** Calls {@link #ofCaller(byte[], long)} with the 16 bytes of a UUID, the highest first. */
  public static RequestId ofCaller(UUID caller, long number) {
    ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES);
    bytes.putLong(caller.getMostSignificantBits()).putLong(caller.getLeastSignificantBits());
    return ofCaller(bytes.array(), number);
  }

  /** Whether {@link #millis} is a time. It is false after {@code ofCaller} and {@code ofKey}. */
  public boolean hasTime() {
    return millis >>> CALLER_BITS != CALLER_MARK && !hasKey();
  }

  /** Whether the id comes from {@link #ofKey}. */
  public boolean hasKey() {
    return millis >>> CALLER_BITS == KEY_MARK;
  }

  /**
   * Reads the text that {@link #toString} returns.
   *
   * @throws IllegalArgumentException if the text is not the id of a request
   */
  public static RequestId parse(String text) {
    int dash = text.indexOf('-');
    try {
      return new RequestId(
          Long.parseLong(text.substring(0, Math.max(0, dash)), 16),
          Long.parseUnsignedLong(text.substring(dash + 1), 16));
    } catch (NumberFormatException malformed) {
      throw new IllegalArgumentException(
          "A request id consists of two hexadecimal numbers and a dash, like 19d1f2e4c00-7a3;"
              + " got \""
              + text
              + "\"",
          malformed);
    }
  }

  /** Orders ids by their time. */
  @Override
  public int compareTo(RequestId other) {
    int byTime = Long.compare(millis, other.millis);
    return byTime != 0 ? byTime : Long.compare(random, other.random);
  }

  /** Returns a short text for messages and logs, which {@link #parse} reads. */
  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%x-%x", millis, random);
  }
}
