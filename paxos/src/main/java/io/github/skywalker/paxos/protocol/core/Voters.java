package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The members of one membership, and the test for a majority of them. A set of members is a bit set
 * in a long. A member therefore counts once, however often it answers, and any other node does not
 * count: Rule P8.
 */
final class Voters {

  private final int[] nodes;
  private final int majority;

  Voters(Membership membership) {
    this.nodes = membership.members().stream().mapToInt(Member::nodeId).toArray();
    this.majority = membership.majority();
  }

  /** The bit of a node; 0 if it is not a member. */
  long bit(int node) {
    int at = Arrays.binarySearch(nodes, node);
    return at < 0 ? 0 : 1L << at;
  }

  /** The bits of all members. */
  long all() {
    return nodes.length == 0 ? 0 : -1L >>> (Long.SIZE - nodes.length);
  }

  boolean contains(int node) {
    return bit(node) != 0;
  }

  boolean isMajority(long bits) {
    return isMajorityOf(Long.bitCount(bits));
  }

  /** The number of members in the smallest majority. */
  int majority() {
    return majority;
  }

  /** Whether this number of members is a majority. */
  boolean isMajorityOf(int count) {
    return nodes.length > 0 && count >= majority;
  }

  /** The node ids in ascending order; not to be changed. */
  int[] nodes() {
    return nodes;
  }

  /** The ids of the members. */
  IntStream stream() {
    return Arrays.stream(nodes());
  }
}
