package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.node.peers.AddressWarnings;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the members whose present address differs from the one in the log. The address in the log
 * is kept for each member that is not connected. It is also kept for this node, because only the
 * other nodes know whether the new address of this node works. Thread: any.
 */
record AddressUpdate(Member self, Network network) {

  /** Returns the changes that a membership needs; none if it contains the present addresses. */
  List<MembershipChange> missing(Membership now) {
    List<MembershipChange> changes = new ArrayList<>();
    for (Member member : now.members()) {
      Member present = present(member, now);
      if (!present.equals(member)) {
        changes.add(new MembershipChange.Replace(member.nodeId(), present));
      }
    }
    return changes;
  }

  private Member present(Member member, Membership now) {
    if (member.nodeId() != self.nodeId()) {
      return network.presentAddress(member.nodeId()).orElse(member);
    }
    // A node without other members updates its own address, unless the new one is known to be
    // unreachable for other nodes.
    boolean isAlone = now.members().size() == 1;
    return isAlone && AddressWarnings.of(self, now.members(), "NodeOptions.self").isEmpty()
        ? self
        : member;
  }
}
