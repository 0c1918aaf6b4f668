package io.github.skywalker.network;

import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.ThreadSafeQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The queue of messages for one connection, limited in bytes. Any thread adds messages, and the
 * loop of the connection removes them. The loop is woken once for all messages that are added
 * before it runs.
 */
final class Outbox {

  static final String NOT_CONNECTED = "not connected";
  static final String FULL = "queue full";
  static final String TOO_LARGE = "larger than NodeOptions.maxFrameBytes";

  /** Messages are combined into frames of up to this size. A larger message gets its own frame. */
  static final int TARGET_PAYLOAD_BYTES = 128 << 10;

  /** The approximate memory for the objects of a message, counted in addition to its bytes. */
  static final int MESSAGE_OVERHEAD_BYTES = 128;

  private final long maxBytes;
  private final int maxPayloadBytes;
  private final Runnable wake;
  private final Queue<OutgoingMessage> queue = new ThreadSafeQueue<>();

  /** The messages that are sent before all others. */
  private final Queue<OutgoingMessage> first = new ThreadSafeQueue<>();

  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final List<OutgoingMessage> batch = new ArrayList<>();
  private volatile boolean accepting;

  /**
   * Creates an empty queue, which does not accept messages until {@link #accepting}.
   *
   * @param wake makes the network loop call {@link #nextFrame} soon
   */
  Outbox(long maxBytes, int maxPayloadBytes, Runnable wake) {
    this.maxBytes = maxBytes;
    this.maxPayloadBytes = maxPayloadBytes;
    this.wake = wake;
  }

  /** Sets whether messages are accepted. If not, {@link #offer} returns {@link #NOT_CONNECTED}. */
  void accepting(boolean newAccepting) {
    this.accepting = newAccepting;
  }

  /**
   * Adds a message. An empty queue accepts a message that exceeds {@code maxBytes}, because such a
   * message could never be sent otherwise. Thread: any.
   *
   * @param isFirst whether the message is sent before all others that wait; a quarter of the queue
   *     is reserved for such messages
   * @return null, or the reason why the message was not added
   */
  @NotInlined
  @Nullable String offer(OutgoingMessage message, boolean isFirst) {
    if (!accepting) {
      return NOT_CONNECTED;
    }
    int bytes = message.size();
    if (Frames.sizeInFrame(bytes) > maxPayloadBytes) {
      return TOO_LARGE;
    }
    long cost = cost(bytes);
    long after = queuedBytes.addAndGet(cost);
    if (after > (isFirst ? maxBytes : maxBytes - maxBytes / 4) && after > cost) {
      queuedBytes.addAndGet(-cost);
      return FULL;
    }
    (isFirst ? first : queue).add(message);
    wakeUp();
    return null;
  }

  /**
   * Called when the network loop stops removing messages. The next message then wakes the loop.
   *
   * @return false if messages are already waiting, so that the loop must continue
   */
  boolean sleep() {
    awake.set(false);
    return (first.isEmpty() && queue.isEmpty()) || !awake.compareAndSet(false, true);
  }

  /**
   * Removes as many messages as fit into a frame, and returns the frame; null if the queue is
   * empty.
   */
  @NotInlined
  synchronized @Nullable ByteBuf nextFrame(ByteBufAllocator buffers) {
    int payloadBytes = 0;
    long taken = 0;
    while (true) {
      Queue<OutgoingMessage> from = first.isEmpty() ? queue : first;
      OutgoingMessage next = from.peek();
      if (next == null) {
        break;
      }
      int bytes = next.size();
      int framed = Frames.sizeInFrame(bytes);
      if (payloadBytes > 0
          && payloadBytes + framed > Math.min(TARGET_PAYLOAD_BYTES, maxPayloadBytes)) {
        break;
      }
      from.remove();
      batch.add(next);
      payloadBytes += framed;
      taken += cost(bytes);
      if (next.endsFrame()) {
        break;
      }
    }
    if (batch.isEmpty()) {
      return null;
    }
    try {
      return Frames.of(buffers, batch, payloadBytes);
    } finally {
      batch.clear();
      queuedBytes.addAndGet(-taken);
    }
  }

  /** Returns the approximate memory of the messages that wait. Thread: any. */
  long queuedBytes() {
    return queuedBytes.get();
  }

  /** Removes all messages and returns their number. */
  synchronized int clear() {
    int dropped = 0;
    for (Queue<OutgoingMessage> from : List.of(first, queue)) {
      for (OutgoingMessage next = from.poll(); next != null; next = from.poll()) {
        queuedBytes.addAndGet(-cost(next.size()));
        dropped++;
      }
    }
    return dropped;
  }

  private void wakeUp() {
    if (!awake.get() && awake.compareAndSet(false, true)) {
      wake.run();
    }
  }

  private static long cost(int bytes) {
    return (long) bytes + MESSAGE_OVERHEAD_BYTES;
  }
}
