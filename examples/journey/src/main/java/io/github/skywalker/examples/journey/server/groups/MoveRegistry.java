package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Registers blocked moves as {@link WaitingMoves} in their groups. Thread: any. */
public interface MoveRegistry {
  /** One move in one group. Send the next request only after the result of the previous one. */
  interface Registration {
    /** See {@link WaitingMoves.Ticket#signal}. */
    Bytes signal();

    /** Never fails, and never has the status {@code REPEAT}. */
    CompletableFuture<SessionUpdate.MoveResult> send(SessionUpdate.Action action);
  }

  /**
   * Prepares a registration; returns null if no group can take the command at present.
   *
   * @param stay that of the client. After it, a request returns a moved element to its source.
   */
  @Nullable Registration prepare(Request.Call move, Stay stay);
}
