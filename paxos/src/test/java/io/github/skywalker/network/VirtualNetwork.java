package io.github.skywalker.network;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.network.Network.Receiver;
import io.github.skywalker.paxos.virtual.Wire;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The network of one node in virtual time. It loses messages only when a connection ends. */
final class VirtualNetwork implements Network {
  final VirtualPorts ports;
  final RunLoop loop;
  final NodeOptions options;
  final Handshake handshake;
  final Receiver receiver;
  final Reporter reporter;

  /** For each connection of a node or a client, the task that ends it. */
  final Set<Runnable> atClose = new LinkedHashSet<>();

  private final Map<Integer, VirtualPeer> peers = new TreeMap<>();
  private final Set<Integer> forgotten = new HashSet<>();
  private boolean isClosed;

  VirtualNetwork(
      VirtualPorts ports,
      RunLoop loop,
      NodeOptions options,
      Handshake handshake,
      Receiver receiver) {
    this.ports = ports;
    this.loop = loop;
    this.options = options;
    this.handshake = handshake;
    this.receiver = receiver;
    this.reporter = new Reporter(options.observer());
    reporter.labels = handshake.labels();
  }

  /** Runs a task on the network loop, unless the network is closed by then. */
  void execute(Runnable task) {
    loop.execute(() -> runUnlessClosed(task));
  }

  /** Like {@link #execute}, after a time. */
  RunLoop.Timer after(long nanos, Runnable task) {
    return loop.at(ports.timeline().nanos() + nanos, () -> runUnlessClosed(task));
  }

  private void runUnlessClosed(Runnable task) {
    if (!isClosed) {
      task.run();
    }
  }

  /** Returns a new wire from another node to this one. */
  Wire wire() {
    return wire(ports::distanceNanos);
  }

  /** Returns a new wire that ends at this node. */
  Wire wire(LongSupplier distanceNanos) {
    return new Wire(ports.timeline(), this::execute, distanceNanos);
  }

  @Override
  public void send(int node, Lane lane, Envelope message) {
    VirtualPeer peer = peers.get(node);
    if (peer != null) {
      peer.send(lane, message);
    }
  }

  @Override
  public void know(Member peer) {
    know(peer, AddressSource.LOG);
  }

  @Override
  public void know(Member peer, AddressSource source) {
    execute(() -> knowNow(peer, source));
  }

  private void knowNow(Member member, AddressSource source) {
    int node = member.nodeId();
    if (peers.containsKey(node)) {
      peers.get(node).know(member, source);
    } else if (node != options.self().nodeId()
        && (source == AddressSource.SEEDS || !forgotten.contains(node))) {
      add(member, source);
    }
  }

  /** Returns the peer that has opened a connection. */
  VirtualPeer peerOf(Member caller) {
    VirtualPeer known = peers.get(caller.nodeId());
    return known != null ? known : add(caller, AddressSource.PEERS);
  }

  private VirtualPeer add(Member member, AddressSource source) {
    VirtualPeer peer = new VirtualPeer(this, member, source);
    forgotten.remove(member.nodeId());
    peers.put(member.nodeId(), peer);
    peer.dial(Lane.PROMPT);
    return peer;
  }

  @Override
  public void setMembers(Collection<Member> members) {
    List<Member> all = List.copyOf(members);
    execute(() -> {
      peers.forEach((node, peer) ->
          peer.setLogged(all.stream().filter(each -> each.nodeId() == node).toList()));
      all.forEach(member -> knowNow(member, AddressSource.LOG));
    });
  }

  @Override
  public Optional<Member> presentAddress(int node) {
    return Optional.ofNullable(peers.get(node)).flatMap(VirtualPeer::presentAddress);
  }

  @Override
  public void forget(int node) {
    execute(() -> {
      forgotten.add(node);
      Optional.ofNullable(peers.remove(node)).ifPresent(VirtualPeer::forget);
    });
  }

  @Override
  public void disconnect(int node) {
    execute(() -> Optional.ofNullable(peers.get(node)).ifPresent(VirtualPeer::disconnect));
  }

  @Override
  public Optional<String> failure(int node) {
    return Optional.ofNullable(peers.get(node)).flatMap(VirtualPeer::failure);
  }

  @Override
  public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
    CompletableFuture<NodeCard> answer = new CompletableFuture<>();
    Runnable fail = () -> answer.completeExceptionally(new IOException(VirtualPorts.REFUSED));
    VirtualNetwork there = ports.at(address.port());
    if (there == null || there.handshake.admission().visitors() == null) {
      wire().carry(fail);
      return answer;
    }
    after(TimeUnit.MILLISECONDS.toNanos(Timeouts.DEFAULT.handshakeMillis()), fail);
    there
        .wire()
        .carry(() -> {
          there.handshake.admission().visitors().visited(own);
          NodeCard theirs = there.handshake.admission().visitors().card();
          wire().carry(() -> answer.complete(theirs));
        });
    return answer;
  }

  @Override
  public Traffic traffic() {
    int connected = (int) peers.values().stream().filter(VirtualPeer::isConnected).count();
    int incoming = peers.values().stream().mapToInt(VirtualPeer::incoming).sum();
    return new Traffic(connected, incoming, 0, 0, reporter.refusals());
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      ports.free(options.self().port());
      List.copyOf(atClose).forEach(Runnable::run);
      peers.clear();
    }
  }
}
