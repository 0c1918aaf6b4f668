package io.github.skywalker.paxos.backup;

import io.github.skywalker.paxos.group.copy.SavedGroup;
import java.util.List;
import java.util.SortedSet;

/**
 * The content of a backup, or of the data directories of the surviving nodes.
 *
 * @param id identifies the content: equal for equal content only
 * @param clusterName the name of the former cluster
 * @param groups the state of each group, ordered by id
 * @param highestBoot the highest boot count in the tables of origins
 * @param usedNodeIds the ids of the nodes that have proposed the values after the checkpoints
 * @param reports describes the groups for the user
 */
record SavedCluster(
    String id,
    String clusterName,
    List<SavedGroup> groups,
    int highestBoot,
    SortedSet<Integer> usedNodeIds,
    List<Restore.Group> reports) {

  /** Returns the same cluster with other groups. */
  SavedCluster with(List<SavedGroup> others) {
    return new SavedCluster(id, clusterName, others, highestBoot, usedNodeIds, reports);
  }

  /** Returns the part that a witness gets. */
  SavedCluster withoutMachines() {
    return with(groups.stream().map(SavedGroup::withoutMachines).toList());
  }

  /** Throws {@link IllegalArgumentException} if a new cluster would have the former name. */
  void requireOtherName(String newName) {
    if (newName.equals(clusterName)) {
      throw new IllegalArgumentException(
          "The new cluster needs another name than the former one, \""
              + newName
              + "\". Otherwise nodes of the two clusters could connect to each other.");
    }
  }

  long bytes() {
    return groups.stream().mapToLong(SavedGroup::bytes).sum();
  }
}
