package io.github.skywalker.examples.journey.keyspace;

/**
 * Receives the events that clients wait for. It is called on every node, while the database is
 * locked, so it must not block. Thread: apply loop.
 */
public interface KeyspaceListener {

  /** A key has changed, in any database, in a way that may end the waiting of a command. */
  default void keyReady(byte[] key) {}

  /**
   * Returns the client of this server that has a {@link CommandClient#id}, or {@link
   * CommandClient#NONE}.
   */
  default CommandClient caller(long id) {
    return CommandClient.NONE;
  }

  /** A key of any database was changed or removed, possibly by a client of this server. */
  default void changed(byte[] key, CommandClient writer) {}

  /** Databases were emptied or swapped. {@link #changed} is not called for their keys. */
  default void flushed() {}

  /** An expired key was removed. */
  default void expired() {}

  /**
   * A message was published.
   *
   * @param timeMillis the time of the group; it is in the past while the log is replayed after a
   *     start
   * @return the number of receivers on this node
   */
  default int published(byte[] channel, byte[] message, boolean sharded, long timeMillis) {
    return 0;
  }

  /** Any key may have changed, because a checkpoint was loaded or the keys were moved. */
  default void restored() {}
}
