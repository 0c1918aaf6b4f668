package io.github.skywalker.examples.journey.server.managed;

/**
 * The time for which a {@link SlotMover} keeps slots frozen before it serves them again for a
 * moment. The time rises only if the move would otherwise never end. Not thread-safe.
 */
final class FreezeLimit {

  /** The longest freeze of a move that makes progress. */
  private static final long USUAL_MILLIS = 400;

  private static final long MAX_MILLIS = 60_000;

  /** The time doubles after this many freezes that have not reduced the backlog. */
  private static final int USELESS_FREEZES = 4;

  private long millis = USUAL_MILLIS;
  private long leastBacklog = Long.MAX_VALUE;
  private int uselessFreezes;

  long millis() {
    return millis;
  }

  /** Takes the backlog of the export at the beginning of a freeze. */
  void begin(long backlog) {
    if (backlog < leastBacklog) {
      leastBacklog = backlog;
      uselessFreezes = 0;
    } else if (++uselessFreezes == USELESS_FREEZES) {
      raise();
    }
  }

  /** Doubles the time. */
  void raise() {
    millis = Math.min(2 * millis, MAX_MILLIS);
    leastBacklog = Long.MAX_VALUE;
  }

  /** Called when the slots have moved. */
  void reset() {
    millis = USUAL_MILLIS;
    leastBacklog = Long.MAX_VALUE;
  }
}
