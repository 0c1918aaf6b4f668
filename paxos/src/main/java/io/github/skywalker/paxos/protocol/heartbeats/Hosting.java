package io.github.skywalker.paxos.protocol.heartbeats;

/** Whether a node has a group, and leads it. Heartbeats report it to the peers. */
public enum Hosting {
  /** The group is open on the node, and may have halted there. The node does not lead it. */
  OPEN,
  /** The node is prepared in a ballot of the group. */
  LEADING,
  /** The group was removed from the node. */
  REMOVED
}
