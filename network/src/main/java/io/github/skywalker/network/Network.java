package io.github.skywalker.network;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.NodeCard;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends messages between nodes. Messages can be lost or delayed, or delivered twice over different
 * connections. Messages on one connection stay in order, except that those of {@link #sendFirst}
 * overtake others. The methods never block, except {@link #close}, and never throw. Thread: any.
 */
public interface Network extends AutoCloseable {

  /**
   * The two connections to each peer. They are separate so that bulk transfers never delay votes
   * and heartbeats.
   */
  enum Lane {
    /** For votes, heartbeats and forwarded proposals. */
    PROMPT,
    /** For log entries and checkpoints that a lagging node receives. */
    BULK;

    static Lane of(io.github.skywalker.proto.Lane sent) {
      return sent == io.github.skywalker.proto.Lane.BULK ? BULK : PROMPT;
    }

    io.github.skywalker.proto.Lane sent() {
      return io.github.skywalker.proto.Lane.valueOf(name());
    }
  }

  /** The source of an address of a peer. The addresses are tried in this order at first. */
  enum AddressSource {
    /** The membership of a group, in the log. */
    LOG,
    /** The options: a seed, or a node that this node follows. */
    SEEDS,
    /** The options: the founding membership of a group. */
    FOUNDING,
    /** The peer itself, in its handshake, or another node. */
    PEERS
  }

  /**
   * Sends a message. The message is dropped if the node is unknown or not connected, or the queue
   * to the node is full.
   *
   * @param node the id of the receiver, which must not be this node
   */
  void send(int node, Lane lane, Envelope message);

  /**
   * Like {@link #send} on {@link Lane#PROMPT}, but the message is sent before all messages that
   * wait for the connection and were not sent by this method. For small messages that must not wait
   * for large ones.
   */
  default void sendFirst(int node, Envelope message) {
    send(node, Lane.PROMPT, message);
  }

  /** Like {@link #send} on {@link Lane#PROMPT} or {@link #sendFirst}, for an encoded message. */
  default void sendEncoded(int node, EncodedEnvelope message, boolean isFirst) {
    if (isFirst) {
      sendFirst(node, message.parse());
    } else {
      send(node, Lane.PROMPT, message.parse());
    }
  }

  /**
   * Adds a peer, or another address of a known peer, from the log. The network then tries to
   * connect to the peer until it succeeds.
   */
  void know(Member peer);

  /**
   * Adds a peer, or another address of a known peer. The network tries all addresses of a peer, and
   * uses the one that works.
   */
  default void know(Member peer, AddressSource source) {
    know(peer);
  }

  /**
   * Sets the members of all groups, with their addresses in the log. These replace all earlier
   * addresses from the log. From now on, the network connects to a peer that is neither a member
   * nor a seed at most once a minute, except when the peer has just connected.
   */
  default void setMembers(Collection<Member> members) {}

  /**
   * Returns the address that the log should contain for a connected peer: the one that the peer
   * states, if this node can connect to it; otherwise the one at which the peer is connected. Empty
   * if the peer is not connected.
   */
  default Optional<Member> presentAddress(int node) {
    return Optional.empty();
  }

  /**
   * Removes a peer and closes its connections. It is added again only as a seed, or when it
   * connects.
   */
  void forget(int node);

  /**
   * Returns the reason why the last attempts to connect to a peer have failed; empty if the peer is
   * connected or unknown, or if no attempt was made yet.
   */
  default Optional<String> failure(int node) {
    return Optional.empty();
  }

  /**
   * Returns a number that changes whenever bytes of a peer arrive on the prompt lane, also in the
   * middle of a message. Thread: network loop.
   */
  default long inflow(int node) {
    return 0;
  }

  /** Closes the connection to a peer on a lane, if it is open. Another one follows as usual. */
  default void redial(int node, Lane lane) {}

  /** Closes the connections that a peer has opened. */
  default void closeIncoming(int node) {}

  /** Ends the contact with a peer. Unlike after {@link #forget}, both nodes dial again as usual. */
  default void disconnect(int node) {
    redial(node, Lane.PROMPT);
    closeIncoming(node);
  }

  /** Finds the present addresses of a host name. A name without any stands for itself. */
  default CompletableFuture<List<Address>> resolve(Address name) {
    return CompletableFuture.completedFuture(List.of(name));
  }

  /**
   * Exchanges cards with the node at an address, whose id need not be known. Rule J1.
   *
   * @return its card. The future fails after a few seconds at most, with the reason in its message.
   */
  default CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
    return CompletableFuture.failedFuture(new IOException("this network cannot visit nodes"));
  }

  /** Returns the progress of the messages to and from the peers. */
  default Flow flow() {
    return Flow.UNKNOWN;
  }

  /** Returns the present connections, and counts of messages since the start. */
  default Traffic traffic() {
    return new Traffic(0, 0, 0, 0, 0);
  }

  /**
   * The connections of a node, and its messages since the start.
   *
   * @param nodes the number of peers that are connected in both directions
   * @param incoming the number of connections that peers have opened
   * @param longestQueueBytes the size of the messages that wait for the slowest connection
   * @param dropped the number of messages to peers that were dropped
   * @param refused the number of connections, frames and messages that were refused
   */
  record Traffic(int nodes, int incoming, long longestQueueBytes, long dropped, long refused) {}

  /**
   * Closes all connections and frees the port, and waits until that is done. Afterwards the
   * receiver is not called any more.
   */
  @Override
  void close();

  /** Receives messages and connection events. The methods must not block. Thread: network loop. */
  interface Receiver {

    /**
     * Called when a message has arrived. Messages on one connection arrive in the order in which
     * they were written.
     *
     * @param node the id of the sender, as checked in the handshake
     * @param boot the boot count of the sender, as stated in the handshake
     */
    void received(int node, int boot, Envelope message);

    /**
     * Offers the bytes of a message before they are parsed. They are valid only during the call.
     * Thread: the loop of the connection. So a message that is handled here may overtake others.
     *
     * @return whether the receiver has handled the message; if not, {@link #received} follows
     */
    default boolean receivedEncoded(int node, byte[] bytes, int offset, int length) {
      return false;
    }

    /**
     * Called when the {@link Lane#PROMPT} connections in both directions between this node and a
     * peer are open. From then on, the peer can answer requests.
     *
     * @param peer the peer, with the address that it advertises
     */
    void connected(Member peer, int boot);

    /**
     * Called when one of the two {@link Lane#PROMPT} connections has ended. The next call of {@link
     * #connected} may follow immediately.
     */
    void disconnected(int node);

    /** Called when the {@link Lane#PROMPT} connection to a peer has opened or ended. */
    default void outgoingChanged(int node, boolean isOpen) {}
  }
}
