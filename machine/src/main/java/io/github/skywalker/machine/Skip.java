package io.github.skywalker.machine;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The decision that no machine executes a command. It is the payload of an entry for {@link
 * Entry#SKIP}. Rule K3.
 *
 * @param command the number of the command, from 1 up, among the entries of its instance that have
 *     the verdict {@link BuiltInState.Verdict#EXECUTE}. Each value of a {@link RunEntry} counts. A
 *     restore keeps exactly these entries.
 * @param decidedAt the instance in which the decision counts; in any other, it has no effect
 */
public record Skip(long instance, int command, long decidedAt) {
  /** The size of the encoding. */
  public static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

  /** A decision that counts at no instance. Its entry only fills one. Rule K5. */
  public static final Skip NOTHING = new Skip(Long.MAX_VALUE - 1, 1, Long.MAX_VALUE);

  /**
   * Returns the decision in an entry; null if the entry is not a valid one for {@link Entry#SKIP}.
   */
  public static @Nullable Skip of(Entry entry) {
    return entry.machine() == Entry.SKIP && entry.length() == BYTES ? read(entry.payload()) : null;
  }

  /** Reads the next {@link #BYTES} bytes; null if they are no valid decision. */
  public static @Nullable Skip read(ByteBuffer bytes) {
    Skip skip = new Skip(bytes.getLong(), bytes.getInt(), bytes.getLong());
    return skip.instance >= 1 && skip.command >= 1 && skip.decidedAt > skip.instance ? skip : null;
  }

  /** Returns the bytes for {@link #read}. */
  public byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(instance).putInt(command).putLong(decidedAt).array();
  }

  /** Whether a state after this instance has passed the command, but not the decision. */
  public boolean spans(long executedUpTo) {
    return instance <= executedUpTo && executedUpTo < decidedAt;
  }
}
