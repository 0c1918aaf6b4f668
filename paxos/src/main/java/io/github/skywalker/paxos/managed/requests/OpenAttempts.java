package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.proto.GroupReply;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the requests that this node is working on, by the random ids of their attempts. Rule E14.
 *
 * <p>Thread: any. The two calls for a request may come in either order.
 */
final class OpenAttempts {
  private final Map<Long, Integer> counts = new ConcurrentHashMap<>();

  void begun(long attempt, int singleRequests) {
    count(attempt, singleRequests);
  }

  /** Call it after the reply, so that the answer to a later probe cannot overtake the reply. */
  void answered(long attempt, int singleRequests) {
    count(attempt, -singleRequests);
  }

  /** Counts a reply that waits for its connection, until {@link #sent}. */
  void sending(GroupReply reply) {
    count(reply.getAttempt(), 1);
  }

  void sent(GroupReply reply) {
    count(reply.getAttempt(), -1);
  }

  private void count(long attempt, int change) {
    counts.merge(attempt, change, (old, more) -> old + more == 0 ? null : old + more);
  }

  boolean contains(long attempt) {
    return counts.containsKey(attempt);
  }
}
