package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files that one machine has written for a new checkpoint, to notice a later change. */
public record WrittenFiles(
    GroupCheckpoints checkpoints,
    Path checkpoint,
    int machine,
    DeclaredFiles declared,
    List<Item> items) {

  /** Reads the files of a machine. Of an immutable file, it reads only the size. */
  public static WrittenFiles of(
      GroupCheckpoints checkpoints, Path checkpoint, int machine, DeclaredFiles declared)
      throws IOException {
    Disk disk = checkpoints.disk;
    List<Item> found = new ArrayList<>();
    for (String name : names(checkpoints, checkpoint, machine)) {
      if (declared.isImmutable(name)) {
        try (Disk.DiskFile file = disk.open(checkpoint.resolve(name))) {
          found.add(new Item(name, file.size(), 0));
        }
      } else {
        found.add(CheckpointFiles.describe(disk, checkpoint.resolve(name), name, false));
      }
    }
    return new WrittenFiles(checkpoints, checkpoint, machine, declared, found);
  }

  /** Returns the names of the regular files of a machine, as a manifest has them. */
  public static List<String> names(GroupCheckpoints checkpoints, Path checkpoint, int machine)
      throws IOException {
    List<String> names = new ArrayList<>();
    addNames(checkpoints.disk, checkpoint, GroupCheckpoints.machinePrefix(machine), names);
    return names;
  }

  private static void addNames(Disk disk, Path checkpoint, String prefix, List<String> names)
      throws IOException {
    if (disk.kind(checkpoint.resolve(prefix)) != Disk.Kind.DIRECTORY) {
      return;
    }
    for (String name : disk.list(checkpoint.resolve(prefix))) {
      if (disk.kind(checkpoint.resolve(prefix + name)) == Disk.Kind.FILE) {
        names.add(prefix + name);
      } else {
        addNames(disk, checkpoint, prefix + name + "/", names);
      }
    }
  }

  public Path directory() {
    return GroupCheckpoints.machineDirectory(checkpoint, machine);
  }

  /** Reads the files again, and returns whether they are the same. */
  public boolean isUnchanged() throws IOException {
    return items.equals(of(checkpoints, checkpoint, machine, declared).items);
  }
}
