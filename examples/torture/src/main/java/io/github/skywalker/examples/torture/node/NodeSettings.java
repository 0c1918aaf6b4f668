package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The options of one node.
 *
 * @param self the id of the node, and its address for other nodes
 * @param founding the founding members of the groups; empty on a node that joins later
 * @param seeds the nodes that a joining node contacts first; the join addresses of a managed node
 * @param zone the zone of a managed node, which ignores the ids in these options; empty for a node
 *     with static groups
 * @param groups the number of static groups; their ids are 0, 1, 2, …
 * @param data the data directory
 * @param clients the address for clients
 * @param lease the lease of a master
 * @param proposeTimeout the time limit for a proposal
 * @param diskReserveBytes the free disk space below which the node does not write
 * @param checkpointInstances the number of instances between two checkpoints
 * @param keptInstances the number of instances before the newest checkpoint that stay in the log
 */
public record NodeSettings(
    Member self,
    List<Member> founding,
    List<Member> seeds,
    String zone,
    int groups,
    Path data,
    InetSocketAddress clients,
    Duration lease,
    Duration proposeTimeout,
    long diskReserveBytes,
    long checkpointInstances,
    long keptInstances) {

  /** The largest proposal that a node accepts. */
  public static final int MAX_PROPOSAL_BYTES = 256 << 10;

  /** The size of the files of the log. It is small, so that the tests use many files. */
  private static final int SEGMENT_BYTES = 1 << 20;

  static final String CLUSTER_NAME = "torture";

  /** Returns the options that nodes with static and with managed groups share. */
  NodeOptions.Builder nodeOptions() {
    return NodeOptions.builder()
        .mayFound(true)
        .clusterName(CLUSTER_NAME)
        .dataDirectory(data)
        .lease(lease)
        .segmentBytes(SEGMENT_BYTES)
        .groupLoops(2)
        .diskReserveBytes(diskReserveBytes);
  }

  /** Sets the options that static and managed groups share. */
  GroupOptions.Builder configure(GroupOptions.Builder group, KeyValueMachine machine) {
    return group
        .machine(machine)
        .maxProposalBytes(MAX_PROPOSAL_BYTES)
        .proposeTimeout(proposeTimeout)
        .checkpointInstances(checkpointInstances)
        .keptInstances(keptInstances);
  }
}
