package io.github.skywalker.api;

import java.util.List;

/**
 * A difference between the {@linkplain StateMachine#stateDigest digests} of the replicas of a
 * group. A majority can be wrong, so all replicas keep their states until {@link
 * ClusterControl#resolveDispute} names the right one.
 *
 * <p>A restart can lose the right state, and so can an ephemeral node that closes, because it
 * passes only its checkpoint on. While a group that waits at a command is also in dispute and lacks
 * a member, a new node with a fixed name stays unready, and stops a rollout. Restart the members
 * with their disks, or skip the command, and then end the dispute.
 *
 * @param group the id of the group
 * @param instance the instance after which the states were compared
 * @param machineId the first machine whose digests differ; 0 if the digests are unknown
 * @param replicas the replicas that took part in the comparison, ordered by node id. Empty if the
 *     digests are unknown, as for a difference that version 0.5.0 has found.
 */
public record Dispute(int group, long instance, int machineId, List<Replica> replicas) {

  /** Copies the list. */
  public Dispute {
    replicas = List.copyOf(replicas);
  }

  /**
   * One replica at the time of the comparison.
   *
   * @param nodeId the id of its node
   * @param digest a hash of its digest, in hexadecimal digits
   * @param release the name and checksum of the code of its machines, and the version of the
   *     library
   * @param hasLoadedCheckpoint whether it has started from a checkpoint, or has loaded one since
   * @param isInMinority whether a majority of the full members has one other digest
   */
  public record Replica(
      int nodeId,
      String digest,
      String release,
      boolean hasLoadedCheckpoint,
      boolean isInMinority) {}
}
