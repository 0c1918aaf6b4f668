package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files that a checkpoint shares with the machines, with their stamps at its creation. A
 * machine that writes to such a file destroys the checkpoint. Rule C26. Thread: any.
 *
 * @param haveChecksums whether a machine knows the checksum of a file, and so has finished writing
 *     it
 */
public record LinkedFiles(
    long instance, int replacements, Map<String, Disk.Stamp> stamps, boolean haveChecksums) {
  public static final LinkedFiles NONE = new LinkedFiles(0, 0, Map.of(), false);

  /** Finds the linked files in the directory of a new checkpoint. It reads no content. */
  public static LinkedFiles of(
      GroupCheckpoints checkpoints,
      long instance,
      Path checkpoint,
      Collection<Integer> machines,
      DeclaredFiles declared)
      throws IOException {
    Disk disk = checkpoints.disk;
    if (!disk.hasStamps()) {
      return NONE;
    }
    Map<String, Disk.Stamp> stamps = new HashMap<>();
    boolean haveChecksums = false;
    for (int machine : machines) {
      for (String name : WrittenFiles.names(checkpoints, checkpoint, machine)) {
        Path file = checkpoint.resolve(name);
        Disk.Stamp stamp = disk.hasOtherNames(file) ? disk.stamp(file) : null;
        if (stamp != null) {
          stamps.put(name, stamp);
          haveChecksums |= declared.isImmutable(name) && declared.crc32c(name).isPresent();
        }
      }
    }
    int replacements =
        checkpoints.replacements() + (checkpoints.instances().contains(instance) ? 1 : 0);
    return stamps.isEmpty()
        ? NONE
        : new LinkedFiles(instance, replacements, Map.copyOf(stamps), haveChecksums);
  }

  public boolean isEmpty() {
    return stamps.isEmpty();
  }

  /** Returns whether the group still has this checkpoint. */
  public boolean exist(GroupCheckpoints checkpoints) {
    return checkpoints.instances().contains(instance) && checkpoints.replacements() == replacements;
  }

  /** Returns the name of a file with another content; null if there is none. */
  public @Nullable String findChanged(GroupCheckpoints checkpoints) throws IOException {
    if (isEmpty() || !exist(checkpoints)) {
      return null;
    }
    for (Map.Entry<String, Disk.Stamp> file : new TreeMap<>(stamps).entrySet()) {
      String name = file.getKey();
      Disk.Stamp now = checkpoints.disk.stamp(checkpoints.directoryOf(instance).resolve(name));
      if (now != null && !now.equals(file.getValue())) {
        try {
          checkpoints.verify(checkpoints.manifest(instance), item -> item.name().equals(name));
        } catch (DamagedException changed) {
          return exist(checkpoints) ? name : null;
        }
      }
    }
    return null;
  }
}
