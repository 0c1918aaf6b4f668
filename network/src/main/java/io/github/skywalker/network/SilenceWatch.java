package io.github.skywalker.network;

import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.network.requests.Silence;
import io.github.skywalker.proto.BulkMark;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.RunLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the connections with one peer that stay open but carry nothing. TCP does not notice that
 * if a proxy acknowledges the bytes. Rules B1, B2, B3.
 *
 * <p>The receiver judges the prompt lane, because only it can tell a silent connection from a slow
 * one: the answer to a heartbeat may wait behind a large message, whose bytes keep arriving.
 *
 * <p>A <em>ping</em> is a {@link BulkMark} without a boot count, which the peer returns at once.
 *
 * <p>Thread: network loop.
 */
final class SilenceWatch {
  private static final Logger log = LoggerFactory.getLogger(SilenceWatch.class);

  /** The ticks after which a connection that was being opened has reached both ends. */
  private static final int OPENING_TICKS = 2;

  private final int node;
  private final PeerFlow flow;
  private final FlowControl control;

  /** Runs while the connection to the peer is open on the prompt lane; otherwise null. */
  private RunLoop.@Nullable Timer timer;

  private long inflow;
  private long bulkSettled;

  /** The ticks since the last byte of the peer on the prompt lane. */
  private int silentTicks;

  /** The ticks since the peer has last answered a heartbeat or a ping. */
  private int unansweredTicks;

  /** The ticks for which there has been no connection from the peer. */
  private int unconnectedTicks;

  /** The ticks in which the prompt lane has worked, and a receipt for bulk data was due. */
  private int bulkTicks;

  /** Whether the log has a line about the present silence. */
  private boolean isLogged;

  SilenceWatch(int node, PeerFlow flow, FlowControl control) {
    this.node = node;
    this.flow = flow;
    this.control = control;
  }

  static boolean isPing(BulkMark mark) {
    return mark.getBoot() == 0;
  }

  /** See {@link Network.Receiver#outgoingChanged}. */
  void outgoingChanged(boolean isOpen) {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    if (isOpen) {
      silentTicks = 0;
      unansweredTicks = 0;
      unconnectedTicks = 0;
      bulkTicks = 0;
      tickLater();
    }
  }

  void answered() {
    unansweredTicks = 0;
    isLogged = false;
  }

  /** Answers a ping, or replaces the connections whose other end the peer has lost. */
  void pinged(BulkMark ping) {
    if (ping.getLacksConnection() && timer != null && unansweredTicks >= OPENING_TICKS) {
      redialAll("it has lost the connection from this node");
    } else {
      control.below().sendFirst(node, Envelope.newBuilder().setBulkReceipt(ping).build());
    }
  }

  private void tickLater() {
    timer = control.loop.at(control.clock.nanos() + Silence.TICK_NANOS, this::tick);
  }

  private void tick() {
    tickLater();
    if (!control.isOpen()) {
      return;
    }
    watchBulkLane();
    long present = control.below().inflow(node);
    silentTicks = present == inflow ? silentTicks + 1 : 0;
    inflow = present;
    unansweredTicks++;
    unconnectedTicks = flow.isConnected() ? 0 : unconnectedTicks + 1;
    if (silentTicks >= Silence.CLOSE_TICKS) {
      redialAll("nothing has arrived from it for " + silentTicks + " s");
      control.below().closeIncoming(node);
    } else if (needsAnswer()) {
      BulkMark.Builder ping =
          BulkMark.newBuilder().setLacksConnection(unconnectedTicks >= OPENING_TICKS);
      control.below().sendFirst(node, Envelope.newBuilder().setBulkMark(ping).build());
    }
  }

  /** Heartbeats may be rare, and a node that starts or has stopped sends and answers none. */
  private boolean needsAnswer() {
    return silentTicks >= Silence.ASK_TICKS
        || unconnectedTicks >= OPENING_TICKS
        || (bulkTicks > 0 && unansweredTicks > 1);
  }

  /**
   * Receipts return on the prompt lane, so only the ticks in which that lane has answered count.
   */
  private void watchBulkLane() {
    Flow.Bulk bulk = flow.bulk();
    if (bulk == null || bulk.settled() == bulk.end() || bulk.settled() != bulkSettled) {
      bulkSettled = bulk == null ? bulkSettled : bulk.settled();
      bulkTicks = 0;
    } else if (unansweredTicks == 0 && ++bulkTicks >= Silence.CLOSE_TICKS) {
      log.info(
          "Replacing the bulk connection to node {}, because it has confirmed nothing for {} s.",
          control.labels.ofNode(node),
          bulkTicks);
      bulkTicks = 0;
      flow.restartWindow();
      control.below().redial(node, Lane.BULK);
    }
  }

  private void redialAll(String reason) {
    if (!isLogged) {
      isLogged = true;
      log.info(
          "Replacing the connections to node {}, because {}.", control.labels.ofNode(node), reason);
    }
    outgoingChanged(false);
    control.below().redial(node, Lane.BULK);
    control.below().redial(node, Lane.PROMPT);
  }
}
