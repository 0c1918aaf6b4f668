package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.proto.BulkMark;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Fragment;
import io.github.skywalker.proto.LinkProbe;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Adds flow control to a network, for real and simulated nodes alike. Probes show whether earlier
 * messages are still queued, so that the protocol does not repeat them. Receipts limit the bulk
 * data on its way, so that heartbeats do not wait behind it. A {@link SilenceWatch} replaces
 * connections that carry nothing.
 *
 * <p>Thread: any.
 */
public final class FlowControl implements Network, Flow {
  /** The most echoes that wait for the answers to earlier requests. Further probes get none. */
  private static final int MAX_WAITING_ECHOES = 1024;

  private final RunLoop loop;
  private final Labels labels;
  private final Clock clock;
  private final NodeOptions options;
  private final int boot;
  private final Network network;
  private final Map<Integer, PeerFlow> peers = new ConcurrentSkipListMap<>();
  private final AtomicInteger waitingEchoes = new AtomicInteger();

  /** Thread: network loop. */
  private final Map<Integer, SilenceWatch> watches = new TreeMap<>();

  /** Counted apart, so that a read of the disk that hangs stops no echo on the prompt lane. */
  private final AtomicInteger waitingBulkEchoes = new AtomicInteger();

  private volatile Executor bulkAnswerer = Runnable::run;

  /**
   * Returns an address whose network has flow control.
   *
   * @param loop the network loop
   */
  public static BoundAddress over(
      BoundAddress address, RunLoop loop, Clock clock, NodeOptions options) {
    return new BoundAddress() {
      @Override
      public Network open(byte[] dataId, int boot, Admission admission, Receiver receiver)
          throws IOException {
        Arrivals arrivals = new Arrivals(receiver);
        Network below = address.open(dataId, boot, admission, arrivals);
        return arrivals.attach(
            new FlowControl(below, loop, clock, options, boot, admission.labels()));
      }

      @Override
      public Optional<TlsFiles> tlsFiles() {
        return address.tlsFiles();
      }

      @Override
      public Optional<String> plainWarning() {
        return address.plainWarning();
      }

      @Override
      public void close() {
        address.close();
      }
    };
  }

  private FlowControl(
      Network network, RunLoop loop, Clock clock, NodeOptions options, int boot, Labels labels) {
    this.network = network;
    this.labels = labels;
    this.loop = loop;
    this.clock = clock;
    this.options = options;
    this.boot = boot;
  }

  private PeerFlow peer(int node) {
    PeerFlow known = peers.get(node);
    return known != null
        ? known
        : peers.computeIfAbsent(node, id -> new PeerFlow(id, boot, network, loop, clock, options));
  }

  private SilenceWatch watch(int node) {
    return watches.computeIfAbsent(
        node, id -> new SilenceWatch(id, network, peer(id), loop, clock, labels));
  }

  /* Network. */

  @Override
  public void send(int node, Lane lane, Envelope message) {
    if (lane == Lane.BULK) {
      peer(node).sendBulk(message);
    } else if (message.hasClusterWanted() || message.hasUpgrade()) {
      peer(node).ask(message);
    } else {
      network.send(node, lane, message);
    }
  }

  @Override
  public void sendFirst(int node, Envelope message) {
    network.sendFirst(node, message);
  }

  @Override
  public void sendEncoded(int node, EncodedEnvelope message, boolean isFirst) {
    network.sendEncoded(node, message, isFirst);
  }

  @Override
  public void know(Member peer) {
    network.know(peer);
  }

  @Override
  public void know(Member peer, AddressSource source) {
    network.know(peer, source);
  }

  @Override
  public void setMembers(Collection<Member> members) {
    network.setMembers(members);
  }

  @Override
  public Optional<Member> presentAddress(int node) {
    return network.presentAddress(node);
  }

  @Override
  public void forget(int node) {
    network.forget(node);
  }

  @Override
  public void disconnect(int node) {
    network.disconnect(node);
  }

  @Override
  public Optional<String> failure(int node) {
    return network.failure(node);
  }

  @Override
  public CompletableFuture<List<Address>> resolve(Address name) {
    return network.resolve(name);
  }

