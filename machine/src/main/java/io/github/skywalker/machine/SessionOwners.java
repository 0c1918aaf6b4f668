package io.github.skywalker.machine;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Counts the sessions of clients in a group by their owners. An owner is the connection that has
 * opened a session: its host in the high 32 bits, and its port in the others. Rule E11.
 *
 * <p>Thread: apply loop.
 */
final class SessionOwners {
  /** The owner of the sessions of nodes, which are not counted. */
  static final long NODE = 0;

  private final Map<Long, Integer> byHost = new HashMap<>();
  private final Map<Long, Integer> byOwner = new HashMap<>();

  void add(long owner) {
    count(owner, 1);
  }

  void remove(long owner) {
    count(owner, -1);
  }

  private void count(long owner, int change) {
    if (owner != NODE) {
      byHost.merge(hostOf(owner), change, (old, more) -> old + more == 0 ? null : old + more);
      byOwner.merge(owner, change, (old, more) -> old + more == 0 ? null : old + more);
    }
  }

  private static long hostOf(long owner) {
    return owner >>> Integer.SIZE;
  }

  /**
   * Returns a test for the owners with the most sessions, among those on the hosts with the most.
   * It accepts the nodes only if no client has a session.
   */
  LongPredicate largest() {
    long most = byOwner.keySet().stream().mapToLong(this::rank).max().orElse(0);
    return owner -> rank(owner) == most;
  }

  private long rank(long owner) {
    return owner == NODE
        ? 0
        : (long) byHost.getOrDefault(hostOf(owner), 0) << Integer.SIZE
            | byOwner.getOrDefault(owner, 0);
  }
}
