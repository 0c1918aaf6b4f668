package io.github.skywalker.paxos.peers;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * The nodes that have no disk space for a larger state: this node, and others as far as their
 * heartbeats have told it. Rule C15.
 *
 * <p>All groups of a node share this object. Thread: any.
 */
public final class FullDisks {
  private final Set<Integer> nodes = ConcurrentHashMap.newKeySet();
  private final IntPredicate isUp;
  private final BooleanSupplier isUsed;

  /**
   * Creates an empty set.
   *
   * @param isUp returns whether a node is this one, or was heard recently
   * @param isUsed returns whether all nodes can read marked values
   */
  public FullDisks(IntPredicate isUp, BooleanSupplier isUsed) {
    this.isUp = isUp;
    this.isUsed = isUsed;
  }

  /** Notes the present state of the disk of a node. */
  public void set(int node, boolean isFull) {
    var unused = isFull ? nodes.add(node) : nodes.remove(node);
  }

  public boolean contains(int node) {
    return nodes.contains(node);
  }

  /** Returns whether these members need one with a full disk for their majority. */
  public boolean areNeededBy(int[] members) {
    if (nodes.isEmpty() || !isUsed.getAsBoolean()) {
      return false;
    }
    int up = 0;
    int full = 0;
    for (int member : members) {
      if (isUp.test(member)) {
        up++;
        full += nodes.contains(member) ? 1 : 0;
      }
    }
    return full > 0 && up - full <= members.length / 2;
  }
}
