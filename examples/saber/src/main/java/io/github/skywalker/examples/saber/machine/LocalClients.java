package io.github.skywalker.examples.saber.machine;

import io.github.skywalker.examples.saber.tree.ChangeListener;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which {@link SaberMachine} reaches the clients of this server. Guarded by
 * the monitor of {@code SaberMachine}.
 */
public interface LocalClients extends ChangeListener {

  /** Receives the results for one connection. */
  interface Receiver {

    /** Reports the result of a connect request: null if the session has expired. */
    void connected(@Nullable Session session);

    /** Reports the result of the oldest unanswered write, before the next write is executed. */
    void written(Code code, @Nullable Record reply);

    /** Closes the connection after the queued replies have been sent. */
    void close(String reason);

    /** Closes the connection because of a fault of the client, and logs a warning. */
    void expel(String reason);
  }

  /**
   * Returns the receiver for a connection; null if the connection belongs to another server, or has
   * closed.
   */
  @Nullable Receiver find(long connection);

  /** Closes all connections. */
  void closeAll(String reason);
}
