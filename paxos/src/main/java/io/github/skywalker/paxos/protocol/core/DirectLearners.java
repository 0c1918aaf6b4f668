package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * At the leader: chooses the members that are sent the votes for a value, so that they need not
 * wait for the leader's count. Rule A10.
 *
 * <p>The reads of all nodes must wait for such a value (Rule R1). So votes are sent only if that
 * saves a long round trip for a caller, and not while the leader serves reads by its lease.
 */
final class DirectLearners {

  /** For this long, a forwarded entry or a read makes further ones of its kind likely. */
  private static final long RECENT_NANOS = 5_000_000_000L;

  private final Distance distance;

  /** For each member that can count votes, when it has last forwarded entries or read. */
  private Map<Integer, Long> askedAt = Collections.emptyMap();

  private boolean hasLeaseReads;
  private long leaseReadAt;

  /** The last instance of the present ballot that has learners; 0 if none has. */
  private long sharedUpTo;

  DirectLearners(Distance distance) {
    this.distance = distance;
  }

  /** A ballot has ended. The next Phase 1 reports each value that a learner has counted. */
  void clear() {
    askedAt = Collections.emptyMap();
    sharedUpTo = 0;
  }

  /** Up to this instance, a learner may know of chosen values that this node has not counted. */
  long sharedUpTo() {
    return sharedUpTo;
  }

  /**
   * A node that can count votes has forwarded entries, or has asked for the read index.
   *
   * @return whether it is a member, and saves time if it does not wait for the leader's majority
   */
  boolean asked(int node, Voters voters, long now) {
    boolean gains = voters.contains(node) && distance.isFar(voters, now);
    if (gains) {
      askedAt = askedAt.isEmpty() ? new TreeMap<>() : askedAt;
      askedAt.put(node, now);
    }
    return gains;
  }

  /** A node was connected. Its process may be a new one, which has no callers yet. */
  void connected(int node) {
    askedAt.remove(node);
  }

  /** A read has relied on the lease, or could have. */
  void readByLease(long now) {
    hasLeaseReads = true;
    leaseReadAt = now;
  }

  /** Names the members that are sent the votes for the next value, as bits of {@link Voters}. */
  long name(long instance, Value value, Voters voters, long now) {
    if (askedAt.isEmpty() || value.kind() != Value.Kind.BATCH) {
      return 0;
    }
    askedAt.values().removeIf(at -> now - at > RECENT_NANOS);
    hasLeaseReads &= now - leaseReadAt <= RECENT_NANOS;
    if (hasLeaseReads || !hasEntryOfLearner(value)) {
      return 0;
    }
    sharedUpTo = instance;
    long learners = 0;
    for (int node : askedAt.keySet()) {
      learners |= voters.bit(node);
    }
    return learners;
  }

  private boolean hasEntryOfLearner(Value value) {
    int previous = 0;
    for (Entry entry : value.entries()) {
      if (entry.node() != previous && askedAt.containsKey(entry.node())) {
        return true;
      }
      previous = entry.node();
    }
    return false;
  }
}
