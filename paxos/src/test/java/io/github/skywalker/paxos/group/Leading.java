package io.github.skywalker.paxos.group;

import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.status.GroupView;

/** A master whose machines do not lag. */
public record Leading(GroupView viewForUsers, long roundTripNanos) implements ProposalCheck.Facts {

  Leading(GroupView viewForUsers) {
    this(viewForUsers, 0);
  }

  @Override
  public boolean leads() {
    return true;
  }

  @Override
  public long unappliedBytes() {
    return 0;
  }

  @Override
  public boolean doubtsStoredState() {
    return false;
  }
}
