package io.github.skywalker.paxos.runtime.codec;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.PlacedNode;
import java.util.List;
import java.util.stream.Stream;

/** Converts members between the API and the messages. */
public final class Members {
  private Members() {}

  /** Returns the members that a move takes out of its group. */
  public static List<Integer> removedBy(CatalogMove move) {
    return named(move.getFrom(), move.getTo() == 0 ? move.getSecond() : 0);
  }

  /** Returns the nodes that a move makes members. */
  public static List<Integer> addedBy(CatalogMove move) {
    return named(move.getTo(), move.getTo() == 0 ? 0 : move.getSecond());
  }

  private static List<Integer> named(int first, int second) {
    return Stream.of(first, second).filter(node -> node != 0).toList();
  }

  /**
   * Reads a member.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Member read(io.github.skywalker.proto.Member member) {
    return new Member(member.getNode(), member.getHost(), member.getPort());
  }

  /** Like {@link #read(io.github.skywalker.proto.Member)}. */
  public static List<Member> read(List<io.github.skywalker.proto.Member> members) {
    return members.stream().map(Members::read).toList();
  }

  public static boolean isValid(io.github.skywalker.proto.Member member) {
    return member.getNode() >= 1
        && !member.getHost().isBlank()
        && member.getHost().length() <= 255
        && member.getPort() >= 1
        && member.getPort() <= 65_535;
  }

  public static List<Integer> idsOf(Membership membership) {
    return membership.members().stream().map(Member::nodeId).toList();
  }

  /** Returns the first row of a node in the catalog. */
  public static CatalogNode.Builder rowOf(PlacedNode node) {
    return CatalogNode.newBuilder()
        .setMember(node.getMember())
        .setZone(node.getZone())
        .setWitness(node.getWitness())
        .setEphemeral(node.getEphemeral());
  }
}
