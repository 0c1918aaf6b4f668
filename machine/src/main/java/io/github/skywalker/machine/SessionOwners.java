package io.github.skywalker.machine;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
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

  private final Multiset<Long> byHost = HashMultiset.create();
  private final Multiset<Long> byOwner = HashMultiset.create();

  void add(long owner) {
    if (owner != NODE) {
      byHost.add(hostOf(owner));
      byOwner.add(owner);
    }
  }

  void remove(long owner) {
    if (owner != NODE) {
      byHost.remove(hostOf(owner));
      byOwner.remove(owner);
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
    long most = byOwner.elementSet().stream().mapToLong(this::rank).max().orElse(0);
    return owner -> rank(owner) == most;
  }

  private long rank(long owner) {
    return owner == NODE
        ? 0
        : (long) byHost.count(hostOf(owner)) << Integer.SIZE | byOwner.count(owner);
  }
}
