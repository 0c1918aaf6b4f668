package io.github.skywalker.paxos.group.checkpoint;

import java.util.ArrayDeque;

/**
 * The pieces of one checkpoint that are requested and have not arrived.
 *
 * <p>Thread: the loop for transfers.
 */
final class PieceWindow {
  /** Each transfer may request this many pieces, even if the others have used up the budget. */
  private static final int OWN_PIECES = 2;

  /** A requested piece, by the position of its end. */
  private record Request(int file, long end, int bytes) {
    boolean isBefore(int otherFile, long offset) {
      return file < otherFile || (file == otherFile && end <= offset);
    }
  }

  private final PieceBudget budget;
  private final ArrayDeque<Request> requests = new ArrayDeque<>(0);

  PieceWindow(PieceBudget budget) {
    this.budget = budget;
  }

  /** Returns the length of the next piece to request; 0 if the window is full. */
  int nextLength(long roundTripNanos, long now) {
    int length = budget.pieceBytes(roundTripNanos, now);
    return requests.size() < OWN_PIECES || budget.hasRoom(length, roundTripNanos) ? length : 0;
  }

  void requested(int file, long offset, int length) {
    requests.add(new Request(file, offset + length, length));
    budget.requested(length);
  }

  /** Notes a piece, after which the transfer has reached a position. */
  void arrived(int bytes, int file, long offset, long now) {
    budget.arrived(bytes, now);
    while (!requests.isEmpty() && requests.element().isBefore(file, offset)) {
      budget.released(requests.remove().bytes);
    }
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /** Forgets the requests, because they are lost or the transfer has ended. */
  void clear() {
    requests.forEach(request -> budget.released(request.bytes));
    requests.clear();
  }
}
