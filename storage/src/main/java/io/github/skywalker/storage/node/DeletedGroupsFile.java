package io.github.skywalker.storage.node;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the deleted groups of which nothing remains on a node. They are stored as ranges, so
 * the size follows the number of the groups that exist. Rule D10. Not thread-safe.
 */
public record DeletedGroupsFile(@Nullable Disk disk, Path file) {
  private static final int RANGE_BYTES = 2 * Integer.BYTES;

  /**
   * Returns the ranges of the last {@link #write}.
   *
   * @throws DamagedException if the file is damaged
   */
  public int[] read() throws IOException {
    byte[] bytes = disk == null ? null : DurableFiles.read(disk, file);
    if (bytes == null) {
      return new int[0];
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int length = bytes.length - Integer.BYTES;
    if (length % RANGE_BYTES != 0 || in.getInt(length) != Checksum.of(bytes, length)) {
      throw new DamagedException(file + " has a wrong checksum");
    }
    int[] ranges = new int[length / Integer.BYTES];
    in.asIntBuffer().get(ranges);
    return ranges;
  }

  /**
   * Replaces the content durably.
   *
   * @param ranges for each range its first id, and the id after its last one
   */
  public void write(int[] ranges) throws IOException {
    if (disk != null) {
      ByteBuffer out = ByteBuffer.allocate((ranges.length + 1) * Integer.BYTES);
      Arrays.stream(ranges).forEach(out::putInt);
      DurableFiles.write(disk, file, out.putInt(Checksum.of(out.array(), out.position())).array());
    }
  }
}
