package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import java.util.List;

/** Converts members between the API and the messages. */
public final class Members {
  private Members() {}

  /**
   * Reads a member.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Member read(io.github.skywalker.proto.Member member) {
    return new Member(member.getNode(), member.getHost(), member.getPort());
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
}
