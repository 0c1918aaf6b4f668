package io.github.skywalker.paxos.protocol.core;

/**
 * Tells a replica whether its messages are still on their way, so that it does not repeat them:
 * Rule A9. The answers change when the probes of {@link Ready#probes} return. With the default
 * methods, each message counts as lost when its pause is over.
 */
public interface Deliveries {
  /** For a replica without a network that measures. */
  Deliveries UNKNOWN = new Deliveries() {};

  /** The time in which a majority of the nodes answers; 0 if it is not known. */
  default long roundTripNanos() {
    return 0;
  }

  /** The shortest round trip to a node; 0 if it is not connected. */
  default long roundTripNanos(int node) {
    return 0;
  }

  /**
   * Whether a message that was sent before a time, or its answer, may still be on a live
   * connection.
   */
  default boolean isQueued(int node, long sentNanos) {
    return false;
  }

  /**
   * Whether a running node has not opened the group, and so drops its messages. An {@link
   * Event.PeerChosen} follows when it has.
   */
  default boolean isUnopenedAt(int node) {
    return false;
  }

  /** Whether the first master of a new group may still be elected. Rule N10. */
  default boolean isWorthAwaiting(int node) {
    return false;
  }

  /**
   * Whether the answer to a {@link Message.Learn} that was sent before a time waits behind data
   * that keeps arriving, or a checkpoint is arriving in its place.
   */
  default boolean isAnswerComing(int node, long sentNanos) {
    return false;
  }
}
