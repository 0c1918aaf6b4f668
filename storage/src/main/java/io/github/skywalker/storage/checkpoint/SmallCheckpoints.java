package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and restores the checkpoints of one group that are durable through {@link
 * CheckpointCopies}. Rule C21.
 *
 * <p>Thread: as for {@link GroupCheckpoints}.
 */
public record SmallCheckpoints(GroupCheckpoints checkpoints, CheckpointCopies copies, Disk disk) {
  private static final Logger log = LoggerFactory.getLogger(SmallCheckpoints.class);

  /** A checkpoint whose copy waits for a sync. */
  public interface Unsealed {
    /** Syncs all copies that wait, unless another group has done so, and renames the directory. */
    CheckpointManifest seal() throws IOException;
  }

  /** Like {@link GroupCheckpoints#begin}, without a sync. */
  public Path begin(long instance, List<Integer> machines) throws IOException {
    Path groups = DurableFiles.parent(checkpoints.directory());
    if (!disk.exists(groups)) {
      DurableFiles.createDirectories(disk, groups); // The markers of all groups rely on it.
    }
    Path taking = checkpoints.takingDirectory(instance);
    checkpoints.discard(taking);
    disk.createDirectories(taking);
    for (int machine : machines) {
      disk.createDirectories(GroupCheckpoints.machineDirectory(taking, machine));
    }
    return taking;
  }

  /**
   * Queues a copy of a new checkpoint. The caller must seal the result, because the copy replaces
   * that of the former checkpoint. It should let other groups queue their copies first.
   *
   * @return null if the checkpoint gets no copy, and needs {@link GroupCheckpoints#seal}
   */
  public @Nullable Unsealed queue(long instance, byte[] state, DeclaredFiles declared)
      throws IOException {
    if (!copies.isAllowed || instance <= checkpoints.newest()) {
      return null;
    }
    Path taking = checkpoints.takingDirectory(instance);
    CheckpointCopy copy =
        CheckpointCopy.read(disk, taking, checkpoints.group(), instance, state, declared);
    if (copy == null) {
      return null;
    }
    copy.write(disk, taking, GroupCheckpoints.MANIFEST);
    CheckpointCopies.Queued queued = copies.add(copy);
    return () -> {
      copies.commit(queued);
      checkpoints.sealCopied(copy.manifest());
      return copy.manifest();
    };
  }

  /**
   * Writes a checkpoint again if its files differ from the copy. Deletes the incomplete earlier
   * checkpoints, because neither their files nor their deletion need to have been synced.
   */
  void restore(CheckpointCopy copy) throws IOException {
    long instance = copy.manifest().instance();
    Path sealed = checkpoints.sealedDirectory(instance);
    if (!copy.isIn(disk, sealed)) {
      log.debug("Group {}: {} is restored from its copy.", checkpoints.label(), sealed);
      Path taking = begin(instance, List.of());
      for (String name : copy.files().keySet()) {
        copy.write(disk, taking, name);
      }
      checkpoints.discard(sealed);
      disk.syncDirectory(checkpoints.directory());
      disk.rename(taking, sealed);
    }
    for (long earlier : checkpoints.instances()) {
      if (earlier < instance && !isComplete(earlier)) {
        checkpoints.delete(earlier);
      }
    }
  }

  private boolean isComplete(long instance) throws IOException {
    try {
      checkpoints.verify(checkpoints.manifest(instance));
      return true;
    } catch (DamagedException incomplete) {
      return false;
    }
  }

  /** Syncs the files of all checkpoints, because their copies are lost. */
  void syncAll() throws IOException {
    for (long instance : checkpoints.instances()) {
      CheckpointFiles.syncTree(disk, checkpoints.directoryOf(instance));
    }
    checkpoints.syncPath();
  }
}
