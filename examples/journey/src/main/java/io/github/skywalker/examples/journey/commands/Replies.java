package io.github.skywalker.examples.journey.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of consecutive commands, encoded in RESP2 or RESP3. Not thread-safe. */
public final class Replies {

  /** A reply of this size is allowed even if earlier ones have used up the limit. */
  private static final int SMALL_BYTES = 512;

  private static final int KEPT_BYTES = 64 << 10;
  private static final int HEADER_BYTES = 24;

  private long limit = DataLimits.REPLY_BYTES;
  private byte[] bytes = new byte[64];
  private int size;
  private int uncounted;
  private int[] ends = new int[4];
  private int count;
  private boolean resp3;
  private @Nullable BitSet blocked;
  private @Nullable String refusal;
  private boolean isAborted;

  /** Sets the limit so that {@code more} further bytes can be written. */
  public void allow(long more) {
    limit = countedBytes() + more;
  }

  /** Shrinks the buffer, because the space of discarded replies counts for no limit. */
  public void trim() {
    if (bytes.length > 2L * size + SMALL_BYTES) {
      bytes = Arrays.copyOf(bytes, size);
    }
  }

  /** Returns the size of the reply that is not finished. */
  int unfinishedBytes() {
    return size - start(count);
  }

  /** Returns the size that counts for the limit. It is the same on all replicas. */
  public int countedBytes() {
    return size - uncounted;
  }

  /** Returns the output of a proposal that was not executed, and may be sent again. */
  public static Replies refused(String error) {
    Replies replies = new Replies();
    replies.refusal = error;
    return replies;
  }

  /** Returns the output of a proposal that was not executed, because a watched key has changed. */
  public static Replies aborted() {
    Replies replies = new Replies();
    replies.isAborted = true;
    return replies;
  }

  /** Returns the error for all commands if none was executed, otherwise null. */
  public @Nullable String refusal() {
    return refusal;
  }

  public boolean isAborted() {
    return isAborted;
  }

  public int count() {
    return count;
  }

  /** Returns the array that holds all replies, without copying it. */
  public byte[] array() {
    return bytes;
  }

  public int start(int reply) {
    return reply == 0 ? 0 : ends[reply - 1];
  }

  public int end(int reply) {
    return ends[reply];
  }

  /** Returns whether a blocking command has found no element. Its reply is then a null. */
  public boolean wouldBlock(int reply) {
    return blocked != null && blocked.get(reply);
  }

  /** Removes all replies. */
  public void clear() {
    size = 0;
    uncounted = 0;
    count = 0;
    blocked = null;
    if (bytes.length > KEPT_BYTES) {
      bytes = new byte[KEPT_BYTES];
    }
  }

  public void removeLast() {
    size = start(--count);
  }

  /** Begins a reply, and discards an unfinished one. */
  public void begin(boolean inResp3) {
    resp3 = inResp3;
    size = start(count);
  }

  /** Ends a reply. */
  public void finish() {
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, 2 * count);
    }
    ends[count++] = size;
  }

  public boolean isResp3() {
    return resp3;
  }

  void markBlocked() {
    if (blocked == null) {
      blocked = new BitSet();
    }
    blocked.set(count);
  }

  public void ok() {
    simple("OK");
  }

  public void simple(String text) {
    line('+', text);
  }

  /** Writes an error. Each character stands for one byte. */
  public void error(String text) {
    line('-', text);
  }

  public void integer(long value) {
    header(':', value);
  }

  /** Writes a number that differs between the replicas, and so must not count for the limit. */
  void localInteger(long value) {
    int before = size;
    integer(value);
    uncounted += size - before;
  }

  /** Writes 1 or 0. */
  public void flag(boolean value) {
    integer(value ? 1 : 0);
  }

  /** Writes a string, or a null. */
  public void bulk(byte @Nullable [] value) {
    if (value == null) {
      nil();
      return;
    }
    checkLimit(value.length);
    header('$', value.length);
    reserve(value.length + 2);
    System.arraycopy(value, 0, bytes, size, value.length);
    size += value.length;
    endLine();
  }

  /** Writes a reply that is already encoded. */
  void encoded(byte[] reply) {
    checkLimit(reply.length);
    reserve(reply.length);
    System.arraycopy(reply, 0, bytes, size, reply.length);
    size += reply.length;
  }

  /** Writes an array of strings. */
  public void bulks(List<byte[]> values) {
    arrayOf(values.size());
    values.forEach(this::bulk);
  }

  public void nil() {
    checkLimit(0);
    line(resp3 ? '_' : '$', resp3 ? "" : "-1");
  }

  public void nilArray() {
    line(resp3 ? '_' : '*', resp3 ? "" : "-1");
  }

  public void decimal(double value) {
    if (resp3) {
      line(',', Decimals.format(value));
    } else {
      bulk(Bytes.of(Decimals.format(value)));
    }
  }

  public void arrayOf(long elements) {
    header('*', elements);
  }

  public void setOf(long elements) {
    header(resp3 ? '~' : '*', elements);
  }

  public void mapOf(long pairs) {
    header(resp3 ? '%' : '*', resp3 ? pairs : 2 * pairs);
  }

  /** Writes a line of any type. Line breaks in the text become spaces. */
  public void line(char type, String text) {
    reserve(text.length() + 3);
    bytes[size++] = (byte) type;
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      bytes[size++] = (byte) (next == '\r' || next == '\n' ? ' ' : next);
    }
    endLine();
  }

  /** Throws the error reply if this many further bytes would exceed the limit. */
  public void checkLimit(long more) {
    if (countedBytes() + more > limit && unfinishedBytes() + more > SMALL_BYTES) {
      throw new CommandException(
          "ERR the reply exceeds the limit of "
              + DataLimits.REPLY_BYTES
              + " bytes, which concurrent commands share; ask for less at once");
    }
  }

  private void header(char type, long value) {
    if (value < 0) {
      line(type, Long.toString(value));
      return;
    }
    reserve(HEADER_BYTES);
    bytes[size++] = (byte) type;
    int first = size++;
    for (long rest = value; rest >= 10; rest /= 10) {
      size++;
    }
    long rest = value;
    for (int i = size - 1; i >= first; i--) {
      bytes[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    endLine();
  }

  private void endLine() {
    bytes[size++] = '\r';
    bytes[size++] = '\n';
  }

  private void reserve(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, size + more + Math.min(size, 8 << 20));
    }
  }

  @Override
  public String toString() {
    return refusal != null
        ? refusal
        : isAborted ? "aborted" : new String(bytes, 0, size, ISO_8859_1);
  }
}
