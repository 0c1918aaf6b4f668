package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.io.ObjectStreamConstants;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The files that one machine has written for a new checkpoint, to notice a later change. */
public final class WrittenFiles {
  /** A checkpoint may contain the time of its writing, whose text varies by this length. */
  private static final int TIME_TEXT_BYTES = 10;

  private final Disk disk;
  private final Path checkpoint;
  private final int machine;
  private final DeclaredFiles declared;
  private final List<CheckpointManifest.Item> items;

  private WrittenFiles(Disk disk, Path checkpoint, int machine, DeclaredFiles declared)
      throws IOException {
    this.disk = disk;
    this.checkpoint = checkpoint;
    this.machine = machine;
    this.declared = declared;
    this.items = read();
  }

  /** Reads the files of a machine. Of an immutable file, it reads only the size. */
  public static WrittenFiles of(
      GroupCheckpoints checkpoints, Path checkpoint, int machine, DeclaredFiles declared)
      throws IOException {
    return new WrittenFiles(checkpoints.disk(), checkpoint, machine, declared);
  }

  /** Writes the files of a machine. */
  public interface Writer {
    void writeTo(Path directory) throws IOException;
  }

  /** Lets a machine write its files into a {@link GroupCheckpoints#newTrialDirectory}. */
  public static WrittenFiles ofTrial(GroupCheckpoints checkpoints, int machine, Writer writer)
      throws IOException {
    Path trial = checkpoints.newTrialDirectory();
    Path directory = GroupCheckpoints.machineDirectory(trial, machine);
    checkpoints.disk().createDirectories(directory);
    writer.writeTo(directory);
    return of(checkpoints, trial, machine, name -> false);
  }

  /** Returns the names of the regular files of a machine, as a manifest has them. */
  public static List<String> names(GroupCheckpoints checkpoints, Path checkpoint, int machine)
      throws IOException {
    return names(checkpoints.disk(), checkpoint, machine);
  }

  static List<String> names(Disk disk, Path checkpoint, int machine) throws IOException {
    List<String> names = new ArrayList<>();
    addNames(disk, checkpoint, GroupCheckpoints.machinePrefix(machine), names);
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

  private List<CheckpointManifest.Item> read() throws IOException {
    List<CheckpointManifest.Item> found = new ArrayList<>();
    for (String name : names(disk, checkpoint, machine)) {
      if (declared.isImmutable(name)) {
        try (Disk.DiskFile file = disk.open(checkpoint.resolve(name))) {
          found.add(new CheckpointManifest.Item(name, file.size(), 0));
        }
      } else {
        found.add(CheckpointFiles.describe(disk, checkpoint.resolve(name), name, false));
      }
    }
    return found;
  }

  /** Returns the directory of the machine. */
  public Path directory() {
    return GroupCheckpoints.machineDirectory(checkpoint, machine);
  }

  /** Returns the size of all files. */
  public long bytes() {
    return items.stream().mapToLong(CheckpointManifest.Item::size).sum();
  }

  /** Returns whether there are files, and none of them has a byte. */
  public boolean hasOnlyEmptyFiles() {
    return !items.isEmpty() && bytes() == 0;
  }

  /** Returns whether one machine may write two sizes for the same state. */
  public static boolean mayBeOfOneState(long bytes, long otherBytes) {
    return Math.abs(bytes - otherBytes) <= TIME_TEXT_BYTES;
  }

  /** Returns whether the names, sizes and checksums are equal. It does not read the files. */
  public boolean hasContentOf(WrittenFiles other) {
    return Set.copyOf(items).equals(Set.copyOf(other.items));
  }

  /** Returns whether a file begins like the output of an {@link java.io.ObjectOutputStream}. */
  public boolean hasSerializedObjects() throws IOException {
    for (CheckpointManifest.Item item : items) {
      if (item.size() >= Short.BYTES) {
        ByteBuffer start = ByteBuffer.allocate(Short.BYTES);
        try (Disk.DiskFile file = disk.open(checkpoint.resolve(item.name()))) {
          file.read(start, 0);
        }
        if (start.getShort(0) == ObjectStreamConstants.STREAM_MAGIC) {
          return true;
        }
      }
    }
    return false;
  }

  /** Reads the files again, and returns whether they are the same. */
  public boolean isUnchanged() throws IOException {
    return items.equals(read());
  }
}
