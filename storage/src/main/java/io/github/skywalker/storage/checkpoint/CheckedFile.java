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
  private final Disk disk;
  private final Path directory;
  private final String name;
  private volatile boolean exists;

  CheckedFile(Disk disk, Path directory, String name) {
    this.disk = disk;
    this.directory = directory;
    this.name = name;
  }

  /** Notes a name in the directory, so that a file that is absent costs no access to the disk. */
  void listed(String found) {
    if (found.equals(name)) {
      exists = true;
    }
  }

  /** Replaces the content durably. */
  public void write(byte[] content) throws IOException {
    DurableFiles.createDirectories(disk, directory);
    DurableFiles.write(disk, directory.resolve(name), withChecksum(content));
    exists = true;
  }

  /** Replaces the content. After a power cut, the file may be missing or damaged. */
  public void writeWithoutSync(byte[] content) throws IOException {
    DurableFiles.createDirectories(disk, directory);
    delete();
    try (Disk.DiskFile file = disk.open(directory.resolve(name))) {
      exists = true;
      file.write(ByteBuffer.wrap(withChecksum(content)), 0);
    }
  }

  private static byte[] withChecksum(byte[] content) {
    ByteBuffer all = ByteBuffer.allocate(content.length + Integer.BYTES);
    return all.put(content).putInt(Checksum.of(content)).array();
  }

  /** Deletes the file if it exists, without a sync. */
  public void delete() throws IOException {
    if (exists && disk.exists(directory.resolve(name))) {
      disk.delete(directory.resolve(name));
    }
    exists = false;
  }

  /**
   * Returns the content; no bytes if the file does not exist.
   *
   * @throws DamagedException if the file is damaged
   */
  public byte[] read() throws IOException {
    byte[] all = exists ? DurableFiles.read(disk, directory.resolve(name)) : null;
    if (all == null) {
      return new byte[0];
    }
    int length = all.length - Integer.BYTES;
    if (length < 0 || ByteBuffer.wrap(all).getInt(length) != Checksum.of(all, length)) {
      throw new DamagedException(directory.resolve(name) + " has a wrong checksum");
    }
    return Arrays.copyOf(all, length);
  }
}
