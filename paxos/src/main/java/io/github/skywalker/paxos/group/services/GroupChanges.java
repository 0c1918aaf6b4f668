package io.github.skywalker.paxos.group.services;

import io.github.skywalker.api.Membership;

/** The changes in a group that its node must act on. Thread: group loop. */
public interface GroupChanges {

  /** The membership changed: the node connects to the members that are new. */
  void membersChanged(Membership membership);

  /** The group has another master. */
  void masterChanged();
}
