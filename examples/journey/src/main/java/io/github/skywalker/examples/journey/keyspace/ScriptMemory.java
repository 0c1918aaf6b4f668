package io.github.skywalker.examples.journey.keyspace;

import com.google.common.primitives.Longs;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The memory that a script may use. All replicas need the same limit, so it comes from the log:
 * each server announces an offer in the notes of group 0, and the master of each group copies the
 * smallest offer to the notes of its group.
 */
public final class ScriptMemory {
  /** The limit with the smallest heap, and before {@link MachineVersion#V3}. */
  public static final long LEAST_BYTES = 64L << 20;

  public static final long MOST_BYTES = 1L << 30;

  /** The note with the limit of a group. */
  public static final String LIMIT_NOTE = "script-memory";

  /** With a node id, the note with the offer of a server. */
  public static final String OFFER_NOTE = "script-memory-";

  private ScriptMemory() {}

  /** Returns the offer of a server. It fits beside the caches and the other large commands. */
  public static long offer(long heapBytes) {
    return Longs.constrainToRange((heapBytes - LEAST_BYTES) / 3, LEAST_BYTES, MOST_BYTES);
  }

  public static long smallestOffer(Map<String, String> notes, IntStream servers) {
    return servers.mapToLong(id -> read(notes, OFFER_NOTE + id)).min().orElse(LEAST_BYTES);
  }

  /** Returns a limit or an offer. A missing note stands for {@link #LEAST_BYTES}. */
  public static long read(Map<String, String> notes, String name) {
    String text = notes.get(name);
    return text == null ? LEAST_BYTES : Long.parseLong(text);
  }

  /** Returns the longest reply in the log of a group with a limit. */
  public static long replyBytes(long limit) {
    return Math.max(DataLimits.REPLY_BYTES, limit / 4);
  }
}
