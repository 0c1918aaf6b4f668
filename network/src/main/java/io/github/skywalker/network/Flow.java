package io.github.skywalker.network;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the messages to and from the peers, as {@link FlowControl} has measured it. The
 * default methods describe a peer without measurements: nothing is queued for it. Times are those
 * of the node's clock, in nanoseconds. Thread: any.
 */
public interface Flow {
  /** The flow of a network that measures nothing. */
  Flow UNKNOWN = new Flow() {};

  /**
   * Sends a probe behind the messages that wait for a peer. Its echoes update {@link #isQueued}.
   *
   * @param waitNanos the time that the peer gets to answer the messages before it sends the echoes.
   *     It gets no probe if its last one is younger than this.
   */
  default void probe(int node, long waitNanos) {}

  /**
   * Returns whether a message to a peer, or the answer to it, may still be on a live connection.
   *
   * @param answers the lane of the answer
   * @param sentNanos a time after the message was sent
   */
  default boolean isQueued(int node, Network.Lane answers, long sentNanos) {
    return false;
  }

  /**
   * Returns whether a bulk answer {@link #isQueued}, and bulk data keeps arriving from the peer.
   *
   * @param sentNanos a time after the request was sent
   */
  default boolean isAnswerComing(int node, long sentNanos) {
    return false;
  }

  /** Returns whether large bulk messages were sent to any peer since a time. */
  default boolean hasSentMuch(long sinceNanos) {
    return false;
  }

  /** Returns whether large bulk messages have arrived from any peer since a time. */
  default boolean hasReceivedMuch(long sinceNanos) {
    return false;
  }

  /** Returns the shortest round trip to a peer; 0 if it is not connected or none was measured. */
  default long roundTripNanos(int node) {
    return 0;
  }

  /** Returns the state of the bulk lane to a peer; null if the peer is not connected. */
  default @Nullable Bulk bulk(int node) {
    return null;
  }

  /**
   * Sets the executor of the tasks that answer requests on the bulk lane. The echo of a probe
   * passes through it too, so that it follows the answers to all earlier requests.
   */
  default void setBulkAnswerer(Executor answerer) {}

  /**
   * The bulk lane to one peer. A position counts the bytes of all messages since the node's start.
   *
   * @param end the position after the last message
   * @param settled the position up to which all messages have arrived or are lost
   * @param waitingBytes the size of the messages that wait for the window
   * @param windowBytes the most bytes that are sent without a receipt
   * @param roundTripBytes the bytes that the link carries in one round trip
   * @param isFull whether so many bytes wait that a further message may be dropped
   */
  record Bulk(
      long end,
      long settled,
      long waitingBytes,
      long windowBytes,
      long roundTripBytes,
      boolean isFull) {}
}
