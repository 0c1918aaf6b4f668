package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.proto.BulkMark;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Fragment;
import io.github.skywalker.proto.LinkEcho;
import io.github.skywalker.proto.LinkProbe;
import io.github.skywalker.util.Clock;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The flow control for one peer: its probes, its bulk queue and its fragments. It is active while
 * the peer is connected.
 *
 * <p>Thread: any. All methods are synchronized, and call only the network below.
 */
final class PeerFlow {
  private static final int SMALL_BYTES = 1 << 10;

  private final int node;
  private final FlowControl control;
  private final Clock clock;

  private final long leaseNanos;
  private final BulkWindow window;
  private final BulkQueue queue;
  private final Reassembly reassembly;

  /** The questions of {@link #ask} that may still be queued, with the time of sending. */
  private final Map<Envelope, Long> questions = new HashMap<>();

  /** The boot count of the connected process; 0 if none is connected. */
  private int connectedBoot;

  /** For each lane, the time of the newest probe with an echo, or else of the connection. */
  private final Map<Lane, Long> echoed = new EnumMap<>(Lane.class);

  private long probedAt;
  private long bulkArrivedAt;

  /**
   * When the last large bulk message or fragment was sent, and when the last one has arrived; empty
   * if none has.
   */
  private OptionalLong muchSentAt = OptionalLong.empty();

  private OptionalLong muchArrivedAt = OptionalLong.empty();

  private boolean hasTimer;

  /** Whether the bulk lane has carried data or returned a receipt since the peer was connected. */
  private boolean usesBulk;

  PeerFlow(int node, FlowControl control) {
    NodeOptions options = control.options;
    this.node = node;
    this.control = control;
    this.clock = control.clock;
    this.leaseNanos = options.lease().toNanos();
    this.window = new BulkWindow(leaseNanos, options.maxOutgoingBytes() / 2);
    this.queue = new BulkQueue(control.boot, window, options, this::transmit);
    this.reassembly = new Reassembly(options.maxFrameBytes());
  }

  synchronized void connected(int boot) {
    long now = clock.nanos();
    connectedBoot = boot;
    echoed.put(Lane.PROMPT, now);
    echoed.put(Lane.BULK, now);
    probedAt = now;
    bulkArrivedAt = now;
  }

  synchronized void disconnected() {
    connectedBoot = 0;
    usesBulk = false;
    queue.clear();
    reassembly.clear();
    questions.clear();
  }

  synchronized boolean isConnected() {
    return connectedBoot != 0;
  }

  /** Called when the answer to a message of this process has arrived. */
  synchronized void answered(long sentNanos) {
    long now = clock.nanos();
    if (now - sentNanos >= 0) {
      window.measured(now - sentNanos, now);
    }
  }

  synchronized long roundTripNanos() {
    return connectedBoot == 0 ? 0 : window.shortestNanos();
  }

  private void send(Lane lane, Envelope message) {
    control.below().send(node, lane, message);
  }

  /* Probes. */

  synchronized void probe(long waitNanos) {
    long now = clock.nanos();
    if (isConnected() && now - probedAt >= waitNanos) {
      probedAt = now;
      LinkProbe.Builder probe = LinkProbe.newBuilder().setSentNanos(now).setWaitNanos(waitNanos);
      send(Lane.PROMPT, Envelope.newBuilder().setLinkProbe(probe).build());
    }
  }

  /**
   * Sends a question that the node repeats by a timer of its own, unless a copy is still queued.
   */
  synchronized void ask(Envelope question) {
    if (!isConnected() || questions.putIfAbsent(question, clock.nanos()) == null) {
      send(Lane.PROMPT, question);
    }
    probe(0);
  }

  /** Answers a probe on the prompt lane. */
  void echoPrompt(LinkProbe probe) {
    send(Lane.PROMPT, echo(probe, Lane.PROMPT));
  }

