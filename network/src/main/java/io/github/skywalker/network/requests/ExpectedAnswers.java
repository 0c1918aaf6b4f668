package io.github.skywalker.network.requests;

/**
 * Limits the requests in progress by the size of recent answers, so that steady large ones need not
 * wait on a disk. Thread: the loop of the router.
 */
final class ExpectedAnswers {
  private static final int MAX_BYTES = 4 << 20;

  /**
   * The bound for a window beyond its first size. All sessions of a node share the memory for the
   * outputs that a repetition needs. Rule E11.
   */
  private static final int MAX_BYTES_WHEN_GROWN = 1 << 20;

  /** Each answer lowers the expected size by at most this fraction. */
  private static final int DECAY = 16;

  private int expectedBytes;

  void answered(int bytes) {
    expectedBytes = Math.max(bytes, expectedBytes - expectedBytes / DECAY);
  }

  /** Whether a further request may follow this many unanswered ones. */
  boolean hasRoom(int unanswered) {
    int maxBytes = unanswered < SessionWindow.INITIAL ? MAX_BYTES : MAX_BYTES_WHEN_GROWN;
    return (long) unanswered * expectedBytes < maxBytes;
  }
}
