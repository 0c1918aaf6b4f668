package io.github.skywalker.paxos.masters;

import java.util.List;
import java.util.Set;

/**
 * The cut links and the slow nodes that one node knows of. Immutable.
 *
 * @param cut the links that are cut at present
 * @param avoided those, and the links that were cut a short time ago
 * @param slow the nodes that are slow, or were a short time ago
 * @param isSelfSlow whether this node is slow at present
 */
public record Links(Set<Link> cut, Set<Link> avoided, Set<Integer> slow, boolean isSelfSlow) {

  /** A whole network without slow nodes. */
  static final Links WHOLE = new Links(Set.of(), Set.of(), Set.of(), false);

  /** The link between two nodes, with the lower id first. */
  public record Link(int low, int high) {

    /** Returns the link between two nodes, given in any order. */
    public static Link of(int one, int other) {
      return new Link(Math.min(one, other), Math.max(one, other));
    }
  }

  /** Whether a link between two of these members is avoided. */
  boolean divides(List<Integer> members) {
    return avoided.stream()
        .anyMatch(link -> members.contains(link.low) && members.contains(link.high));
  }

  /**
   * Ranks a member as a master; the lowest number is best. A cut link stops the clients behind it,
   * so it counts for more than slowness.
   */
  int handicap(int node, boolean isSlow, List<Integer> members) {
    long cuts = members.stream().filter(other -> avoided.contains(Link.of(node, other))).count();
    return 2 * (int) cuts + (isSlow ? 1 : 0);
  }
}
