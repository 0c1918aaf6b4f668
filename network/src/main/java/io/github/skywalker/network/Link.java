package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.util.NotInlined;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing traffic to one peer on one lane: the waiting messages, and the connection that sends
 * them or the attempts to establish it. Thread: network loop, unless a method says otherwise.
 *
 * <p>The link first tries the address that has worked last. While this fails or hangs, it also
 * tries the other addresses of the peer, in turn, at the same time. So a wrong address never delays
 * the connection to a peer that was restarted.
 */
final class Link {

  private enum State {
    /** No attempt to connect was made yet. On the bulk lane, the first message starts one. */
    RESTING,
    /** A connection is being established. */
    CONNECTING,
    /** Messages are being sent. */
    OPEN,
    /** The link pauses before the next attempt to connect. */
    WAITING,
    /** The link is closed for good. */
    CLOSED
  }

  /** The time after which an attempt counts as hanging, so that another address is tried, too. */
  private static final long HANG_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The shortest pause between attempts to reach a peer that is no longer needed. */
  private static final long RARE_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  final Peer peer;
  final PeerAddresses addresses;
  final Lane lane;

  /** Thread: any. */
  final Outbox outbox;

  private final NetworkContext node;
  private final EventLoop loop;
  private final Backoff backoff;
  private State state = State.RESTING;

  /** The connection that sends messages, or the main attempt to establish one. */
  private @Nullable OutgoingConnection connection;

  /** An attempt to connect to another address of the peer at the same time. */
  private @Nullable OutgoingConnection second;

  /** The channel of the open connection; null in the other states. */
  private volatile @Nullable Channel sending;

  private @Nullable Identity other;
  private @Nullable Future<?> retry;
  private long openedNanos;

  Link(Peer peer, PeerAddresses addresses, Lane lane, NetworkContext node) {
    NodeOptions options = node.options();
    this.peer = peer;
    this.addresses = addresses;
    this.lane = lane;
    this.node = node;
    this.loop = node.transport().loop;
    this.backoff = new Backoff(options.reconnectPeriod().toNanos());
    this.outbox = new Outbox(options.maxOutgoingBytes(), options.maxFrameBytes(), this::wake);
    // The bulk lane connects when the first message is offered. The message waits in the outbox.
    outbox.accepting(lane == Lane.BULK);
  }

  /** The node at the other end of the connection, or null if there is none. */
  @Nullable Identity other() {
    return state == State.OPEN ? other : null;
  }

  /** Connects now, unless a connection is open or being established. */
  void connectNow() {
    if (state == State.RESTING || state == State.WAITING) {
      connect();
    }
  }

  /**
   * Called when the peer is known to be running, or has another address. Ends the pause before the
   * next attempt to connect. If an attempt is running, the link also tries another address at the
   * same time.
   */
  void retryNow() {
    if (state == State.WAITING) {
      backoff.reset();
      connect();
    }
    if (state == State.CONNECTING && connection != null) {
      beginSecond(addresses.next(connection.address));
    }
    testAddress();
  }

  /** Replaces the connection if it leads to an earlier boot of the peer. */
  void forgetBootsBefore(int boot) {
    if (state == State.OPEN && other != null && other.boot() < boot) {
      drop("the peer was restarted");
      connect();
    }
  }

  /** Ends the open connection, as if the peer had closed it. */
  void redial() {
    if (state == State.OPEN && connection != null) {
      ended(connection, "it was silent");
    }
  }

  /** Sends as many waiting messages as the socket accepts, and closes the link. */
  void close() {
    Channel open = sending;
    if (open != null) {
      write(open);
    }
    drop("closed");
    state = State.CLOSED;
    OutgoingConnection attempt = second;
    second = null;
    if (attempt != null) {
      attempt.close();
    }
  }

  /** Called when a handshake has succeeded. */
  void opened(OutgoingConnection by, Identity answering) {
    OutgoingConnection slower = by == second ? connection : second;
    if (state == State.CLOSED || (by != connection && by != second)) {
      by.close();
      return;
    }
    cancelRetry();
    connection = by;
    second = null;
    if (slower != null) {
      slower.close(); // The peer keeps only one connection on each lane.
    }
    state = State.OPEN;
    sending = by.channel();
    other = answering;
    openedNanos = System.nanoTime();
    outbox.accepting(true);
    peer.linkOpened(this, by.address, answering);
    flush();
    testAddress();
  }

