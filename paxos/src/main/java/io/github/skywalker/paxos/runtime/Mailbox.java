package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.RunLoop;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of other nodes that a loop has not processed yet, bounded in bytes (Rule Q3).
 * Messages above the bound are dropped, and their senders repeat them. Tasks of the node itself do
 * not pass through the mailbox, and are never dropped.
 *
 * <p>Thread: any.
 */
public final class Mailbox {

  /** The approximate memory that a message uses in addition to its bytes. */
  public static final int MESSAGE_OVERHEAD_BYTES = 256;

  private static final Logger log = LoggerFactory.getLogger(Mailbox.class);

  private final RunLoop loop;
  private final String name;
  private final long maxBytes;
  private final NodeObserver observer;

  /** The size of all messages that were ever admitted. */
  private final AtomicLong admittedBytes = new AtomicLong();

  private final AtomicLong droppedMessages = new AtomicLong();

  /** The size of all messages that the loop has processed. Written only by the loop. */
  private volatile long takenBytes;

  /** Whether messages were dropped since the mailbox was last half empty. */
  private volatile boolean overflows;

  /**
   * Creates the mailbox of a loop.
   *
   * @param name the name of the loop, for log messages
   * @param maxBytes the bound; a single message is admitted even if it is larger
   * @param observer receives each dropped message
   */
  Mailbox(RunLoop loop, String name, long maxBytes, NodeObserver observer) {
    this.loop = loop;
    this.name = name;
    this.maxBytes = maxBytes;
    this.observer = observer;
  }

  /** Returns the bytes that a message counts towards the bound. */
  public static long cost(Envelope message) {
    return cost(message.getSerializedSize());
  }

  /** Returns the bytes that a message of this length counts towards the bound. */
  public static long cost(int bytes) {
    return MESSAGE_OVERHEAD_BYTES + (long) bytes;
  }

  /**
   * Makes the loop process a message, unless too many bytes wait. If this method is called on the
   * loop, the message is processed at once.
   *
   * @param from the sender
   * @param cost the size by {@link #cost}
   * @param task processes the message, on the loop
   */
  public void offer(int from, long cost, Runnable task) {
    offer(from, cost, task, false);
  }

  /**
   * Like {@link #offer}, but the message is processed before all messages and tasks that wait. A
   * quarter of the mailbox is reserved for such messages.
   */
  public void offerFirst(int from, long cost, Runnable task) {
    offer(from, cost, task, true);
  }

  private void offer(int from, long cost, Runnable task, boolean isFirst) {
    long waiting = admittedBytes.addAndGet(cost) - takenBytes;
    long most = isFirst ? maxBytes : maxBytes - maxBytes / 4;
    if (waiting > most && waiting > cost) {
      admittedBytes.addAndGet(-cost);
      drop(from, most);
      return;
    }
    if (overflows && waiting <= maxBytes / 2) {
      overflows = false;
      log.info(
          "Loop {} accepts messages again. It has dropped {} messages since the start.",
          name,
          dropped());
    }
    if (loop.inLoop()) {
      take(cost, task);
    } else if (isFirst) {
      loop.executeFirst(() -> take(cost, task));
    } else {
      loop.execute(() -> take(cost, task));
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop writes it.
  private void take(long cost, Runnable task) {
    takenBytes += cost;
    task.run();
  }

  private void drop(int from, long most) {
    droppedMessages.incrementAndGet();
    if (!overflows) {
      overflows = true;
      log.warn(
          "Loop {} lags by {} bytes of messages. Further messages are dropped, and repeated by"
              + " their senders.",
          name,
          most);
    }
    observer.refused("node " + from, "more than " + most + " bytes wait for loop " + name);
  }

  /** Returns the size of the messages that wait. */
  public long waitingBytes() {
    return admittedBytes.get() - takenBytes;
  }

  /** Returns the number of messages that were dropped. */
  public long dropped() {
    return droppedMessages.get();
  }
}
