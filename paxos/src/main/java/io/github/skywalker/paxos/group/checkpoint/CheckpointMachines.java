package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The machines of a group at the instance of a checkpoint. A checkpoint contains the state of each
 * machine that has executed values. So a machine that it does not contain is empty at its instance.
 *
 * <p>The names of the files in a checkpoint show which machines it contains. For a machine without
 * files or without values, there is an empty file beside the directories of the machines: a
 * <em>mark</em>. Checkpoints of version 0.1.0 have no marks. In a checkpoint that this node has
 * written with 0.1.0, a machine without files has an empty directory.
 *
 * <p>All sets are sorted, so that simulations can be repeated.
 *
 * @param contained the machines in the checkpoint
 * @param unused those of them that have not executed any value
 * @param unproven those of them that may be missing on other nodes; see {@link NewMachines}
 */
public record CheckpointMachines(
    Set<Integer> contained, Set<Integer> unused, Set<Integer> unproven) {

  /** The mark of a machine that has executed values and has written no files. */
  private static final String EMPTY = "empty";

  /** The mark of a machine that has not executed any value. */
  private static final String UNUSED = "unused";

  /** The mark of a machine that has not executed any value, and may be missing on other nodes. */
  private static final String NEW = "new";

  private static final Pattern NAME =
      Pattern.compile("machine-(\\d{1,9})(?:/.*|\\.(" + EMPTY + "|" + UNUSED + "|" + NEW + "))");

  /** Copies the sets. */
  public CheckpointMachines {
    contained = Collections.unmodifiableSet(new TreeSet<>(contained));
    unused = Collections.unmodifiableSet(new TreeSet<>(unused));
    unproven = Collections.unmodifiableSet(new TreeSet<>(unproven));
  }

  /** Reads the machines of a checkpoint. */
  public static CheckpointMachines of(GroupCheckpoints checkpoints, long instance)
      throws IOException {
    return of(checkpoints.manifest(instance), checkpoints.machines(instance));
  }

  /** Reads the machines from the names of the files in a manifest, and from the directories. */
  static CheckpointMachines of(CheckpointManifest manifest, Set<Integer> directories) {
    Set<Integer> contained = new TreeSet<>(directories);
    Set<Integer> unused = new TreeSet<>();
    Set<Integer> unproven = new TreeSet<>();
    for (CheckpointManifest.Item file : manifest.files()) {
      Matcher name = NAME.matcher(file.name());
      if (name.matches()) {
        int machine = Integer.parseInt(name.group(1));
        String mark = name.group(2);
        contained.add(machine);
        if (UNUSED.equals(mark) || NEW.equals(mark)) {
          unused.add(machine);
        }
        if (NEW.equals(mark)) {
          unproven.add(machine);
        }
      }
    }
    return new CheckpointMachines(contained, unused, unproven);
  }

  /** Returns whether the checkpoint contains a machine. */
  public boolean contains(int machine) {
    // If there is no machine at all, the checkpoint is of an earlier version, and its machines have
    // written no files.
    return contained.isEmpty() || contained.contains(machine);
  }

  /**
   * Writes the marks.
   *
   * @param checkpoint the directory of a new checkpoint, with the files of all machines
   */
  void mark(Disk disk, Path checkpoint) throws IOException {
    for (int machine : contained) {
      if (unproven.contains(machine)) {
        mark(disk, checkpoint, machine, NEW);
      } else if (unused.contains(machine)) {
        mark(disk, checkpoint, machine, UNUSED);
      } else if (!hasFiles(disk, GroupCheckpoints.machineDirectory(checkpoint, machine))) {
        mark(disk, checkpoint, machine, EMPTY);
      }
    }
  }

  private static void mark(Disk disk, Path checkpoint, int machine, String mark)
      throws IOException {
    disk.open(checkpoint.resolve("machine-" + machine + "." + mark)).close();
  }

  private static boolean hasFiles(Disk disk, Path directory) throws IOException {
    if (!disk.exists(directory)) {
      return false;
    }
    for (String name : disk.list(directory)) {
      Path path = directory.resolve(name);
      if (disk.kind(path) != Disk.Kind.DIRECTORY || hasFiles(disk, path)) {
        return true;
      }
    }
    return false;
  }
}
