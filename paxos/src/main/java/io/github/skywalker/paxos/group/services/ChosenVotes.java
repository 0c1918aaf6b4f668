package io.github.skywalker.paxos.group.services;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds the values of a node that are chosen, and that its log still shows as votes. A start loads
 * all votes into memory. Beyond the bound, the groups that have been idle longest write their hint.
 * Rule Q21.
 *
 * <p>Thread: any. Guarded by {@code this}.
 */
public final class ChosenVotes {
  /** A group with no more bytes is not counted, so small values cause no further record. */
  public static final long MAX_UNCOUNTED_BYTES = 16 << 10;

  private static final long MAX_BYTES = 16 << 20;

  /** A group with votes. */
  public interface Voter {
    /** Writes the hint later, on the loop of the group. Thread: any. */
    void writeHint();
  }

  /** The bytes of each group, in the order of their last change. */
  private final Map<Voter, Long> groups = new LinkedHashMap<>();

  private long sum;

  /** Replaces the bytes of a group; 0 removes it. */
  public synchronized void set(Voter group, long bytes) {
    Long before = groups.remove(group);
    sum += bytes - (before == null ? 0 : before);
    if (bytes > 0) {
      groups.put(group, bytes);
    }
    Iterator<Map.Entry<Voter, Long>> oldest = groups.entrySet().iterator();
    while (sum > MAX_BYTES) {
      Map.Entry<Voter, Long> next = oldest.next();
      sum -= next.getValue();
      next.getKey().writeHint();
      oldest.remove();
    }
  }
}
