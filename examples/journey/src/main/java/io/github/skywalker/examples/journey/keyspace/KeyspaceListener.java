package io.github.skywalker.examples.journey.keyspace;

/**
 * Receives the events that clients wait for. It is called on every node, while the database is
 * locked, so it must not block. Thread: apply loop.
 */
public interface KeyspaceListener {

  /** A list or sorted set was created, so a blocked command may succeed now. */
  default void keyReady(byte[] key) {}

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
