package io.github.skywalker.machine;

import io.github.skywalker.util.HeldBytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outputs that the {@link RequestTable}s of all groups of a node keep. The oldest output is
 * dropped first, whichever group has produced it. Large outputs have their own bound, so that they
 * displace no small ones. A table has only a number for each output, its ticket.
 *
 * <p>Thread: any.
 */
final class RequestOutputs {
  static final int SMALL_OUTPUT_BYTES = HeldBytes.MAX_PLAIN_BYTES;

  /** The most memory for all small outputs. One group alone never reaches it. */
  static final int MAX_SMALL_BYTES = 32 << 20;

  static final int MAX_LARGE_BYTES = 16 << 20;

  /** The ticket of an output that was not kept. */
  static final long UNKNOWN = -1;

  /** The ticket of the output null. */
  static final long NULL = 0;

  /** The approximate memory of an output without its bytes. */
  private static final int OVERHEAD_BYTES = 88;

  /** The lowest bits of a ticket hold the length of a small output, or {@link #LARGE}. */
  private static final int LENGTH_BITS = 16;

  private static final int LARGE = SMALL_OUTPUT_BYTES + 1;

  /** A ticket with this bit holds the bytes of its output, between this bit and the length. */
  private static final long INLINE = 1L << 62;

  private static final int MAX_INLINE_BYTES = 5;

  /** In a file, these take the place of a length of two bytes. */
  private static final short NO_BYTES = -1;

  private static final short LONG_LENGTH = -2;

  private static final class Pool {
    final Map<Long, byte[]> byTicket = new LinkedHashMap<>();
    private final int maxBytes;
    private long usedBytes;

    Pool(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    void put(long ticket, byte[] output) {
      byTicket.put(ticket, output);
      usedBytes += OVERHEAD_BYTES + output.length;
      for (Iterator<byte[]> oldest = byTicket.values().iterator(); usedBytes > maxBytes; ) {
        usedBytes -= OVERHEAD_BYTES + oldest.next().length;
        oldest.remove();
      }
    }

    void remove(long ticket) {
      byte[] output = byTicket.remove(ticket);
      usedBytes -= output == null ? 0 : OVERHEAD_BYTES + output.length;
    }
  }

  private final Pool small = new Pool(MAX_SMALL_BYTES);
  private final Pool large = new Pool(MAX_LARGE_BYTES);
  private long issued;

  private Pool poolOf(long ticket) {
    return ticket % (1 << LENGTH_BITS) == LARGE ? large : small;
  }

  /**
   * Keeps an output without copying it, drops the oldest ones to make room, and returns its ticket.
   */
  synchronized long keep(byte[] output) {
    if (output.length <= MAX_INLINE_BYTES) {
      long bytes = ByteBuffer.wrap(Arrays.copyOf(output, Long.BYTES)).getLong();
      return INLINE | bytes >>> Byte.SIZE | output.length;
    }
    long ticket = (++issued << LENGTH_BITS) + Math.min(output.length, LARGE);
    poolOf(ticket).put(ticket, output);
    return ticket;
  }

  /** Returns an output, which must not be changed; null if the ticket has none, or no longer. */
  synchronized byte @Nullable [] find(long ticket) {
    return ticket >= INLINE
        ? Arrays.copyOf(
            ByteBuffer.allocate(Long.BYTES).putLong(ticket << Byte.SIZE).array(),
            smallBytesOf(ticket))
        : poolOf(ticket).byTicket.get(ticket);
  }

  /** Drops an output, unless it was dropped before. */
  synchronized void drop(long ticket) {
    if (ticket < INLINE) {
      poolOf(ticket).remove(ticket);
    }
  }

  /** Returns the length of a small output by its ticket; 0 for all other tickets. */
  static int smallBytesOf(long ticket) {
    int length = ticket > NULL ? (int) (ticket % (1 << LENGTH_BITS)) : 0;
    return length == LARGE ? 0 : length;
  }

  /** Writes an output with its length. */
  static void write(byte @Nullable [] output, DataOutputStream out) throws IOException {
    if (output == null) {
      out.writeShort(NO_BYTES);
      return;
    }
    if (output.length <= Short.MAX_VALUE) {
      out.writeShort(output.length);
    } else {
      out.writeShort(LONG_LENGTH);
      out.writeInt(output.length);
    }
    out.write(output);
  }

  static byte @Nullable [] read(DataInputStream in) throws IOException {
    short first = in.readShort();
    int length = first == LONG_LENGTH ? in.readInt() : first;
    return length < 0 ? null : in.readNBytes(length);
  }
}
