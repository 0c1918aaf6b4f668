package io.github.skywalker.paxos.peers;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * The nodes that have no disk space for a larger state: this node, and others as far as their
 * heartbeats have told it. Decides whether the state of a group may grow. Rule C15.
 *
 * <p>All groups of a node share this object. Thread: any.
 */
public final class FullDisks {
  /** The space that a node has for a larger state. */
  public enum Space {
    AMPLE,
    /** The files of its machines can grow, but not by a half. */
    TIGHT,
    FULL
  }

  /** Has no node with ample space. */
  private final Map<Integer, Space> nodes = new ConcurrentHashMap<>();

  private final IntPredicate isUp;
  private final BooleanSupplier isUsed;
  private volatile Set<Integer> leftBehind = Collections.emptySet();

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
  public void set(int node, Space space) {
    var unused = space == Space.AMPLE ? nodes.remove(node) : nodes.put(node, space);
  }

  /** Sets the nodes that have stopped following their groups. A refusal would not help them. */
  public void setLeftBehind(Set<Integer> stopped) {
    leftBehind = stopped;
  }

  public Space spaceOf(int node) {
    return nodes.getOrDefault(node, Space.AMPLE);
  }

  /** Returns whether the disk of a node is full. */
  public boolean contains(int node) {
    return spaceOf(node) == Space.FULL;
  }

  /** Returns whether no disk is full. */
  public boolean isEmpty() {
    return !nodes.containsValue(Space.FULL);
  }

  /**
   * Returns whether the state of a group with these members must not grow. A full member stops the
   * growth, unless a majority has ample space, or has any space and has left that member behind.
   */
  public boolean stopGrowthOf(int[] members) {
    if (nodes.isEmpty() || !isUsed.getAsBoolean()) {
      return false;
    }
    int ample = 0;
    int tight = 0;
    boolean hasFull = false;
    boolean hasFullFollowing = false;
    for (int member : members) {
      if (isUp.test(member)) {
        Space space = spaceOf(member);
        ample += space == Space.AMPLE ? 1 : 0;
        tight += space == Space.TIGHT ? 1 : 0;
        hasFull |= space == Space.FULL;
        hasFullFollowing |= space == Space.FULL && !leftBehind.contains(member);
      }
    }
    return hasFull && (hasFullFollowing ? ample : ample + tight) <= members.length / 2;
  }

  /** Returns whether all nodes know the marks, and the requests for checkpoints. */
  public boolean isUsed() {
    return isUsed.getAsBoolean();
  }
}
