package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The directory with the events of one replica, and the names of its files in checkpoints. Its own
 * files are never synced, and never read by a later process: only their links and copies in
 * checkpoints are durable.
 *
 * <p>Thread: any.
 */
public final class FeedDirectory {
  private static final String NAME = "feed";

  /** The file of a checkpoint with the state of the feed. It is missing if that is empty. */
  public static final String STATE = NAME + "/state";

  private final Disk disk;
  private final Path directory;

  /** Names are not used again, because readers may still use the files of a replaced state. */
  private long created;

  /** Does not use the disk yet. */
  public FeedDirectory(GroupCheckpoints group) {
    this.disk = group.disk();
    this.directory = group.directory().resolve(NAME);
  }

  /** The disk of the group. */
  public Disk disk() {
    return disk;
  }

  /** The place for the feed between a close of the node and its next start. */
  public KeptFeed kept() {
    return new KeptFeed(disk, DurableFiles.parent(directory));
  }

  /** Returns the name of a new file. The first call deletes the files of earlier processes. */
  public synchronized Path newFile() throws IOException {
    if (created == 0) {
      if (disk.exists(directory)) {
        DurableFiles.deleteTree(disk, directory);
      }
      DurableFiles.createDirectories(disk, directory);
    }
    return directory.resolve(Long.toString(++created));
  }

  /** Returns the name, in a manifest, of the file that begins with an event. */
  public static String eventsName(long first) {
    return NAME + "/events-" + first;
  }

  /** Returns the file of a checkpoint that begins with an event. */
  public static Path eventsFile(Path checkpoint, long first) {
    return checkpoint.resolve(eventsName(first));
  }

  /** Creates the directory in a new checkpoint, and writes the state. */
  public void writeState(Path checkpoint, byte[] state) throws IOException {
    disk.createDirectories(checkpoint.resolve(NAME));
    try (Disk.DiskFile file = disk.open(checkpoint.resolve(STATE))) {
      file.write(ByteBuffer.wrap(state), 0);
    }
  }

  /** Reads the state in a checkpoint; no bytes if it has none. */
  public static byte[] readState(Disk disk, Path checkpoint) throws IOException {
    return Objects.requireNonNullElse(
        DurableFiles.read(disk, checkpoint.resolve(STATE)), new byte[0]);
  }
}
