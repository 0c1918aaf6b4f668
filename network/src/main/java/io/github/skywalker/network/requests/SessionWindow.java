package io.github.skywalker.network.requests;

/**
 * The most proposals of a session that are sent and not answered. It is 1 after a failure, doubles
 * in each round trip, and halves while the node is busy. Rule Q17.
 *
 * <p>Beyond {@link #INITIAL}, it is at most twice the number that a round trip has carried. So a
 * group that stops answering holds many places of a node only if it has needed them.
 *
 * <p>Thread: the loop of the router.
 */
final class SessionWindow {
  /** The window of a new session. */
  static final int INITIAL = 4_096;

  /** The largest window. It allows 160,000 proposals a second with a round trip of 100 ms. */
  static final int MAX = 16_384;

  /** The window that a busy node leaves. */
  private static final int MIN_WHILE_BUSY = 16;

  private int size;

  /** The last sequence number that was sent before a busy node last halved the window. */
  private long halvedUpTo;

  /** The last sequence number that was sent before the present round trip. */
  private long roundAfter;

  /** The most unanswered proposals in the present round trip, and in the one before. */
  private int used;

  private int usedBefore;

  void open() {
    size = INITIAL;
    halvedUpTo = 0;
    roundAfter = 0;
    used = 0;
    usedBefore = 0;
  }

  int size() {
    return size;
  }

  void set(int proposals) {
    size = proposals;
  }

  /**
   * Notes a reply to the present attempt.
   *
   * @param unanswered the proposals that were sent and not answered before this reply
   * @param lastSent the highest sequence number so far
   */
  void answered(SessionReply reply, int unanswered, long lastSent) {
    if (reply.sequence() > roundAfter) {
      roundAfter = lastSent;
      usedBefore = used;
      used = 0;
    }
    used = Math.max(used, unanswered);
    if (!reply.isBusy()) {
      int useful = Math.max(INITIAL, 2 * Math.max(used, usedBefore));
      size = Math.min(Math.min(MAX, useful), size + Math.min(reply.count(), MAX));
      return;
    }
    if (reply.sequence() > halvedUpTo) {
      halvedUpTo = lastSent;
      size = Math.min(size, unanswered) / 2;
    }
    size = Math.max(MIN_WHILE_BUSY, size);
  }
}
