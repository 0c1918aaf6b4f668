package io.github.skywalker.api;

import org.jspecify.annotations.Nullable;

/**
 * The part of a machine that describes its changes for the {@linkplain GroupOptions#historyTime
 * history} of its group. Machines with tables and a key have one. The history is no part of the
 * state: each node stores its own, and may lose it. Thread: apply loop.
 */
public interface HistorySource {
  /** Called before each instance whose history the node keeps, and with null after it. */
  void recordInto(@Nullable Notes notes);

  /** The notes about one instance. Programs do not implement this interface. */
  interface Notes {
    /**
     * Appends the first bytes of an array to the note with a key. Both arrays are copied.
     *
     * @param key at most 32 KiB
     */
    void append(byte[] key, byte[] bytes, int length);

    /**
     * Returns the connection of the client that has proposed an execution of this instance, as
     * {@code host:port}. An IPv6 host appears as a hash. Empty if a node has proposed it.
     */
    String clientOf(Execution execution);
  }
}
