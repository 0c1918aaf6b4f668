package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.paxos.protocol.Times;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a large answer from being sent again while it is still queued: Rule A9. The node that asks
 * cannot always know of it, because its probe may have returned before the answer was ready.
 */
final class LargeAnswers {
  /** Smaller answers cost no more than the probes for them. */
  static final int MIN_BYTES = 1 << 10;

  /**
   * The last large answer to a node.
   *
   * @param leftAt when it was first asked for again, by when it has left the step and the wait for
   *     the log; {@link Times#NEVER} if it was not
   */
  private record Answer(Object subject, long leftAt) {}

  private final StepOutput out;

  private final Map<Integer, Answer> last = new HashMap<>();

  LargeAnswers(StepOutput out) {
    this.out = out;
  }

  /** Whether a node may be sent an answer now. If it may, the caller sends it. */
  boolean maySend(int node, Object subject, long bytes, long now) {
    if (bytes < MIN_BYTES) {
      return true;
    }
    Answer before = last.get(node);
    if (before != null && before.subject.equals(subject)) {
      long leftAt = Math.min(before.leftAt, now);
      if (out.deliveries().isQueued(node, leftAt)) {
        last.put(node, new Answer(subject, leftAt));
        out.probe(node);
        return false;
      }
    }
    last.put(node, new Answer(subject, Times.NEVER));
    return true;
  }
}