  /** Answers a probe for the bulk lane. An idle lane is not used, so it needs no connection. */
  synchronized void echoBulk(LinkProbe probe) {
    Envelope echo = echo(probe, Lane.BULK);
    if (queue.isIdle()) {
      send(Lane.PROMPT, echo);
    } else {
      sendBulk(echo);
    }
  }

  private static Envelope echo(LinkProbe probe, Lane lane) {
    return Envelope.newBuilder()
        .setLinkEcho(LinkEcho.newBuilder().setSentNanos(probe.getSentNanos()).setLane(lane.sent()))
        .build();
  }

  synchronized void echoed(LinkEcho echo) {
    Lane lane = Lane.of(echo.getLane());
    if (isQueued(lane, echo.getSentNanos()) && probedAt - echo.getSentNanos() >= 0) {
      echoed.put(lane, echo.getSentNanos());
      questions.values().removeIf(sentNanos -> !isQueued(Lane.PROMPT, sentNanos));
    }
  }

  synchronized boolean isQueued(Lane answers, long sentNanos) {
    return isConnected() && sentNanos - echoed.getOrDefault(answers, sentNanos) > 0;
  }

  synchronized boolean isAnswerComing(long sentNanos) {
    long now = clock.nanos();
    long silence = Math.min(now - sentNanos, now - bulkArrivedAt);
    // The first answer waits for the connection of the lane and its handshake.
    return isQueued(Lane.BULK, sentNanos) && silence < leaseNanos / 2 + 4 * window.shortestNanos();
  }

  /* The bulk lane. */

  synchronized void sendBulk(Envelope message) {
    if (!isConnected()) {
      send(Lane.BULK, message);
    } else if (queue.offer(message, clock.nanos())) {
      setTimer();
    } else {
      control.options.observer().dropped(node, Outbox.FULL);
    }
  }

  private void transmit(Envelope message) {
    if (isLarge(message)) {
      muchSentAt = OptionalLong.of(clock.nanos());
    }
    // The first mark opens the connection. Small first answers need not wait two round trips for
    // it.
    usesBulk |= message.hasFragment() || message.getSerializedSize() > SMALL_BYTES;
    send(usesBulk || message.hasBulkMark() ? Lane.BULK : Lane.PROMPT, message);
  }

  /** Whether a message is a large part of the data for a node that lags. */
  static boolean isLarge(Envelope message) {
    return message.hasFragment()
        || ((message.hasPiece() || message.hasLearned())
            && message.getSerializedSize() > BulkWindow.MIN_BYTES / 2);
  }

  synchronized void largeArrived() {
    muchArrivedAt = OptionalLong.of(clock.nanos());
  }

  synchronized boolean hasSentMuch(long sinceNanos) {
    return muchSentAt.orElse(sinceNanos) - sinceNanos > 0;
  }

  synchronized boolean hasReceivedMuch(long sinceNanos) {
    return muchArrivedAt.orElse(sinceNanos) - sinceNanos > 0;
  }

  private void setTimer() {
    if (!hasTimer && !queue.isIdle()) {
      hasTimer = true;
      control.loop.at(clock.nanos() + leaseNanos / 10, this::timerFired);
    }
  }

  private synchronized void timerFired() {
    hasTimer = false;
    queue.markIfSilent(leaseNanos / 10, clock.nanos());
    setTimer();
  }

  synchronized void marked(BulkMark mark) {
    bulkArrivedAt = clock.nanos();
    control.below().sendFirst(node, Envelope.newBuilder().setBulkReceipt(mark).build());
  }

  synchronized void confirmed(BulkMark receipt) {
    usesBulk = true;
    queue.confirmed(receipt, clock.nanos());
  }

  /** Begins again with small fragments, in case that the link has become much slower. */
  synchronized void restartWindow() {
    window.restart();
  }

  synchronized Flow.@Nullable Bulk bulk() {
    return isConnected() ? queue.state() : null;
  }

  /** See {@link Reassembly#add}. */
  synchronized @Nullable Envelope join(int boot, Fragment fragment)
      throws InvalidProtocolBufferException {
    return reassembly.add(boot, fragment);
  }
}
