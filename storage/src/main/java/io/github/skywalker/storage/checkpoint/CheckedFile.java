package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A file with a checksum in the directory of a group. Most groups never have one.
 *
 * <p>Thread: as for {@link GroupCheckpoints}.
 */
public final class CheckedFile {
  private final GroupCheckpoints group;
  private final String name;

  CheckedFile(GroupCheckpoints group, String name) {
    this.group = group;
    this.name = name;
  }

  private Path path() {
    return group.directory().resolve(name);
  }

  /** Replaces the content durably. */
  public void write(byte[] content) throws IOException {
    DurableFiles.createDirectories(group.disk, group.directory());
    DurableFiles.write(group.disk, path(), withChecksum(content));
    group.markers().setExists(name, true);
  }

  /** Replaces the content. After a power cut, the file may be missing or damaged. */
  public void writeWithoutSync(byte[] content) throws IOException {
    DurableFiles.createDirectories(group.disk, group.directory());
    delete();
    try (Disk.DiskFile file = group.disk.open(path())) {
      group.markers().setExists(name, true);
      file.write(ByteBuffer.wrap(withChecksum(content)), 0);
    }
  }

  private static byte[] withChecksum(byte[] content) {
    ByteBuffer all = ByteBuffer.allocate(content.length + Integer.BYTES);
    return all.put(content).putInt(Checksum.of(content)).array();
  }

  /** Deletes the file if it exists, without a sync. */
  public void delete() throws IOException {
    if (group.markers().exists(name) && group.disk.exists(path())) {
      group.disk.delete(path());
    }
    group.markers().setExists(name, false);
  }

  /**
   * Returns the content; no bytes if the file does not exist.
   *
   * @throws DamagedException if the file is damaged
   */
  public byte[] read() throws IOException {
    byte[] all = group.markers().exists(name) ? DurableFiles.read(group.disk, path()) : null;
    if (all == null) {
      return new byte[0];
    }
    int length = all.length - Integer.BYTES;
    if (length < 0 || ByteBuffer.wrap(all).getInt(length) != Checksum.of(all, length)) {
      throw new DamagedException(path() + " has a wrong checksum");
    }
    return Arrays.copyOf(all, length);
  }
}
