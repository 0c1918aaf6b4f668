package io.github.skywalker.examples.journey.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.io.ByteArrayDataInput;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The replies of a managed group that are too long for the output of their proposal. Each replica
 * keeps them for some seconds, or until the heap is short. The server that has proposed the
 * commands takes them from its own replica, or asks for them in pieces. Thread: any.
 */
public final class LongReplies {
  static final byte FORMAT = 'L';

  private static final int PIECE_BYTES = 4 << 20;
  private static final long KEPT_SECONDS = 10;

  /** The replies by the numbers of their proposals. */
  private final Cache<Long, Replies> kept =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .softValues()
          .expireAfterAccess(Duration.ofSeconds(KEPT_SECONDS))
          .maximumWeight(2 * ScriptMemory.replyBytes(ScriptMemory.MOST_BYTES))
          .weigher((Long number, Replies replies) -> replies.bytes().size())
          .build();

  LongReplies() {}

  void keep(long number, Replies replies) {
    kept.put(number, replies);
  }

  /** Removes and returns replies; null if this replica lacks them. */
  public @Nullable Replies take(long number) {
    return kept.asMap().remove(number);
  }

  /** Frees the old replies. */
  void trim() {
    kept.cleanUp();
  }

  /** Returns the question for the next piece. The answer is empty if the replica lacks it. */
  public static byte[] question(long number, int offset) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(FORMAT)
        .putLong(number)
        .putInt(offset)
        .array();
  }

  /** Answers a question after its first byte. */
  byte[] answer(ByteArrayDataInput in) {
    Replies replies = kept.getIfPresent(in.readLong());
    int offset = in.readInt();
    return replies == null
        ? Bytes.EMPTY
        : replies.bytes().read(offset, Math.min(offset + PIECE_BYTES, replies.bytes().size()));
  }
}
