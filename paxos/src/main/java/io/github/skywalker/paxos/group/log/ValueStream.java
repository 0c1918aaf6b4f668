package io.github.skywalker.paxos.group.log;

import io.github.skywalker.network.Flow;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The chosen values of one group that are on their way to one node, in pieces: Rule C9. A request
 * for an instance confirms the pieces below it. Then further pieces are sent ahead of their
 * requests, so that the link is busy during a round trip.
 *
 * <p>Each method takes the state of the bulk lane, which is null if the node sends no receipts.
 * Such a node gets one piece for each request. Not thread-safe.
 */
final class ValueStream {
  /** The limit for the values in one piece. A single larger value is sent alone. */
  static final int MAX_PIECE_BYTES = 1 << 20;

  /** The limit for the first piece. A node that only compares a value needs no more. */
  static final int FIRST_PIECE_BYTES = 16 << 10;

  /** The pieces ahead cover this many round trips, so that the window of the lane can double. */
  private static final int ROUND_TRIPS_AHEAD = 3;

  /**
   * Pieces up to this size are sent for each request. A second request, for a comparison, may
   * follow such a piece so soon that it overtakes the receipt.
   */
  private static final int TINY_BYTES = 256;

  /**
   * A piece that is not confirmed.
   *
   * @param position the position of its end on the bulk lane
   */
  private record Piece(long first, long last, long bytes, long position) {}

  private final ArrayDeque<Piece> pieces = new ArrayDeque<>(2);
  private long bytes;

  /** The first instance of the next piece. */
  private long next;

  /** The instance of the last request. */
  private long lastAsked;

  /** Whether the node has confirmed a piece. */
  private boolean isFlowing;

  /**
   * Takes a request.
   *
   * @return false if the request does not belong to the stream, such as one for a comparison
   */
  boolean asked(long from, Flow.@Nullable Bulk lane) {
    boolean confirms = false;
    while (!pieces.isEmpty() && pieces.element().last < from) {
      bytes -= pieces.remove().bytes;
      confirms = true;
    }
    Piece oldest = pieces.peek();
    if (oldest != null && !confirms && from != lastAsked && !isSettled(lane)) {
      return false;
    }
    lastAsked = from;
    // If a piece is asked for again after it has left the lane, it is lost.
    boolean continues =
        oldest != null
            && lane != null
            && from >= oldest.first
            && (confirms || (oldest.position > lane.settled() && bytes > TINY_BYTES));
    isFlowing = confirms || (isFlowing && (continues || from == next));
    if (!continues) {
      pieces.clear();
      bytes = 0;
      next = from;
    }
    return true;
  }

  long next() {
    return next;
  }

  /** Whether the last request still needs an answer. */
  boolean isEmpty() {
    return pieces.isEmpty();
  }

  /** Whether all pieces have arrived or are lost. */
  boolean isSettled(Flow.@Nullable Bulk lane) {
    return lane == null || pieces.isEmpty() || pieces.getLast().position <= lane.settled();
  }

  /** Returns the limit for the values of the next piece; 0 if none is to be sent now. */
  int room(Flow.@Nullable Bulk lane) {
    if (lane == null) {
      return pieces.isEmpty() ? MAX_PIECE_BYTES : 0;
    }
    if (lane.isFull()) {
      return 0;
    }
    if (!isFlowing) {
      return pieces.isEmpty() ? FIRST_PIECE_BYTES : 0;
    }
    boolean needsMore =
        pieces.isEmpty()
            || (bytes - pieces.element().bytes <= ROUND_TRIPS_AHEAD * lane.roundTripBytes()
                && lane.waitingBytes() <= bytes + lane.windowBytes());
    return needsMore
        ? (int) Math.min(Math.max(FIRST_PIECE_BYTES, lane.windowBytes() / 2), MAX_PIECE_BYTES)
        : 0;
  }

  /** Notes that the next piece was sent. */
  void sent(int values, long size, Flow.@Nullable Bulk lane) {
    pieces.add(new Piece(next, next + values - 1, size, lane == null ? 0 : lane.end()));
    next += values;
    bytes += size;
  }
}
