package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.paxos.runtime.NodeResources;

/** The options of a group on a witness, which does not know those of the full replicas. */
public final class WitnessGroup {

  private static final int LEAST_BYTES = 1 << 10;
  private static final int CHECKPOINTS_IN_A_SEGMENT = 4;

  private WitnessGroup() {}

  /**
   * Sets options that fit any group. With an election, an acceptor only refuses more. Fast failover
   * has an effect only if all full members have it too (Rule F1). The limits of values apply only
   * to proposers. Checkpoints are frequent, because they hold only the built-in state.
   */
  public static GroupOptions.Builder configure(GroupOptions.Builder group, NodeResources node) {
    int segmentBytes = node.world().segmentBytes(node.options());
    return group
        .machine(new NoMachine())
        .useMaster(true)
        .fastFailover(true)
        .maxProposalBytes(LEAST_BYTES)
        .maxValueBytes(LEAST_BYTES)
        .checkpointBytes(Math.max(LEAST_BYTES, segmentBytes / CHECKPOINTS_IN_A_SEGMENT))
        .keptInstances(0);
  }
}
