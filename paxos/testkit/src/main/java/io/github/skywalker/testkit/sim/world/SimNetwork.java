package io.github.skywalker.testkit.sim.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.network.Network.Receiver;
import io.github.skywalker.network.Reassembly;
import io.github.skywalker.network.Visitors;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.simulation.Scheduler;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The simulated network of one process of a node. As over TCP, a node sends on the connections that
 * it opens and receives on those that its peers open. A peer counts as connected while there is one
 * connection in each direction.
 */
public final class SimNetwork implements Network {

  private static final int MAX_BACKOFF_DOUBLINGS = 4;

  /** The pause before a node that is neither a member nor a seed is dialled again. */
  private static final long RARE_PAUSE_NANOS = 60 * Scheduler.SECONDS;

  private static final class Peer {
    Member member;

    /** The host names under which the node is known. */
    final Set<String> hosts = new HashSet<>();

    final Map<Lane, SimConnection> out = new TreeMap<>();
    final Map<Lane, SimConnection> in = new TreeMap<>();
    int boot;
    int failures;

    /** Whether the node is a member of a group, as far as this one knows. */
    boolean isMember;

    /** Whether the node is a seed, or followed. */
    boolean isSeed;

    /** Whether the next attempt to connect follows after the rare pause. */
    boolean isPausing;

    boolean connected;
    boolean hasOutgoing;

    Peer(Member member) {
      this.member = member;
      hosts.add(member.host());
    }
  }

  private final Fabric fabric;
  private final SimProcess process;
  private final Member self;
  private final byte[] dataId;
  private final int boot;
  private final long reconnectNanos;
  private final Admission admission;
  private final Receiver receiver;
  private final Set<Integer> forgotten = new HashSet<>();
  private final Map<Integer, Peer> peers = new TreeMap<>();
  private final Map<Integer, Reassembly> sentFragments = new TreeMap<>();
  private final PieceRequests requests;
  private final EarlyVotes earlyVotes;

  private boolean closed;

  SimNetwork(
      Fabric fabric,
      SimProcess process,
      Member self,
      byte[] dataId,
      int boot,
      long reconnectNanos,
      Admission admission,
      Receiver receiver) {
    this.fabric = fabric;
    this.process = process;
    this.self = self;
    this.dataId = dataId.clone();
    this.boot = boot;
    this.reconnectNanos = reconnectNanos;
    this.admission = admission;
    this.receiver = receiver;
    this.requests = new PieceRequests(process, fabric);
    this.earlyVotes = new EarlyVotes(process, fabric.judge());
  }

  public int id() {
    return self.nodeId();
  }

  /** The id of the host, by which the {@link Fabric} knows this end. */
  public int host() {
    return process.host().id();
  }

  /** The id of the data directory, in hexadecimal digits. */
  String dataId() {
    return HexFormat.of().formatHex(dataId);
  }

  SimProcess process() {
    return process;
  }

  /** Whether the process is alive and its network is open. */
  boolean isUp() {
    return !closed && process.isAlive();
  }

  /** Whether a peer is connected. */
  public boolean isConnectedWithAny() {
    return peers.values().stream().anyMatch(peer -> peer.connected);
  }

  /** Whether all known peers are connected. */
  public boolean isConnectedWithAll() {
    return peers.values().stream().allMatch(peer -> peer.connected);
  }

  @Override
  public void send(int node, Lane lane, Envelope message) {
    Envelope whole = message.hasFragment() ? join(node, message) : message;
    requests.sent(node, whole);
    process.sentAccepts().sent(node, message);
    earlyVotes.sends(message);

    Peer peer = peers.get(node);
    if (peer == null || closed) {
      return;
    }
    SimConnection connection = peer.out.get(lane);
    if (connection == null && lane == Lane.BULK) {
      connection = dial(peer, lane);
    }
    if (connection != null) {
      connection.send(fabric.instead(this, node, message, whole));
    }
  }

