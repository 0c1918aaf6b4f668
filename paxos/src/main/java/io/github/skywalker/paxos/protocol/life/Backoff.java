package io.github.skywalker.paxos.protocol.life;

/** The growing pauses between the attempts to start the machines of a replica. Rule H7. */
final class Backoff {
  private static final long FIRST_NANOS = 1_000_000_000L;
  private static final long MAX_NANOS = 60_000_000_000L;

  private long nanos = FIRST_NANOS;

  /** Returns the pause after a further failure. */
  long next() {
    long pause = nanos;
    nanos = Math.min(2 * nanos, MAX_NANOS);
    return pause;
  }

  void reset() {
    nanos = FIRST_NANOS;
  }
}
