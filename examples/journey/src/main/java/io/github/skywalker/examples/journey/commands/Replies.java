package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The replies of consecutive commands, encoded in RESP2 or RESP3. Not thread-safe. */
public final class Replies {

  /** A reply of this size is allowed even if earlier ones have used up the limit. */
  private static final int SMALL_BYTES = 512;

  /** Since format 3, the excess over the limit at which only the shortest replies are allowed. */
  private static final int EXCESS_BYTES = 2 << 20;

  private static final int SHORTEST_BYTES = 32;
  private static final byte[] OK = Bytes.of("+OK\r\n");

  private final ByteChunks bytes = new ByteChunks();
  private final byte[] digits = new byte[24];
  private @Nullable Keyspace keys;
  private CommandClient caller = CommandClient.NONE;
  private long limit = DataLimits.REPLY_BYTES;

  /** Fixed for a whole reply, so that a command cannot fail after it has checked the limit. */
  private int smallBytes = SMALL_BYTES;

  private int uncounted;
  private int[] ends = new int[4];
  private int count;
  private boolean resp3;
  private @Nullable Map<Integer, Blocking.Unserved> blocked;
  private @Nullable BitSet discarded;
  private @Nullable String refusal;
  private boolean isAborted;

  /** Sets the limit so that {@code more} further bytes can be written. */
  public void allow(long more) {
    limit = countedBytes() + more;
  }

  /** Returns the number of bytes that can still be written. It can be negative. */
  long room() {
    return limit - countedBytes();
  }

  /** Sets the keys whose commands write the following replies. */
  void writtenFor(Keyspace source) {
    keys = source;
  }

  /** Sets the receiver of the facts about the commands that write the following replies. */
  public void writtenTo(CommandClient client) {
    caller = client;
  }

  /** Only for the {@link CommandMeter}. */
  CommandClient caller() {
    return caller;
  }

  /** Shrinks the buffer, because the space of discarded replies counts for no limit. */
  public void trim() {
    bytes.trim();
  }

  /** Returns the size of the reply that is not finished. */
  int unfinishedBytes() {
    return bytes.size() - start(count);
  }

