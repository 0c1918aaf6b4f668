package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.proto.GroupReply;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Counts the requests that this node is working on, by the random ids of their attempts. Rule E14.
 *
 * <p>Thread: any. The two calls for a request may come in either order.
 */
final class OpenAttempts {
  /** Queries whose attempts have consecutive ids. */
  interface Run {
    /** Whether the query at this position exists, and has no reply yet. */
    boolean isOpen(int index);
  }

  /** The queries in progress, by the attempt of the first one in their request. */
  private final Map<Long, Run> runs = new ConcurrentHashMap<>();

  private final Map<Long, Integer> counts = new ConcurrentHashMap<>();

  /** The attempts whose queries run on captured states. */
  private final Set<Long> computing = ConcurrentHashMap.newKeySet();

  /** Computes the answer to an attempt from a captured state. */
  byte[] compute(long attempt, Supplier<byte[]> answer) {
    computing.add(attempt);
    try {
      return answer.get();
    } finally {
      computing.remove(attempt);
    }
  }

  boolean isComputing(long attempt) {
    return computing.contains(attempt);
  }

  /** Notes queries, before any of them can be answered. */
  void begun(long firstAttempt, Run run) {
    runs.put(firstAttempt, run);
  }

  void ended(long firstAttempt, Run run) {
    runs.remove(firstAttempt, run);
  }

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
    // A large answer is counted before its query ends, so the counts are read last.
    return isInRun(attempt, attempt)
        || isInRun(Runs.firstId(attempt), attempt)
        || counts.containsKey(attempt);
  }

  private boolean isInRun(long first, long attempt) {
    Run run = runs.get(first);
    return run != null && run.isOpen((int) (attempt - first));
  }
}
