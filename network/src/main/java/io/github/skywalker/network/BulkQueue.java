package io.github.skywalker.network;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.proto.BulkMark;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Fragment;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The bulk messages to one peer. They leave as the {@link BulkWindow} allows, large ones in
 * fragments. A mark follows the data, and the peer returns it as a receipt. Lost data is not sent
 * again here. Not thread-safe.
 */
final class BulkQueue {
  /** The window holds this many fragments, so that receipts arrive while it drains. */
  private static final int FRAGMENTS_IN_WINDOW = 8;

  private static final int MIN_FRAGMENT_BYTES = BulkWindow.MIN_BYTES / 2;

  /**
   * A mark without a receipt.
   *
   * @param onTheWay the bytes without a receipt when the mark was sent
   */
  private record Mark(long position, long sentNanos, long onTheWay) {}

  private final int boot;
  private final BulkWindow window;
  private final long maxWaitingBytes;
  private final int maxFragmentBytes;
  private final long idleNanos;
  private final Consumer<Envelope> lane;
  private final ArrayDeque<Envelope> waiting = new ArrayDeque<>();
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  /** The encoded message of which only the first {@link #offset} bytes were sent; null if none. */
  private @Nullable ByteString begun;

  private int offset;

  /** The positions up to which bytes were added, sent, and confirmed or lost. */
  private long end;

  private long sent;
  private long settled;

  /** When the last mark was sent, or the last receipt has arrived. */
  private long activeAt;

  /** Creates an empty queue that passes its messages to {@code lane}. */
  BulkQueue(int boot, BulkWindow window, NodeOptions options, Consumer<Envelope> lane) {
    this.boot = boot;
    this.window = window;
    this.maxWaitingBytes = options.maxOutgoingBytes();
    this.maxFragmentBytes = options.maxFrameBytes() / 2;
    this.idleNanos = options.lease().toNanos();
    this.lane = lane;
  }

  /**
   * Adds a message, and sends as much as the window allows.
   *
   * @return false if the queue is full
   */
  boolean offer(Envelope message, long now) {
    int size = message.getSerializedSize();
    if (end > sent && end - sent + size > maxWaitingBytes) {
      return false;
    }
    if (isIdle() && now - activeAt > idleNanos) {
      window.restart();
    }
    waiting.add(message);
    end += size;
    send(now);
    return true;
  }

  /** Whether all messages have arrived or are lost. */
  boolean isIdle() {
    return settled == end;
  }

  /** Takes a receipt. It also stands for all earlier ones. */
  void confirmed(BulkMark receipt, long now) {
    Mark last = null;
    while (receipt.getBoot() == boot
        && !marks.isEmpty()
        && marks.element().position <= receipt.getPosition()) {
      last = marks.remove();
    }
    if (last != null) {
      window.confirmed(last.position - settled, last.onTheWay, now - last.sentNanos, now);
      settled = last.position;
      activeAt = now;
      send(now);
    }
  }

  /**
   * Sends another mark if no receipt has arrived for some time: the connection may be a new one.
   */
  void markIfSilent(long nanos, long now) {
    if (!marks.isEmpty() && now - activeAt >= nanos + 2 * window.shortestNanos()) {
      sendMark(now);
    }
  }

  void clear() {
    waiting.clear();
    marks.clear();
    begun = null;
    sent = end;
    settled = end;
    window.reset();
  }

  Flow.Bulk state() {
    return new Flow.Bulk(
        end,
        settled,
        end - sent,
        window.bytes(),
        window.roundTripBytes(),
        end - sent > maxWaitingBytes / 2);
  }

  private void send(long now) {
    long share = Math.max(MIN_FRAGMENT_BYTES, window.bytes() / FRAGMENTS_IN_WINDOW);
    int fragmentBytes = (int) Math.min(share, maxFragmentBytes);
    while (sent < end && sent - settled < window.bytes()) {
      long marked = sent;
      while (sent < end && sent - marked < fragmentBytes) {
        sendNext(fragmentBytes);
      }
      marks.add(new Mark(sent, now, sent - settled));
      sendMark(now);
    }
  }

  private void sendMark(long now) {
    activeAt = now;
    lane.accept(
        Envelope.newBuilder()
            .setBulkMark(BulkMark.newBuilder().setPosition(sent).setBoot(boot))
            .build());
  }

  private void sendNext(int fragmentBytes) {
    ByteString whole = begun;
    if (whole == null) {
      Envelope next = waiting.remove();
      if (next.getSerializedSize() <= fragmentBytes) {
        sent += next.getSerializedSize();
        lane.accept(next);
        return;
      }
      whole = next.toByteString();
      offset = 0;
    }
    int until = Math.min(whole.size(), offset + fragmentBytes);
    Fragment.Builder fragment =
        Fragment.newBuilder()
            .setStart(sent - offset)
            .setOffset(offset)
            .setData(whole.substring(offset, until))
            .setLast(until == whole.size());
    begun = fragment.getLast() ? null : whole;
    sent += until - offset;
    offset = until;
    lane.accept(Envelope.newBuilder().setFragment(fragment).build());
  }
}
