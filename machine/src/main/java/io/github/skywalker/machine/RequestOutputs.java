package io.github.skywalker.machine;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outputs that the {@link RequestTable}s of all groups of a node keep. The oldest output is
 * dropped first, whichever group has produced it. A table has only a number for each output, its
 * ticket.
 *
 * <p>Thread: any.
 */
final class RequestOutputs {
  /** The most memory for all outputs. One group alone never reaches it. */
  static final int MAX_BYTES = 32 << 20;

  /** The ticket of an output that was not kept. */
  static final long UNKNOWN = -1;

  /** The ticket of the output null. */
  static final long NULL = 0;

  /** The approximate memory of an output without its bytes. */
  private static final int OVERHEAD_BYTES = 88;

  /** The lowest bits of a ticket hold the length of its output. */
  private static final int LENGTH_BITS = 16;

  private final Map<Long, byte[]> byTicket = new LinkedHashMap<>();
  private long issued;
  private long usedBytes;

  /**
   * Keeps an output without copying it, drops the oldest ones to make room, and returns its ticket.
   */
  synchronized long keep(byte[] output) {
    long ticket = (++issued << LENGTH_BITS) + output.length;
    byTicket.put(ticket, output);
    usedBytes += OVERHEAD_BYTES + output.length;
    for (Iterator<byte[]> oldest = byTicket.values().iterator(); usedBytes > MAX_BYTES; ) {
      usedBytes -= OVERHEAD_BYTES + oldest.next().length;
      oldest.remove();
    }
    return ticket;
  }

  /** Returns an output, which must not be changed; null if the ticket has none, or no longer. */
  synchronized byte @Nullable [] find(long ticket) {
    return byTicket.get(ticket);
  }

  /** Drops an output, unless it was dropped before. */
  synchronized void drop(long ticket) {
    if (byTicket.remove(ticket) != null) {
      usedBytes -= OVERHEAD_BYTES + lengthOf(ticket);
    }
  }

  /** Whether a ticket was returned by {@link #keep}. */
  static boolean hasBytes(long ticket) {
    return ticket > NULL;
  }

  /** Returns the length of the output for which {@link #keep} has returned a ticket. */
  static int lengthOf(long ticket) {
    return (int) (ticket % (1 << LENGTH_BITS));
  }
}
