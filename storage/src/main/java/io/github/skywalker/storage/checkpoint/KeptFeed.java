package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The feed of a replica at the moment when its node was closed, with the layout of a checkpoint.
 * The files are not synced: a checksum shows whether they are complete, and a start can do without
 * them. Not thread-safe.
 */
public record KeptFeed(Disk disk, Path directory) {

  static final String NAME = "kept-feed";
  private static final String INDEX = "index";
  private static final int INDEX_BYTES = 2 * Long.BYTES + Integer.BYTES;

  /**
   * The place of a feed in the log.
   *
   * @param instance the last instance whose effects the feed contains
   * @param lastCall the last instance up to it at which the machine of the feed was called
   */
  public record Point(long instance, long lastCall) {}

  /** Makes the directory empty, for the files of a feed. */
  public void begin() throws IOException {
    delete();
    disk.createDirectories(directory);
  }

  /** Completes the kept feed, after its files are written. */
  public void seal(Point point) throws IOException {
    try (Disk.DiskFile file = disk.open(directory.resolve(INDEX))) {
      file.write(indexOf(point), 0);
    }
  }

  /** Returns the place of the kept feed; null if there is none, or it is incomplete or damaged. */
  public @Nullable Point verify() throws IOException {
    byte[] stored = DurableFiles.read(disk, directory.resolve(INDEX));
    if (stored == null || stored.length != INDEX_BYTES) {
      return null;
    }
    ByteBuffer index = ByteBuffer.wrap(stored);
    Point point = new Point(index.getLong(0), index.getLong(Long.BYTES));
    return index.equals(indexOf(point)) ? point : null;
  }

  private ByteBuffer indexOf(Point point) throws IOException {
    ByteBuffer index = ByteBuffer.allocate(INDEX_BYTES);
    index.putLong(point.instance()).putLong(point.lastCall());
    CRC32C checksum = new CRC32C();
    checksum.update(index.array());
    Path files = DurableFiles.parent(directory.resolve(FeedDirectory.STATE));
    if (disk.exists(files)) {
      for (String name : disk.list(files).stream().sorted().toList()) {
        checksum.update(name.getBytes(StandardCharsets.UTF_8));
        var _ = CheckpointFiles.describe(disk, files.resolve(name), name, false, checksum::update);
      }
    }
    return index.putInt((int) checksum.getValue()).flip();
  }

  public void delete() throws IOException {
    DurableFiles.deleteTreeIfExists(disk, directory);
  }
}
