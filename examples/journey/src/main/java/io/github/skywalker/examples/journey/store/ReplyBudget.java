package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the memory for the replies of one Paxos instance among the connections. These replies are
 * all in memory at the same time. A connection may use a fixed part of the memory that the others
 * have left, so one connection cannot take all the memory.
 */
final class ReplyBudget {

  private static final long FORMAT_2_TOTAL_BYTES = 2L * DataLimits.REPLY_BYTES;

  private record Connection(int node, long id) {}

  /** The part of one connection. */
  final class Share {
    private long ownBytes;

    /**
     * Returns the size that the next reply may have. It can be negative. A connection gets four
     * fifths of the room that the others have left, which is the longest reply if it is alone.
     */
    long room(Keyspace keys) {
      long total = ScriptMemory.replyBytes(keys.scriptBytes()) / 4 * 5;
      long others = usedBytes - ownBytes;
      return keys.limits() == DataLimits.FORMAT_2
          ? (FORMAT_2_TOTAL_BYTES - others) / 2 - ownBytes
          : (total - others) / 5 * 4 - ownBytes;
    }

    void use(int bytes) {
      ownBytes += bytes;
      usedBytes += bytes;
    }
  }

  private final Map<Connection, Share> shares = new HashMap<>();
  private long usedBytes;

  long usedBytes() {
    return usedBytes;
  }

  /** Returns the share of a connection of a node; a new one for {@link Proposal#ANONYMOUS}. */
  Share shareOf(int node, long connection) {
    return connection == Proposal.ANONYMOUS
        ? new Share()
        : shares.computeIfAbsent(new Connection(node, connection), added -> new Share());
  }
}
