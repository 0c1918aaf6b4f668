package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.RunLoop;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** The connections of a {@link VirtualNetwork} with one other node; see {@link Peer}. */
final class VirtualPeer {
  private static final long RARE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The longest pause before a member is dialled again, in periods of reconnection. */
  private static final int MAX_PERIODS = 4;

  private final VirtualNetwork network;
  private final int nodeId;
  private final PeerAddresses addresses;
  private final SplittableRandom pauses;
  private final Map<Lane, VirtualConnection> out = new EnumMap<>(Lane.class);
  private final Map<Lane, VirtualConnection> in = new EnumMap<>(Lane.class);
  private RunLoop.Timer retry = () -> {};
  private String failure;
  private boolean isConnected;
  private boolean isForgotten;

  VirtualPeer(VirtualNetwork network, Member member, AddressSource source) {
    this.network = network;
    this.nodeId = member.nodeId();
    this.addresses = new PeerAddresses(member, source);
    this.pauses = network.ports.timeline().random();
  }

  void send(Lane lane, Envelope message) {
    if (lane == Lane.BULK) {
      dial(lane);
    }
    if (out.containsKey(lane)) {
      out.get(lane).send(message);
    }
  }

  /** Opens a connection, unless there is one. Tries the other addresses after a failure. */
  void dial(Lane lane) {
    if (!out.containsKey(lane) && !isForgotten) {
      Member first = addresses.first();
      Member address = addresses.hasFailed(first) ? addresses.next(null) : first;
      addresses.tried(address);
      out.put(lane, new VirtualConnection(network, this, address, lane));
      out.get(lane).dial(addresses.isLogged(address));
    }
  }

  void know(Member address, AddressSource source) {
    if (addresses.add(address, source)) {
      dial(Lane.PROMPT);
    }
  }

  void setLogged(List<Member> logged) {
    boolean wasNeeded = addresses.isNeeded();
    if (addresses.setLogged(logged) || (addresses.isNeeded() && !wasNeeded)) {
      dial(Lane.PROMPT);
    } else if (!addresses.isNeeded()) {
      failure = null;
    }
  }

  void forget() {
    isForgotten = true;
    disconnect();
  }

  void disconnect() {
    List.copyOf(out.values()).forEach(VirtualConnection::endByCaller);
    List.copyOf(in.values()).forEach(VirtualConnection::endByCalled);
  }

  /** Called when this node has admitted a connection that the other one has opened. */
  void arrived(VirtualConnection connection, Member advertised) {
    addresses.advertise(advertised);
    if (in.containsKey(connection.lane)) {
      in.get(connection.lane).endByCalled();
    }
    in.put(connection.lane, connection);
    update();
    dial(Lane.PROMPT);
  }

  /** Called when a connection that the other node has opened has ended. */
  void left(VirtualConnection connection) {
    in.remove(connection.lane, connection);
    update();
  }

  /** Called when the handshake of a connection of this node is complete. */
  void opened(VirtualConnection connection) {
    addresses.succeeded(connection.address);
    addresses.advertise(connection.called().member());
    failure = null;
    update();
  }

  /** Called when a connection of this node has not opened. */
  void failed(VirtualConnection connection, String reason) {
    addresses.failed(connection.address, reason);
    if (connection.lane == Lane.PROMPT && addresses.isNeeded()) {
      failure = addresses.failures();
    }
  }

  /** Called when a connection of this node has ended, whether it was open or not. */
  void lost(VirtualConnection connection) {
    out.remove(connection.lane, connection);
    update();
    if (connection.lane == Lane.PROMPT) {
      long period = network.options.reconnectPeriod().toNanos();
      long pause = 1 + pauses.nextLong(MAX_PERIODS * period);
      boolean isRare = !addresses.isNeeded() && !in.containsKey(Lane.PROMPT);
      retry.cancel();
      retry = network.after(isRare ? RARE_PAUSE_NANOS + pause : pause, () -> dial(Lane.PROMPT));
    }
  }

  private void update() {
    Optional<Identity> other = prompt().map(VirtualConnection::called);
    boolean both = other.isPresent() && in.containsKey(Lane.PROMPT);
    if (both != isConnected) {
      isConnected = both;
      if (both) {
        network.receiver.connected(other.get().member(), other.get().boot());
      } else {
        network.receiver.disconnected(nodeId);
      }
    }
  }

  private Optional<VirtualConnection> prompt() {
    return Optional.ofNullable(out.get(Lane.PROMPT)).filter(open -> open.called() != null);
  }

  Optional<Member> presentAddress() {
    return prompt().map(connection -> addresses.present(connection.address));
  }

  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  boolean isConnected() {
    return isConnected;
  }

  int incoming() {
    return in.size();
  }
}