  @Override
  public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
    return network.visit(address, own);
  }

  @Override
  public Traffic traffic() {
    Traffic below = network.traffic();
    long longest = below.longestQueueBytes();
    for (PeerFlow peer : peers.values()) {
      Bulk bulk = peer.bulk();
      longest = Math.max(longest, bulk == null ? 0 : bulk.waitingBytes());
    }
    return new Traffic(below.nodes(), below.incoming(), longest, below.dropped(), below.refused());
  }

  @Override
  public Flow flow() {
    return this;
  }

  @Override
  public void close() {
    network.close();
    peers.values().forEach(PeerFlow::disconnected);
  }

  /* Flow. */

  @Override
  public void probe(int node, long waitNanos) {
    peer(node).probe(waitNanos);
  }

  @Override
  public boolean isQueued(int node, Lane answers, long sentNanos) {
    return peer(node).isQueued(answers, sentNanos);
  }

  @Override
  public boolean isAnswerComing(int node, long sentNanos) {
    return peer(node).isAnswerComing(sentNanos);
  }

  @Override
  public boolean hasSentMuch(long sinceNanos) {
    return peers.values().stream().anyMatch(peer -> peer.hasSentMuch(sinceNanos));
  }

  @Override
  public boolean hasReceivedMuch(long sinceNanos) {
    return peers.values().stream().anyMatch(peer -> peer.hasReceivedMuch(sinceNanos));
  }

  @Override
  public long roundTripNanos(int node) {
    return peer(node).roundTripNanos();
  }

  @Override
  public @Nullable Bulk bulk(int node) {
    return peer(node).bulk();
  }

  @Override
  public void setBulkAnswerer(Executor answerer) {
    bulkAnswerer = answerer;
  }

  /* Arrivals. */

  /** Handles a message of the flow control, and passes any other one on. */
  private void received(int node, int fromBoot, Envelope message, Receiver receiver) {
    if (PeerFlow.isLarge(message)) {
      peer(node).largeArrived();
    }
    switch (message.getMessageCase()) {
      case LINK_PROBE -> echo(peer(node), message.getLinkProbe());
      case LINK_ECHO -> peer(node).echoed(message.getLinkEcho());
      case BULK_MARK -> marked(node, message.getBulkMark());
      case BULK_RECEIPT -> confirmed(node, message.getBulkReceipt());
      case FRAGMENT -> join(node, fromBoot, message.getFragment(), receiver);
      default -> {
        if (message.hasGrant() && message.getGrant().getToBoot() == boot) {
          peer(node).answered(message.getGrant().getSentNanos());
          watch(node).answered();
        }
        receiver.received(node, fromBoot, message);
      }
    }
  }

  private void marked(int node, BulkMark mark) {
    if (SilenceWatch.isPing(mark)) {
      watch(node).pinged(mark);
    } else {
      peer(node).marked(mark);
    }
  }

  private void confirmed(int node, BulkMark receipt) {
    if (SilenceWatch.isPing(receipt)) {
      watch(node).answered();
    } else {
      peer(node).confirmed(receipt);
    }
  }

  private void echo(PeerFlow peer, LinkProbe probe) {
    if (waitingEchoes.incrementAndGet() > MAX_WAITING_ECHOES) {
      waitingEchoes.decrementAndGet();
      return;
    }
    long wait = Math.max(0, Math.min(probe.getWaitNanos(), options.lease().toNanos()));
    loop.at(
        clock.nanos() + wait,
        () -> {
          waitingEchoes.decrementAndGet();
          peer.echoPrompt(probe);
          if (waitingBulkEchoes.incrementAndGet() > MAX_WAITING_ECHOES) {
            waitingBulkEchoes.decrementAndGet();
            return;
          }
          bulkAnswerer.execute(() -> {
            waitingBulkEchoes.decrementAndGet();
            peer.echoBulk(probe);
          });
        });
  }

  private void join(int node, int fromBoot, Fragment fragment, Receiver receiver) {
    try {
      Envelope whole = peer(node).join(fromBoot, fragment);
      if (whole != null) {
        receiver.received(node, fromBoot, whole);
      }
    } catch (InvalidProtocolBufferException invalid) {
      options
          .observer()
          .refused(
              "node " + node, "a message in fragments cannot be read: " + invalid.getMessage());
    }
  }

  /**
   * Receives from the network below, which may call it before the flow control exists. Nothing
   * tells a peer of the flow control until then, so only the connections have to be remembered.
   */
  private static final class Arrivals implements Receiver {
    private final Receiver receiver;

    /** The boot counts of the peers that were connected before {@link #attach}. Guarded by this. */
    private final Map<Integer, Integer> early = new HashMap<>();

    /** The peers to which a connection was open before {@link #attach}. Guarded by this. */
    private final Set<Integer> earlyOutgoing = new TreeSet<>();

    private volatile @Nullable FlowControl control;

    Arrivals(Receiver receiver) {
      this.receiver = receiver;
    }

    synchronized FlowControl attach(FlowControl created) {
      early.forEach((node, boot) -> created.peer(node).connected(boot));
      control = created;
      if (!earlyOutgoing.isEmpty()) {
        created.loop.execute(() -> watchEarlyOutgoing(created));
      }
      return created;
    }

    private synchronized void watchEarlyOutgoing(FlowControl created) {
      earlyOutgoing.forEach(node -> created.watch(node).outgoingChanged(true));
    }

    @Override
    public synchronized void outgoingChanged(int node, boolean isOpen) {
      FlowControl present = control;
      earlyOutgoing.remove(node);
      if (present != null) {
        present.watch(node).outgoingChanged(isOpen);
      } else if (isOpen) {
        earlyOutgoing.add(node);
      }
    }

    @Override
    public void received(int node, int boot, Envelope message) {
      FlowControl present = control;
      if (present == null) {
        receiver.received(node, boot, message);
      } else {
        present.received(node, boot, message, receiver);
      }
    }

    @Override
    public boolean receivedEncoded(int node, byte[] bytes, int offset, int length) {
      return receiver.receivedEncoded(node, bytes, offset, length);
    }

    @Override
    public void connected(Member peer, int boot) {
      synchronized (this) {
        FlowControl present = control;
        if (present == null) {
          early.put(peer.nodeId(), boot);
        } else {
          present.peer(peer.nodeId()).connected(boot);
        }
      }
      receiver.connected(peer, boot);
    }

    @Override
    public void disconnected(int node) {
      synchronized (this) {
        FlowControl present = control;
        if (present == null) {
          early.remove(node);
        } else {
          present.peer(node).disconnected();
        }
      }
      receiver.disconnected(node);
    }
  }
}
