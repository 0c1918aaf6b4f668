package io.github.skywalker.paxos.group;

import io.github.skywalker.paxos.protocol.life.Copy;

/** The replicas of other nodes, as their heartbeats have reported them. Thread: any. */
public interface PeerCopies {
  /** Returns the replica of a group on a peer, with the last instance that it has learned. */
  Copy find(int node, int group);

  /** Returns whether a peer has reported all its groups, and this one is not among them. */
  boolean lacks(int node, int group);

  /** Returns whether a peer runs, and has reported that its machines of a group do. */
  boolean executes(int node, int group);
}
