package io.github.skywalker.paxos.group;

import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The versions of the machines on other nodes, as their heartbeats have reported them. Thread: any.
 */
public interface PeerVersions {

  /**
   * One replica on another node.
   *
   * @param founders see {@link GroupView#foundersHash}
   */
  record Reported(VersionReport versions, Participation participation, int founders) {}

  /** Returns the connected nodes. */
  List<Integer> nodes();

  /** Returns whether a node is connected, and was heard from within the lease. */
  boolean isUp(int node);

  /**
   * Returns the report of a node's present process; null if the node is not up, or has not reported
   * the group.
   */
  @Nullable Reported find(int node, int group);

  /** Returns whether a node is a witness, whose vote needs no version. */
  boolean isWitness(int node);

  /** Returns whether all nodes know the entry that raises versions. */
  boolean hasFormat4();
}
