package io.github.skywalker.paxos.group;

/** A master that is near its peers, and whose machines do not lag. */
record Leading(GroupView viewForUsers) implements ProposalCheck.Facts {
  @Override
  public boolean leads() {
    return true;
  }

  @Override
  public long unappliedBytes() {
    return 0;
  }

  @Override
  public boolean canHaveTime() {
    return true;
  }

  @Override
  public long roundTripNanos() {
    return 0;
  }
}
