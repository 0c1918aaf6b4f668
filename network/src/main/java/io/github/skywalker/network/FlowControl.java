package io.github.skywalker.network;

import static java.util.Objects.requireNonNull;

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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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

  final RunLoop loop;
  final Labels labels;
  final Clock clock;
  final NodeOptions options;
  final int boot;

  /** Null while the address is being opened. The network may call its receiver before that ends. */
  private volatile @Nullable Network below;

  private final Map<Integer, PeerFlow> peers = new ConcurrentSkipListMap<>();
  private final AtomicInteger waitingEchoes = new AtomicInteger();

  /** Thread: network loop. */
  private final Map<Integer, SilenceWatch> watches = new TreeMap<>();

  /** Counted apart, so that a read of the disk that hangs stops no echo on the prompt lane. */
  private final AtomicInteger waitingBulkEchoes = new AtomicInteger();

  private volatile Executor bulkAnswerer = Runnable::run;

  /** Returns an address whose network has flow control. */
  public static BoundAddress over(
      BoundAddress address, RunLoop loop, Clock clock, NodeOptions options) {
    return new BoundAddress() {
      @Override
      public Network open(byte[] dataId, int boot, Admission admission, Receiver receiver)
          throws IOException {
        FlowControl control = new FlowControl(loop, clock, options, boot, admission.labels());
        control.below = address.open(dataId, boot, admission, control.new Arrivals(receiver));
        return control;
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

  private FlowControl(RunLoop loop, Clock clock, NodeOptions options, int boot, Labels labels) {
    this.labels = labels;
    this.loop = loop;
    this.clock = clock;
    this.options = options;
    this.boot = boot;
  }

  boolean isOpen() {
    return below != null;
  }

  Network below() {
    return requireNonNull(below);
  }

  private PeerFlow peer(int node) {
    PeerFlow known = peers.get(node);
    return known != null ? known : peers.computeIfAbsent(node, id -> new PeerFlow(id, this));
  }

  private SilenceWatch watch(int node) {
    return watches.computeIfAbsent(node, id -> new SilenceWatch(id, peer(id), this));
  }

  /* Network. */

  @Override
  public void send(int node, Lane lane, Envelope message) {
    if (lane == Lane.BULK) {
      peer(node).sendBulk(message);
    } else if (message.hasClusterWanted() || message.hasUpgrade()) {
      peer(node).ask(message);
    } else {
      below().send(node, lane, message);
    }
  }

  @Override
  public void sendFirst(int node, Envelope message) {
    below().sendFirst(node, message);
  }

  @Override
  public void sendEncoded(int node, EncodedEnvelope message, boolean isFirst) {
    below().sendEncoded(node, message, isFirst);
  }

  @Override
  public void know(Member peer) {
    below().know(peer);
  }

  @Override
  public void know(Member peer, AddressSource source) {
    below().know(peer, source);
  }

  @Override
  public void setMembers(Collection<Member> members) {
    below().setMembers(members);
  }

  @Override
  public Optional<Member> presentAddress(int node) {
    return below().presentAddress(node);
  }

  @Override
  public void forget(int node) {
    below().forget(node);
  }

  @Override
  public void disconnect(int node) {
    below().disconnect(node);
  }

  @Override
  public Optional<String> failure(int node) {
    return below().failure(node);
  }

  @Override
  public CompletableFuture<List<Address>> resolve(Address name) {
    return below().resolve(name);
  }

  @Override
  public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
    return below().visit(address, own);
  }

  @Override
  public Traffic traffic() {
    Traffic all = below().traffic();
    long longest = all.longestQueueBytes();
    for (PeerFlow peer : peers.values()) {
      Bulk bulk = peer.bulk();
      longest = Math.max(longest, bulk == null ? 0 : bulk.waitingBytes());
    }
    return new Traffic(all.nodes(), all.incoming(), longest, all.dropped(), all.refused());
  }

  @Override
  public Flow flow() {
    return this;
  }

  @Override
  public void close() {
    below().close();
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
    long wait = Math.clamp(probe.getWaitNanos(), 0, options.lease().toNanos());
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

  /** Receives from the network below. */
  private final class Arrivals implements Receiver {
    private final Receiver receiver;

    Arrivals(Receiver receiver) {
      this.receiver = receiver;
    }

    @Override
    public void outgoingChanged(int node, boolean isOpen) {
      watch(node).outgoingChanged(isOpen);
    }

    @Override
    public void received(int node, int boot, Envelope message) {
      if (isOpen()) {
        FlowControl.this.received(node, boot, message, receiver);
      } else {
        receiver.received(node, boot, message);
      }
    }

    @Override
    public boolean receivedEncoded(int node, byte[] bytes, int offset, int length) {
      return receiver.receivedEncoded(node, bytes, offset, length);
    }

    @Override
    public void connected(Member peer, int boot) {
      peer(peer.nodeId()).connected(boot);
      receiver.connected(peer, boot);
    }

    @Override
    public void disconnected(int node) {
      peer(node).disconnected();
      receiver.disconnected(node);
    }
  }
}
