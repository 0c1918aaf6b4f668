package io.github.skywalker.paxos.group.checkpoint;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The bytes of checkpoints that a node may have requested and not received, for all its groups.
 * They follow the rate at which pieces arrive: enough to keep the link busy during a round trip,
 * and so few that the transfers of several groups all make progress.
 *
 * <p>Thread: the loop for transfers.
 */
final class PieceBudget {
  /** The budget holds at least this many pieces. */
  private static final int MIN_PIECES = 4;

  /** The most pieces on their way. Small files and long round trips need many. */
  private static final int MAX_PIECES = 256;

  private static final int MIN_PIECE_BYTES = 16 << 10;

  /** The rate is measured over this time and two round trips. */
  private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The pieces on their way cover this many round trips, so that the rate can double in each. */
  private static final int ROUND_TRIPS_AHEAD = 4;

  private record Arrival(long nanos, int bytes) {}

  private final int maxPieceBytes;
  private final long maxBytes;
  private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
  private long arrivedBytes;
  private long requestedBytes;
  private int requests;

  /** Creates a budget that stays below {@code maxBytes}, which the queue of a sender must hold. */
  PieceBudget(int maxPieceBytes, long maxBytes) {
    this.maxPieceBytes = maxPieceBytes;
    this.maxBytes = maxBytes;
  }

  /** Returns the length of the next piece to request. */
  int pieceBytes(long roundTripNanos, long now) {
    while (!arrivals.isEmpty() && now - arrivals.element().nanos > measureNanos(roundTripNanos)) {
      arrivedBytes -= arrivals.remove().bytes;
    }
    long share = Math.min(arrivedBytes, maxBytes / 2) / MIN_PIECES;
    return (int) Math.min(maxPieceBytes, Math.max(MIN_PIECE_BYTES, share));
  }

  /** Whether a further piece of the length from {@link #pieceBytes} may be requested. */
  boolean hasRoom(int pieceBytes, long roundTripNanos) {
    double ahead = (double) ROUND_TRIPS_AHEAD * roundTripNanos / measureNanos(roundTripNanos);
    return requestedBytes
            < Math.min(maxBytes, (long) MIN_PIECES * pieceBytes + (long) (ahead * arrivedBytes))
        && requests < MAX_PIECES;
  }

  private static long measureNanos(long roundTripNanos) {
    return MEASURE_NANOS + 2 * roundTripNanos;
  }

  void requested(int bytes) {
    requests++;
    requestedBytes += bytes;
  }

  /** Called when a request is answered or given up. */
  void released(int bytes) {
    requests--;
    requestedBytes -= bytes;
  }

  void arrived(int bytes, long now) {
    arrivals.add(new Arrival(now, bytes));
    arrivedBytes += bytes;
  }
}
