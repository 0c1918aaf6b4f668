package io.github.skywalker.paxos.protocol.heartbeats;

/** How a node takes part in a group. Heartbeats report it to the peers. */
public enum Participation {
  /** The node promises and votes. */
  VOTES,

  /**
   * The node only learns, for a time or for good, because its log is damaged, or another node holds
   * a different chosen value.
   */
  LEARNS,

  /**
   * The group has halted on the node, or was removed from it. As long as the node runs, it is never
   * again prepared in a ballot of an epoch that it has executed. Rule L12.
   */
  ENDED
}
