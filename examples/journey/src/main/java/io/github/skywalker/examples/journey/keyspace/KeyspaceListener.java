package io.github.skywalker.examples.journey.keyspace;

/**
 * Receives the events that clients wait for. It is called on every node, while the database is
 * locked, so it must not block. Thread: apply loop.
 */
public interface KeyspaceListener {

  /** A key has changed, in any database, in a way that may end the waiting of a command. */
  default void keyReady(byte[] key) {}

  /** A key of any database was changed or removed. */
  default void changed(byte[] key) {}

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
