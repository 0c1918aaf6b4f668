package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupReply;

/** The sender of requests, as the node that serves them sees it. Thread: any. */
public interface Requester {
  /** Whether the sender is a client, which may use only the groups of the application. */
  default boolean isClient() {
    return true;
  }

  /** The name in the certificate of a client, for the policy; empty if there is none. */
  default String clientName() {
    return "";
  }

  /**
   * Identifies the connection of a client: its host in the high 32 bits, and its port in the lowest
   * 16. Bit 16 marks the hash of an IPv6 host. 0 for a node.
   */
  default long owner() {
    return 0;
  }

  /** Is equal for all requests that a client sends to this node on one way. */
  default Object connection() {
    return owner();
  }

  /** Whether the sender is a client whose connection has ended, so that it gets no reply. */
  default boolean isGone() {
    return false;
  }

  /** Sends a reply. Each single request is answered exactly once; see {@link Runs}. */
  void reply(GroupReply reply);

  /** Sends a reply with a large output when the connection has room, and then ends it. Rule Q13. */
  default void replyWhenRoom(OutgoingReply reply) {
    reply(reply.read());
    reply.end();
  }
}
