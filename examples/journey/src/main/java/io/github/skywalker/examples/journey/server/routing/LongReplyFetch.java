package io.github.skywalker.examples.journey.server.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.store.LongReplies;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the bytes of {@link LongReplies}. Thread: any, one at a time.
 *
 * @param frame the replies without their bytes
 */
record LongReplyFetch(GroupDirectory cluster, int id, long number, Replies frame) {
  private static final Logger log = LoggerFactory.getLogger(LongReplyFetch.class);

  private static final String LOST =
      "UNKNOWN the command was executed, but its long reply is lost; ask for less at once";

  /** Returns the complete replies, or else a refusal that says so. */
  CompletableFuture<Replies> start() {
    ManagedReplica replica = cluster.replicas().get(id);
    Replies own = replica == null ? null : replica.longReplies().take(number);
    return own != null
        ? completedFuture(own)
        : fetchRest()
            .exceptionally(failure -> {
              log.warn("Cannot get a long reply from {}", cluster.describe(id), failure);
              return Replies.refused(LOST);
            });
  }

  private CompletableFuture<Replies> fetchRest() {
    int offset = frame.bytes().size();
    if (offset >= frame.start(frame.count())) {
      return completedFuture(frame);
    }
    return cluster
        .node()
        .query(id, LongReplies.question(number, offset), ReadConsistency.LINEARIZABLE)
        .thenCompose(piece -> {
          frame.bytes().put(piece, 0, piece.length);
          return piece.length == 0 ? completedFuture(Replies.refused(LOST)) : fetchRest();
        });
  }
}