  /** Returns the size that counts for the limit. It is the same on all replicas. */
  public int countedBytes() {
    return bytes.size() - uncounted;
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

  /** Returns the bytes of all replies, without copying them. */
  public ByteChunks bytes() {
    return bytes;
  }

  public int start(int reply) {
    return reply == 0 ? 0 : ends[reply - 1];
  }

  public int end(int reply) {
    return ends[reply];
  }

  /** Returns the mark of a blocking command that has found nothing; otherwise null. */
  public Blocking.@Nullable Unserved unserved(int reply) {
    return blocked == null ? null : blocked.get(reply);
  }

  /** Adds an empty reply for a command of a transaction that has no effect. */
  public void discard() {
    markDiscarded();
    finish();
  }

  void markDiscarded() {
    discarded = discarded == null ? new BitSet() : discarded;
    discarded.set(count);
  }

  /** Whether any reply is discarded, or belongs to a blocking command that has found nothing. */
  boolean hasMarks() {
    return blocked != null || discarded != null;
  }

  /** Like {@link #discard()}. The error "OOM" marks a full disk as the cause. */
  public void discard(boolean isDiskFull) {
    if (isDiskFull) {
      begin(false);
      error("OOM");
    }
    discard();
  }

  /** Replaces the replies of a transaction, from its first one on, with the error of a limit. */
  public void discardFrom(int first, String cause) {
    int end = count;
    count = first;
    if (blocked != null) {
      blocked.keySet().removeIf(reply -> reply >= first);
    }
    begin(false);
    error(cause);
    while (count < end) {
      discard();
    }
  }

  /** Returns the error for which the transaction with this first reply was discarded. */
  public String causeOfDiscard(int reply) {
    if (ends[reply] == start(reply)) {
      return CommandRunner.FULL;
    }
    String cause = Bytes.text(bytes.read(start(reply) + 1, ends[reply] - 2));
    return cause.equals("OOM") ? CommandRunner.DISK_FULL : cause;
  }

  public boolean isDiscarded(int reply) {
    return discarded != null && discarded.get(reply);
  }

  /** Removes all replies. */
  public void clear() {
    bytes.truncate(0);
    uncounted = 0;
    count = 0;
    blocked = null;
  }

  public void removeLast() {
    bytes.truncate(start(--count));
  }

  /** Begins a reply, and discards an unfinished one. */
  public void begin(boolean inResp3) {
    resp3 = inResp3;
    bytes.truncate(start(count));
    smallBytes = isFormat3() && room() < -EXCESS_BYTES ? SHORTEST_BYTES : SMALL_BYTES;
  }

  /** Ends a reply. */
  public void finish() {
    finishAt(bytes.size());
  }

  /** Ends a reply whose bytes may be added later. */
  void finishAt(int end) {
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, 2 * count);
    }
    ends[count++] = end;
  }

  public boolean isResp3() {
    return resp3;
  }

  void markBlocked(Blocking.Unserved mark) {
    if (blocked == null) {
      blocked = new HashMap<>();
    }
    blocked.put(count, mark);
  }

  public void ok() {
    bytes.put(OK, 0, OK.length);
  }

  public void simple(String text) {
    line('+', text);
  }

  /** Writes an error. Each character stands for one byte. */
  public void error(String text) {
    boolean isCut = isFormat3() && !fits(text.length());
    line('-', isCut ? text.substring(0, Math.min(text.length(), smallBytes)) : text);
  }

  public void integer(long value) {
    header(':', value);
  }

  /** Writes a number that differs between the replicas, and so must not count for the limit. */
  void localInteger(long value) {
    int before = bytes.size();
    integer(value);
    uncounted += bytes.size() - before;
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
    bytes.put(value, 0, value.length);
    endLine();
  }

  /** Writes a stored string, or a null. */
  void string(@Nullable StringValue value) {
    if (value == null) {
      nil();
    } else {
      string(value, 0, value.size());
    }
  }

  /** Writes a range of a stored string. */
  void string(StringValue value, int from, int to) {
    checkLimit((long) to - from);
    header('$', (long) to - from);
    value.copy(from, to, bytes::put);
    endLine();
  }

  /** Writes a reply that is already encoded. */
  void encoded(ByteChunks reply) {
    checkLimit(reply.size());
    reply.copy(0, reply.size(), bytes::put);
  }

  /** Writes a short text for people, which has its own type in RESP3. */
  void text(String text) {
    String content = isResp3() ? "txt:" + text : text;
    header(isResp3() ? '=' : '$', content.length());
    bytes.put(content);
    endLine();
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
      if (isFormat3()) {
        checkLimit(0);
      }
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
    bytes.put((byte) type);
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      bytes.put((byte) (next == '\r' || next == '\n' ? ' ' : next));
    }
    endLine();
  }

  /** Throws the error reply if this many further bytes would exceed the limit. */
  public void checkLimit(long more) {
    if (!fits(more)) {
      throw CommandException.limit(
          "ERR the reply exceeds the limit of "
              + (keys == null || keys.isReading()
                  ? DataLimits.REPLY_BYTES
                  : ScriptMemory.replyBytes(keys.scriptBytes()))
              + " bytes, which concurrent commands share; ask for less at once");
    }
    if (keys != null) {
      keys.workspace().use(bytes.size() + more);
    }
  }

  private boolean fits(long more) {
    return more <= room() || unfinishedBytes() + more <= smallBytes;
  }

  private boolean isFormat3() {
    return keys != null && keys.limits() != DataLimits.FORMAT_2;
  }

  private void header(char type, long value) {
    if (value < 0) {
      line(type, Long.toString(value));
      return;
    }
    int first = digits.length;
    digits[--first] = '\n';
    digits[--first] = '\r';
    long rest = value;
    do {
      digits[--first] = (byte) ('0' + rest % 10);
      rest /= 10;
    } while (rest > 0);
    digits[--first] = (byte) type;
    bytes.put(digits, first, digits.length - first);
  }

  private void endLine() {
    bytes.put((byte) '\r');
    bytes.put((byte) '\n');
  }

  @Override
  public String toString() {
    return refusal != null
        ? refusal
        : isAborted ? "aborted" : Bytes.text(bytes.read(0, bytes.size()));
  }
}
