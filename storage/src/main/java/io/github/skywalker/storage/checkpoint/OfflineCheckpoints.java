package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints of a stopped node, whose data directory is not changed. After a power cut, a
 * checkpoint may be complete only in {@link CheckpointCopies}. It is then restored in a temporary
 * directory, which exists until this object is closed.
 *
 * <p>Not thread-safe.
 */
public final class OfflineCheckpoints implements Closeable {
  private final Disk source = new ReadOnlyDisk();
  private final Path dataDirectory;
  private final CheckpointCopies copies;
  private @Nullable Path temporary;

  /** Reads the copies in a data directory. */
  public OfflineCheckpoints(Path dataDirectory) throws IOException {
    this.dataDirectory = dataDirectory;
    this.copies = CheckpointCopies.openReadOnly(source, dataDirectory);
  }

  public SortedSet<Integer> groups() throws IOException {
    SortedSet<Integer> groups = GroupCheckpoints.groups(source, dataDirectory);
    groups.addAll(copies.groups());
    return groups;
  }

  /** Opens the checkpoints of a group for reading. The result may lack the group's markers. */
  public GroupCheckpoints of(int group) throws IOException {
    GroupCheckpoints stored = GroupCheckpoints.openReadOnly(dataDirectory, group);
    long instance = copies.instanceOf(group);
    CheckpointCopy copy = instance < stored.newest() ? null : copies.read(group);
    if (copy == null || copy.isIn(source, stored.sealedDirectory(instance))) {
      return stored;
    }
    if (temporary == null) {
      temporary = Files.createTempDirectory("skywalker-checkpoints");
    }
    Path restored = GroupCheckpoints.openReadOnly(temporary, group).sealedDirectory(instance);
    Disk target = new FileDisk();
    for (String name : copy.files().keySet()) {
      copy.write(target, restored, name);
    }
    return GroupCheckpoints.openReadOnly(temporary, group);
  }

  @Override
  public void close() throws IOException {
    if (temporary != null) {
      DurableFiles.deleteTree(new FileDisk(), temporary);
      temporary = null;
    }
  }
}
