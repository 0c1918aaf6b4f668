package io.github.skywalker.paxos.backup;

import java.io.IOException;
import java.util.Collections;
import java.util.SortedSet;

/**
 * The node that a backup reads. {@link ClusterBackup#of(io.github.skywalker.api.Node)} reads a node
 * in the same process. Implement this interface to read a node through a protocol of your own.
 */
public interface BackupSource {

  /** Returns the name of the cluster. */
  String clusterName() throws IOException;

  /** Returns the groups that are open on the node. */
  SortedSet<Integer> groups() throws IOException;

  /**
   * Takes a checkpoint of a group that contains everything that was acknowledged before the call;
   * see {@link ClusterBackup#checkpoint}.
   *
   * @return the instance of the checkpoint; 0 if the group has not executed anything
   */
  long checkpoint(int group) throws IOException;

  /**
   * Reads a piece of a checkpoint; see {@link
   * io.github.skywalker.api.ClusterControl#readCheckpoint}. Also pass the reads of {@link
   * io.github.skywalker.api.ClusterControl#LOG_FILE} on to the node: a backup of groups with
   * messages needs them.
   *
   * @return the piece; shorter than requested at the end of the file, and empty after it
   */
  byte[] read(int group, long instance, int file, long offset, int length) throws IOException;

  /**
   * Returns {@link io.github.skywalker.api.ClusterControl#backupStamp}, at a time after the last
   * {@link #checkpoint}. Default: an empty text, so the service's guard is not asked.
   *
   * @throws IOException if the service refuses a backup
   */
  default String stamp() throws IOException {
    return "";
  }

  /** Returns the groups that are open on connected nodes but not on this one. Default: none. */
  default SortedSet<Integer> otherGroups() throws IOException {
    return Collections.emptySortedSet();
  }

  /**
   * Returns whether the node belongs to a managed cluster. If so, {@link #checkpoint} and {@link
   * #read} must reach the groups of all nodes; see {@link
   * io.github.skywalker.api.Catalog#checkpoint}. Default: false.
   */
  default boolean isManaged() throws IOException {
    return false;
  }
}
