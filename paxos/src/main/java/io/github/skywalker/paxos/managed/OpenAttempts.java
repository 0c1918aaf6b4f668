package io.github.skywalker.paxos.managed;

import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.proto.GroupRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the requests that this node is working on, by the random ids of their attempts. Rule E14.
 *
 * <p>Thread: any. The two calls for a request may come in either order.
 */
final class OpenAttempts {
  private final Map<Long, Integer> counts = new ConcurrentHashMap<>();

  void begun(GroupRequest request) {
    count(request, Runs.count(request));
  }

  /** Call it after the reply, so that the answer to a later probe cannot overtake the reply. */
  void answered(GroupRequest request, int singleRequests) {
    count(request, -singleRequests);
  }

  private void count(GroupRequest request, int change) {
    counts.merge(request.getAttempt(), change, (old, more) -> old + more == 0 ? null : old + more);
  }

  boolean contains(long attempt) {
    return counts.containsKey(attempt);
  }
}
