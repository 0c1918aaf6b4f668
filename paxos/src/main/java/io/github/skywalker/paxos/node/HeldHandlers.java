package io.github.skywalker.paxos.node;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.paxos.runtime.Mailbox;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Envelope.MessageCase;
import java.util.ArrayList;
import java.util.List;

/**
 * Handlers whose messages wait until the node has opened its groups, up to a bound in bytes. Rule
 * Q3. Messages that arrive before their handler exists are dropped, and repeated by the protocol.
 *
 * <p>Thread: any.
 */
public final class HeldHandlers {

  private final MessageRouter router;
  private final NodeObserver observer;
  private final long maxBytes;

  /** Guarded by this object, like {@link #heldBytes}. */
  private final List<Runnable> held = new ArrayList<>();

  private long heldBytes;
  private volatile boolean released;

  public HeldHandlers(MessageRouter router, NodeObserver observer, long maxBytes) {
    this.router = router;
    this.observer = observer;
    this.maxBytes = maxBytes;
  }

  public void handle(MessageRouter.Handler handler, MessageCase... kinds) {
    router.handle(
        (node, boot, message) -> {
          if (released || !hold(handler, node, boot, message)) {
            handler.received(node, boot, message);
          }
        },
        kinds);
  }

  /** Stores or drops a message; returns false after {@link #release}. */
  private synchronized boolean hold(
      MessageRouter.Handler handler, int node, int boot, Envelope message) {
    if (released) {
      return false;
    }
    long cost = Mailbox.cost(message);
    if (heldBytes + cost <= maxBytes) {
      heldBytes += cost;
      held.add(() -> router.pass(handler, node, boot, message));
    } else {
      observer.refused(
          "node " + node,
          "its messages exceeded " + maxBytes + " bytes before this node had opened its groups");
    }
    return true;
  }

  /** Passes on all messages from now on, beginning with those that wait. */
  public synchronized void release() {
    held.forEach(Runnable::run);
    held.clear();
    released = true;
  }
}
