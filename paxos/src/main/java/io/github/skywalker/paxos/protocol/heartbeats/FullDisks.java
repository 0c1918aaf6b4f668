package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.util.Labels;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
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
    /** The files of its machines cannot grow by a half, or it has fallen behind on a full disk. */
    TIGHT,
    FULL
  }

  /** Has no node with ample space. */
  private final Map<Integer, Space> nodes = new ConcurrentHashMap<>();

  /** The contents of each full disk, as text; empty if the node has not named them. */
  private final Map<Integer, String> contents = new ConcurrentHashMap<>();

  private final IntPredicate isUp;

  /**
   * Creates an empty set.
   *
   * @param isUp returns whether a node is this one, or was heard recently
   */
  public FullDisks(IntPredicate isUp) {
    this.isUp = isUp;
  }

  /** Notes the present state of the disk of a node. */
  public void set(int node, Space space, String itsContents) {
    var _ = space == Space.FULL ? contents.put(node, itsContents) : contents.remove(node);
    var _ = space == Space.AMPLE ? nodes.remove(node) : nodes.put(node, space);
  }

  public Space spaceOf(int node) {
    return nodes.getOrDefault(node, Space.AMPLE);
  }

  /** Returns the contents of a full disk; empty for any other disk. */
  public String contentsOf(int node) {
    return contents.getOrDefault(node, "");
  }

  /** Names the full disks of some members, and their contents; empty if there are none. */
  public String describe(Membership members, Labels labels) {
    if (contents.isEmpty()) {
      return "";
    }
    StringJoiner text = new StringJoiner("; ");
    for (Member member : members.members()) {
      String its = contents.get(member.nodeId());
      if (its != null && isUp.test(member.nodeId())) {
        String disk = "the disk of node " + labels.ofNode(member.nodeId()) + " is full";
        text.add(its.isEmpty() ? disk : disk + " (" + its + ")");
      }
    }
    return text.toString();
  }

  /**
   * Returns whether the state of a group with these members must not grow. A full member stops the
   * growth, unless a majority has ample space.
   */
  public boolean stopGrowthOf(int[] members) {
    if (nodes.isEmpty()) {
      return false;
    }
    int ample = 0;
    boolean hasFull = false;
    for (int member : members) {
      if (isUp.test(member)) {
        Space space = spaceOf(member);
        ample += space == Space.AMPLE ? 1 : 0;
        hasFull |= space == Space.FULL;
      }
    }
    return hasFull && ample <= members.length / 2;
  }
}
