package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.network.Network.Receiver;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another node: its addresses, the links to it, and the connections that it has opened. Thread:
 * network loop, unless a method says otherwise.
 */
final class Peer {

  private static final Logger log = LoggerFactory.getLogger(Peer.class);

  final int nodeId;
  private final PeerAddresses addresses;
  private final Reporter reporter;
  private final Receiver receiver;
  private final Link prompt;
  private final Link bulk;
  private final Outage outage = new Outage();
  private final Map<Lane, IncomingConnection> incoming = new EnumMap<>(Lane.class);
  private int boot;
  private volatile boolean connected;

  /** The address of the open connection on the prompt lane; null if there is none. */
  private @Nullable Member connectedAt;

  /** The address that the log should contain; null if the node is not connected. */
  private volatile @Nullable Member presentAddress;

  Peer(PeerAddresses addresses, int nodeId, NetworkContext node) {
    this.nodeId = nodeId;
    this.addresses = addresses;
    this.reporter = node.reporter();
    this.receiver = node.receiver();
    this.prompt = new Link(this, addresses, Lane.PROMPT, node);
    this.bulk = new Link(this, addresses, Lane.BULK, node);
  }

  /** Whether the connections of the prompt lane are open in both directions. Thread: any. */
  boolean isConnected() {
    return connected;
  }

  /** Returns the size of the messages that wait for the slower one of the links. Thread: any. */
  long longestQueueBytes() {
    return Math.max(prompt.outbox.queuedBytes(), bulk.outbox.queuedBytes());
  }

  /** Returns the link of a lane. Thread: any. */
  Link link(Lane lane) {
    return lane == Lane.BULK ? bulk : prompt;
  }

  /* Addresses. */

  /** Adds an address of the node. Tries it now if the node is not connected. */
  void know(Member address, AddressSource source) {
    if (addresses.add(address, source)) {
      retryNow();
    }
  }

  /** Sets the addresses of the node in the log; none if it is not a member of any group. */
  void setLogged(Collection<Member> logged) {
    boolean wasNeeded = addresses.isNeeded();
    boolean isNew = addresses.setLogged(logged);
    if (isNew || (addresses.isNeeded() && !wasNeeded)) {
      retryNow();
    } else if (!addresses.isNeeded()) {
      outage.ended(); // Ends the warnings, because a former member may be down for good.
    }
  }

  /** Returns the address that the log should contain; null if not connected. Thread: any. */
  @Nullable Member presentAddress() {
    return presentAddress;
  }

  /**
   * Whether links use the usual pauses between attempts to connect. A node that is connected to
   * this one is running, so it is probably reachable.
   */
  boolean isDialledOften() {
    return addresses.isNeeded() || incoming.containsKey(Lane.PROMPT);
  }

  private void retryNow() {
    prompt.retryNow();
    bulk.retryNow();
  }

  /* Connections from the node. */

  /** Whether a later boot of the node is already known. */
  boolean isStale(int ofBoot) {
    return ofBoot < boot;
  }

  /**
   * Called when the node has connected. The new connection replaces the previous one on the same
   * lane. The node is evidently running, so links that pause before their next attempt connect now.
   */
  void add(IncomingConnection connection) {
    noteBoot(connection.boot());
    addresses.advertise(connection.member());
    closeIncoming(older -> older.lane() == connection.lane());
    incoming.put(connection.lane(), connection);
    update();
    retryNow();
  }

  void remove(IncomingConnection connection) {
    if (incoming.remove(connection.lane(), connection) && connection.lane() == Lane.PROMPT) {
      update();
    }
  }

  /** See {@link Network#inflow}. */
  long inflow() {
    IncomingConnection connection = incoming.get(Lane.PROMPT);
    return connection == null ? 0 : connection.receivedBytes();
  }

  void closeIncoming() {
    closeIncoming(any -> true);
  }

  private void closeIncoming(Predicate<IncomingConnection> which) {
    for (IncomingConnection connection : List.copyOf(incoming.values())) {
      if (which.test(connection)) {
        remove(connection);
        connection.close();
      }
    }
  }

  /* Connections to the node. */

  void attemptFailed(Link link, OutgoingConnection attempt, String reason) {
    Member address = attempt.address;
    addresses.failed(address, reason);
    Member at = connectedAt;
    if (link != prompt || !addresses.isNeeded()) {
      return;
    }
    if (at == null) {
      outage.failed(addresses.first(), addresses.failures(), System.nanoTime());
    } else if (addresses.isLogged(address) && !address.equals(at)) {
      log.warn(
          "The log contains the address {} for node {}, which does not work: {}. The node is"
              + " connected at {}. To store its present address in the log, run"
              + " \"skywalker update-addresses\", or call control().local().updateAddresses.",
          PeerAddresses.show(address),
          reporter.labels.ofNode(nodeId),
          reason,
          PeerAddresses.show(at));
    }
  }

  /** Returns the reason why the node cannot be reached; null if it can. Thread: any. */
  @Nullable String failure() {
    return outage.reason();
  }

  void linkOpened(Link link, Member address, Identity node) {
    addresses.succeeded(address);
    addresses.advertise(node.member());
    if (link == prompt) {
      connectedAt = address;
      presentAddress = addresses.present(address);
      outage.ended();
      bulk.retryNow();
      receiver.outgoingChanged(nodeId, true);
    }
    noteBoot(node.boot());
    update();
  }

  void linkClosed(Link link) {
    if (link == prompt) {
      connectedAt = null;
      presentAddress = null;
      receiver.outgoingChanged(nodeId, false);
    }
    update();
  }

  void close() {
    prompt.close();
    bulk.close();
    closeIncoming();
  }

  /**
   * Records the boot count of the node, and closes the connections to and from its earlier boots.
   * Those processes have ended, even if TCP has not detected it yet.
   */
  private void noteBoot(int newBoot) {
    if (newBoot <= boot) {
      return;
    }
    boot = newBoot;
    prompt.forgetBootsBefore(newBoot);
    bulk.forgetBootsBefore(newBoot);
    closeIncoming(older -> older.boot() < newBoot);
  }

  private void update() {
    Identity other = prompt.other();
    boolean both = other != null && incoming.containsKey(Lane.PROMPT);
    if (both == connected) {
      return;
    }
    connected = both;
    if (other != null && both) {
      log.info("Connected to node {}, boot {}.", other.member(), other.boot());
      receiver.connected(other.member(), other.boot());
    } else {
      log.info("Disconnected from node {}.", addresses.first());
      receiver.disconnected(nodeId);
    }
  }
}
