package io.github.skywalker.paxos.machines;

import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/**
 * Copies the states of machines that this node does not have from its newest checkpoint to the next
 * one. These machines were removed from the options of the group, or have not been added to them
 * yet. So no state is lost when a release of the application is rolled back and installed again.
 */
final class RemovedMachines {

  private RemovedMachines() {}

  /**
   * Copies the files of some machines.
   *
   * @param to the directory of the next checkpoint
   * @throws IOException if a file cannot be read or written, or is damaged
   */
  static void copy(GroupCheckpoints checkpoints, Set<Integer> machines, Disk disk, Path to)
      throws IOException {
    if (machines.isEmpty()) {
      return;
    }
    CheckpointManifest newest = checkpoints.manifest(checkpoints.newest());
    for (CheckpointManifest.Item file : newest.files()) {
      for (int machine : machines) {
        if (file.name().startsWith("machine-" + machine + "/")) {
          checkpoints.copy(newest.instance(), file, disk, to.resolve(file.name()));
        }
      }
    }
  }
}