  /**
   * Called when a connection has ended or could not be established.
   *
   * @param reason the reason why it could not be established
   */
  void ended(OutgoingConnection by, String reason) {
    if (by == second) {
      second = null;
      peer.attemptFailed(this, by, reason);
      beginSecondIfHanging();
      testAddress();
      return;
    }
    if (by != connection) {
      return;
    }
    boolean isAbsent = state == State.CONNECTING && by.foundNobody();
    if (state == State.CONNECTING) {
      peer.attemptFailed(this, by, reason);
    } else if (System.nanoTime() - openedNanos > backoff.maxPauseNanos()) {
      backoff.reset();
    }
    drop(Outbox.NOT_CONNECTED);
    long pause = backoff.nextNanos();
    if (lane == Lane.PROMPT && isAbsent && addresses.isLogged(by.address)) {
      pause = Math.min(pause, backoff.memberPauseNanos());
    }
    if (peer.isDialledOften()) {
      retry = loop.schedule(this::connectNow, pause, TimeUnit.NANOSECONDS);
    } else if (lane == Lane.PROMPT) { // The bulk lane connects again after the prompt one.
      retry = loop.schedule(this::connectNow, RARE_PAUSE_NANOS + pause, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Sends as many waiting messages as the connection accepts. Connects if no attempt was made yet.
   * Drops the messages during the pause before the next attempt, and if the link is closed.
   */
  private void flush() {
    switch (state) {
      case OPEN -> wake();
      case RESTING -> connect();
      case CONNECTING -> {}
      case WAITING, CLOSED -> {
        do {
          dropWaiting(Outbox.NOT_CONNECTED);
        } while (!outbox.sleep());
      }
    }
  }

  /** Makes the loop of the open connection send the waiting messages. Thread: any. */
  private void wake() {
    Channel open = sending;
    if (open == null) {
      Dialer.executeUnlessClosed(loop, this::flush);
    } else {
      Dialer.executeUnlessClosed(open.eventLoop(), () -> write(open));
    }
  }

  /** Sends as many waiting messages as a connection accepts, if it is the open one. Thread: any. */
  @NotInlined
  @SuppressWarnings("ReferenceEquality")
  void write(Channel channel) {
    do {
      if (channel != sending) {
        wake(); // The messages need another connection.
        return;
      }
      boolean wrote = false;
      while (channel.isWritable()) {
        ByteBuf frame = outbox.nextFrame(channel.alloc());
        if (frame == null) {
          break;
        }
        var _ = channel.write(frame, channel.voidPromise());
        wrote = true;
      }
      if (wrote) {
        channel.flush();
      }
      if (!channel.isWritable()) {
        // The channel calls this method when it accepts more, so new messages need not wake this
        // loop.
        return;
      }
    } while (!outbox.sleep());
  }

  private void connect() {
    cancelRetry();
    state = State.CONNECTING;
    Member first = addresses.first();
    if (!peer.isDialledOften()) {
      begin(Objects.requireNonNullElse(addresses.next(null), first));
      return;
    }
    boolean hasFailed = addresses.hasFailed(first);
    begin(first);
    if (hasFailed) {
      beginSecond(addresses.next(first));
    } else {
      beginSecondIfHanging();
    }
  }

  /** Tries the next address if the main attempt hangs. */
  private void beginSecondIfHanging() {
    OutgoingConnection main = connection;
    if (state == State.CONNECTING && main != null && addresses.next(main.address) != null) {
      cancelRetry();
      retry =
          loop.schedule(
              () -> beginSecond(addresses.next(main.address)), HANG_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private void begin(Member address) {
    OutgoingConnection attempt = new OutgoingConnection(node, this, address);
    connection = attempt;
    addresses.tried(address);
    attempt.connect();
  }

  private void beginSecond(@Nullable Member address) {
    if (second == null && address != null) {
      OutgoingConnection attempt = new OutgoingConnection(node, this, address);
      second = attempt;
      addresses.tried(address);
      attempt.connect();
    }
  }

  /**
   * While the peer is connected, tests each of its other expected addresses once; see {@link
   * PeerAddresses#untested}. If the test succeeds, the new connection replaces the present one.
   * Without this test, a wrong address in the log would be noticed only when it is needed.
   */
  private void testAddress() {
    if (state == State.OPEN && lane == Lane.PROMPT && second == null) {
      beginSecond(addresses.untested());
    }
  }

  /** Closes the connection, cancels the next attempt, and drops the waiting messages. */
  private void drop(String reason) {
    boolean wasOpen = state == State.OPEN;
    if (wasOpen && second != null) {
      addresses.testInterrupted(second.address);
    }
    OutgoingConnection was = connection;
    state = State.WAITING;
    sending = null;
    connection = null;
    other = null;
    outbox.accepting(false);
    cancelRetry();
    if (was != null) {
      was.close();
    }
    dropWaiting(reason);
    // Drops messages that were offered meanwhile, and lets the next one wake this loop again.
    flush();
    if (wasOpen) {
      peer.linkClosed(this);
    }
  }

  private void dropWaiting(String reason) {
    for (int left = outbox.clear(); left > 0; left--) {
      node.reporter().dropped(peer.nodeId, reason);
    }
  }

  private void cancelRetry() {
    if (retry != null) {
      retry.cancel(false);
      retry = null;
    }
  }
}
