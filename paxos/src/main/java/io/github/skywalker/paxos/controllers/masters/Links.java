package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.group.status.GroupView;
import java.util.List;
import java.util.Set;

/**
 * The cut links and the slow nodes that one node knows of. Immutable.
 *
 * @param cut the links that are cut at present
 * @param avoided those, and the links that were cut a short time ago
 * @param unreached while any link is cut, all pairs of running nodes of which one does not reach
 *     the other. The links of a cut between sites are reported one by one.
 * @param slow the nodes that are slow, or were a short time ago
 * @param catchingUp the peers that receive data to catch up
 * @param isSelfSlow whether this node is slow at present
 */
public record Links(
    Set<Link> cut,
    Set<Link> avoided,
    Set<Link> unreached,
    Set<Integer> slow,
    Set<Integer> catchingUp,
    boolean isSelfSlow) {

  /** A whole network without slow nodes. */
  static final Links WHOLE = new Links(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), false);

  /** The link between two nodes, with the lower id first. */
  public record Link(int low, int high) {

    /** Returns the link between two nodes, given in any order. */
    public static Link of(int one, int other) {
      return new Link(Math.min(one, other), Math.max(one, other));
    }
  }

  /** Whether a link between a member of a group and another member or a follower is avoided. */
  boolean divides(GroupView group) {
    return !avoided.isEmpty()
        && group.membership().members().stream()
            .anyMatch(member -> handicap(member.nodeId(), false, group) > 0);
  }

  /**
   * Ranks a member as the master of a group; the lowest number is best. Cut links to members count
   * most, then those to followers, and then slowness, which stops no client.
   */
  long handicap(int node, boolean isSlow, GroupView group) {
    long handicap = isSlow ? 1 : 0;
    for (Link link : avoided) {
      int other = link.low == node ? link.high : link.low;
      if (link.low != node && link.high != node) {
        continue;
      }
      if (group.membership().contains(other)) {
        handicap += 1L << 32;
      } else if (group.peers().containsKey(other)) {
        handicap += 2;
      }
    }
    for (Member other : unreached.isEmpty() ? List.<Member>of() : group.membership().members()) {
      Link link = Link.of(node, other.nodeId());
      handicap += unreached.contains(link) && !avoided.contains(link) ? 1L << 32 : 0;
    }
    return handicap;
  }
}
