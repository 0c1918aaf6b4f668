package io.github.skywalker.examples.journey.server.session;

import java.util.concurrent.CompletableFuture;

/** The running commands of a client, as others can affect them. Thread: its event loop. */
public interface Connection {

  /** Sends the waiting messages, and begins the waiting commands, in a later task. */
  void serveSoon();

  /** Whether a write has begun and may still take effect. A blocked command does not count. */
  boolean isWriting();

  /**
   * Ends a blocked command.
   *
   * @param withError whether the client gets an error instead of the reply for a timeout
   * @return false if no command was blocked, or if it has got its element meanwhile
   */
  CompletableFuture<Boolean> unblock(boolean withError);
}