  /** Returns the message that a fragment completes, or else the fragment. */
  private Envelope join(int node, Envelope fragment) {
    Reassembly reassembly =
        sentFragments.computeIfAbsent(node, none -> new Reassembly(Integer.MAX_VALUE));
    try {
      return Objects.requireNonNullElse(reassembly.add(boot, fragment.getFragment()), fragment);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("The fragments of a message cannot be joined", e);
    }
  }

  @Override
  public void know(Member member) {
    know(member, AddressSource.LOG);
  }

  @Override
  public void know(Member member, AddressSource source) {
    // A node of a static cluster keeps its address, so the founding membership adds none.
    if (closed || member.nodeId() == id() || source == AddressSource.FOUNDING) {
      return;
    }
    Peer known = peers.get(member.nodeId());
    if (known == null && source != AddressSource.SEEDS && forgotten.contains(member.nodeId())) {
      return;
    }
    Peer peer = known != null ? known : add(member);
    peer.hosts.add(member.host());
    peer.isMember |= source == AddressSource.LOG;
    peer.isSeed |= source == AddressSource.SEEDS;
    endRarePause(peer);
  }

  @Override
  public void setMembers(Collection<Member> members) {
    Set<Integer> ids = members.stream().map(Member::nodeId).collect(Collectors.toSet());
    for (Peer peer : List.copyOf(peers.values())) {
      peer.isMember = ids.contains(peer.member.nodeId());
      endRarePause(peer);
    }
    members.forEach(this::know);
  }

  private static boolean isDialledOften(Peer peer) {
    return peer.isMember || peer.isSeed || peer.in.containsKey(Lane.PROMPT);
  }

  /** Dials a peer that is needed again, or that has just connected. */
  private void endRarePause(Peer peer) {
    if (peer.isPausing && isDialledOften(peer)) {
      peer.isPausing = false;
      dial(peer, Lane.PROMPT);
    }
  }

  private Peer add(Member member) {
    Peer peer = new Peer(member);
    peers.put(member.nodeId(), peer);
    dial(peer, Lane.PROMPT);
    return peer;
  }

  /** Whether this node knows the present address of another one. */
  boolean canReach(SimNetwork other) {
    Peer peer = peers.get(other.id());
    return peer == null || peer.hosts.contains(other.self.host());
  }

  @Override
  public Optional<Member> presentAddress(int node) {
    Peer peer = peers.get(node);
    return peer == null || !peer.connected ? Optional.empty() : Optional.of(peer.member);
  }

  @Override
  public void forget(int node) {
    forgotten.add(node);
    Peer peer = peers.remove(node);
    if (peer != null) {
      endAll(peer);
      process.after(0, () -> update(peer)); // The news of its connections will not find the peer.
    }
  }

  @Override
  public long inflow(int node) {
    Peer peer = peers.get(node);
    SimConnection in = peer == null ? null : peer.in.get(Lane.PROMPT);
    return in == null ? 0 : in.inflow();
  }

  @Override
  public void redial(int node, Lane lane) {
    Peer peer = peers.get(node);
    SimConnection out = peer == null ? null : peer.out.get(lane);
    if (out != null && out.isOpen()) {
      fabric
          .figures()
          .count(out.isSilent() ? "silent connections replaced" : "working connections replaced");
      out.closeAt(this);
    }
  }

  @Override
  public void closeIncoming(int node) {
    Peer peer = peers.get(node);
    if (peer != null) {
      List.copyOf(peer.in.values()).forEach(in -> in.closeAt(this));
    }
  }

  @Override
  public CompletableFuture<List<Address>> resolve(Address name) {
    return CompletableFuture.completedFuture(fabric.addressesOf(name));
  }

