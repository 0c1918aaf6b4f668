package io.github.skywalker.network;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network.Receiver;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Labels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes messages and events to a receiver, until the network is closed. It logs the exceptions
 * that the receiver throws.
 */
final class GuardedReceiver implements Receiver {

  private static final Logger log = LoggerFactory.getLogger(GuardedReceiver.class);

  private final Receiver receiver;
  private final Labels labels;
  private volatile boolean closed;

  GuardedReceiver(Receiver receiver, Labels labels) {
    this.receiver = receiver;
    this.labels = labels;
  }

  /** Stops passing anything to the receiver. */
  void close() {
    closed = true;
  }

  @Override
  public void received(int node, int boot, Envelope message) {
    if (closed) {
      return;
    }
    try {
      receiver.received(node, boot, message);
    } catch (RuntimeException fault) {
      lost(node, fault);
    }
  }

  @Override
  public boolean receivedEncoded(int node, byte[] bytes, int offset, int length) {
    try {
      return closed || receiver.receivedEncoded(node, bytes, offset, length);
    } catch (RuntimeException fault) {
      lost(node, fault);
      return true;
    }
  }

  private void lost(int node, RuntimeException fault) {
    log.error(
        "Handling a message from node {} failed. The message is lost.",
        labels.ofNode(node),
        printable(fault));
  }

  @Override
  public void connected(Member peer, int boot) {
    passEvent(() -> receiver.connected(peer, boot));
  }

  @Override
  public void disconnected(int node) {
    passEvent(() -> receiver.disconnected(node));
  }

  @Override
  public void outgoingChanged(int node, boolean isOpen) {
    passEvent(() -> receiver.outgoingChanged(node, isOpen));
  }

  private void passEvent(Runnable call) {
    try {
      if (!closed) {
        call.run();
      }
    } catch (RuntimeException fault) {
      log.error("Handling a connection event failed. The network continues.", printable(fault));
    }
  }
}
