package io.github.skywalker.paxos.group.services;

import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import java.util.List;

/** The nodes and their replicas, as heartbeats have reported them. Thread: any. */
public interface PeerFacts {
  /** Returns the connected nodes that have sent a heartbeat, in order. */
  List<Integer> nodes();

  /** Returns whether a node is this one, or is connected and was heard from within the lease. */
  boolean isUp(int node);

  /**
   * Returns whether a node is this one, or its process with a boot count was heard before a time.
   */
  boolean hasRunSince(int node, int boot, long nanos);

  /** Returns the replica of a group on a node, which need not have one. */
  ReplicaFacts find(int node, int group);
}