  @Override
  public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
    return new SimVisit(fabric, this, Host.withPort(address.port()), own).begin();
  }

  /** Returns the handler of visits; null if the node has none. */
  public Visitors visitors() {
    return admission.visitors();
  }

  private void endAll(Peer peer) {
    List.copyOf(peer.out.values()).forEach(SimConnection::end);
    List.copyOf(peer.in.values()).forEach(SimConnection::end);
  }

  @Override
  public void close() {
    closed = true;
    fabric.leave(this);
    List.copyOf(peers.values()).forEach(this::endAll);
    peers.clear();
  }

  private SimConnection dial(Peer peer, Lane lane) {
    SimConnection connection = new SimConnection(fabric, this, peer.member, lane);
    peer.out.put(lane, connection);
    connection.dial();
    return connection;
  }

  /* Connections. */

  /**
   * Returns whether a caller knows another data directory for this node. As in the real handshake,
   * its connection is then refused, and this node is told if the caller takes it for a member.
   */
  boolean isMistakenBy(SimNetwork caller) {
    byte[] expected = caller.admission.dataIdOf(id());
    if (expected.length == 0 || Arrays.equals(expected, dataId)) {
      return false;
    }
    Peer asPeer = caller.peers.get(id());
    if (asPeer != null && asPeer.isMember) {
      run(() -> {
        if (admission.dataIdOf(caller.id()).length == 0) {
          fabric.exclusions().refused(process, RefusalKind.OTHER_DIRECTORY);
        }
        admission.otherDirectoryExpected(caller.id());
      });
    }
    return true;
  }

  /** Asks this node whether it admits another one. The answer comes in an event of this node. */
  void admits(SimNetwork other, BiConsumer<SimNetwork, Hello> onRefusal, Consumer<Boolean> answer) {
    Hello hello = other.hello(id());
    long reported = fabric.starts().reportedTo(this, other.id());
    var _ =
        admission
            .admit(hello)
            .whenComplete((verdict, fault) ->
                process.after(
                    0,
                    () -> {
                      if (fault == null && !verdict.isAdmitted()) {
                        fabric.figures().count("refused: " + verdict.kind());
                        onRefusal.accept(this, refusal(verdict));
                      }
                      boolean isAdmitted = fault == null && verdict.isAdmitted();
                      if (isAdmitted) {
                        fabric.starts().admitted(this, other.id(), hello.getStart(), reported);
                      }
                      answer.accept(isAdmitted);
                    }));
  }

  /** The greeting of this node to another one. */
  private Hello hello(int toNode) {
    Hello.Builder hello =
        Hello.newBuilder()
            .setNodeId(id())
            .setDataId(ByteString.copyFrom(dataId))
            .setBoot(boot)
            .setHost(self.host())
            .setPort(self.port());
    StartRecord.Builder start = admission.introduce(toNode).toBuilder();
    if (!process.host().swarm().tellsStarts) {
      // The formats remain, because a node refuses a peer that names none.
      start.clearId().clearEarlier().clearMore().clearRecoveredBatch();
    }
    return hello.setStart(start).build();
  }

  private static Hello refusal(Admission.Verdict verdict) {
    return Hello.newBuilder()
        .setRefusal(verdict.reason())
        .setRefusalKind(verdict.kind())
        .setWantedStart(verdict.wantedStart())
        .setReportedBatch(verdict.reportedBatch())
        .setWantedFormat(verdict.wantedFormat())
        .build();
  }

  /**
   * Called when another node has refused a connection of this node. The refusal travels like a
   * message and may be lost.
   */
  void refusedBy(SimNetwork by, Hello refusal) {
    fabric.hop(by.host(), host(), () -> run(() -> hearRefusal(by, refusal)), () -> {});
  }

  private void hearRefusal(SimNetwork by, Hello refusal) {
    fabric.exclusions().refused(process, refusal.getRefusalKind());
    admission.refusedBy(by.id(), refusal);
  }

  /** Called when another node has opened a connection to this one. */
  void arrived(SimConnection connection) {
    Peer known = peers.get(connection.from().id());
    Peer peer = known != null ? known : add(connection.from().self);
    peer.member = connection.from().self;
    peer.hosts.add(peer.member.host());
    noteBoot(peer, connection.from().boot);
    SimConnection older = peer.in.put(connection.lane(), connection);
    if (older != null) {
      older.end();
    }
    update(peer);
    endRarePause(peer);
  }

  /** Called when a connection that this node opens is complete. */
  void opened(SimConnection connection) {
    Peer peer = peers.get(connection.toNode());
    if (peer == null || peer.out.get(connection.lane()) != connection) {
      connection.end();
      return;
    }
    peer.failures = 0;
    noteBoot(peer, connection.to().boot);
    update(peer);
  }

  /**
   * Called when a connection that this node has opened, or tried to open, has ended. Connects again
   * after a pause.
   */
  void lost(SimConnection connection) {
    Peer peer = peers.get(connection.toNode());
    if (peer == null || !peer.out.remove(connection.lane(), connection)) {
      return;
    }
    update(peer);
    if (connection.lane() == Lane.PROMPT) {
      peer.failures = Math.min(peer.failures + 1, MAX_BACKOFF_DOUBLINGS);
      long pause = fabric.conditions().pause(reconnectNanos << peer.failures) + 1;
      peer.isPausing = !isDialledOften(peer);
      process.after(
          peer.isPausing ? RARE_PAUSE_NANOS : pause,
          () -> {
            if (peers.get(connection.toNode()) == peer && !peer.out.containsKey(Lane.PROMPT)) {
              peer.isPausing = false;
              dial(peer, Lane.PROMPT);
            }
          });
    }
  }

  /** Called when a connection that another node has opened has ended. */
  void left(SimConnection connection) {
    Peer peer = peers.get(connection.from().id());
    if (peer != null && peer.in.remove(connection.lane(), connection)) {
      update(peer);
    }
  }

  /** Notes the boot count of a peer, and ends connections with its earlier processes. */
  private void noteBoot(Peer peer, int newBoot) {
    if (newBoot <= peer.boot) {
      return;
    }
    peer.boot = newBoot;
    for (SimConnection connection : List.copyOf(peer.in.values())) {
      if (connection.from().boot < newBoot) {
        connection.end();
        left(connection);
      }
    }
    for (SimConnection connection : List.copyOf(peer.out.values())) {
      if (connection.isOpen() && connection.to().boot < newBoot) {
        connection.end();
      }
    }
  }

  private void update(Peer peer) {
    SimConnection out = peer.out.get(Lane.PROMPT);
    boolean hasOutgoing = out != null && out.isOpen();
    if (hasOutgoing != peer.hasOutgoing && !closed) {
      peer.hasOutgoing = hasOutgoing;
      receiver.outgoingChanged(peer.member.nodeId(), hasOutgoing);
    }
    boolean isConnected = hasOutgoing && peer.in.containsKey(Lane.PROMPT);
    if (isConnected == peer.connected || closed) {
      return;
    }
    peer.connected = isConnected;
    if (isConnected) {
      earlyVotes.connected(peer.member.nodeId());
      receiver.connected(peer.member, out.to().boot);
    } else {
      receiver.disconnected(peer.member.nodeId());
    }
  }

  /** Called when a message arrives. */
  void receive(SimNetwork from, Envelope message) {
    if (message.hasPiece()) {
      fabric.transfers().piece(host(), message.getGroup(), from.host());
    }
    Envelope forged = fabric.forger().answer(this, message);
    if (forged != null) {
      run(() -> send(from.id(), Lane.BULK, forged));
      return;
    }
    if (message.hasClusterNews()) {
      fabric.figures().count("newest memberships told");
    }
    run(() -> {
      requests.received(from.id(), message);
      fabric.starts().reported(this, from.id(), message.getHeartbeat().getSyncedBatch());
      process.receive(message, () -> receiver.received(from.id(), from.boot, message));
    });
  }

  /**
   * Runs a task of this process, or delays it while the process is paused. The task is dropped if
   * the network is closed.
   */
  public void run(Runnable task) {
    process.soon(() -> {
      if (!closed) {
        process.run("network", task);
      }
    });
  }
}
