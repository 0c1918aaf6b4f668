package io.github.skywalker.examples.service.files;

import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A lock file that keeps other processes out of a data directory. Take the lock before opening a
 * database in the directory. Otherwise a database that another process has open would fail to open,
 * count as damaged, and be deleted.
 */
public final class DataLock implements AutoCloseable {

  private final FileChannel channel;

  private DataLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Takes the lock of a directory, and creates the directory if it does not exist.
   *
   * @throws IOException if another process holds the lock
   */
  public static DataLock take(Path directory) throws IOException {
    DataPaths.create(directory);
    Path file = directory.resolve("lock");
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (tryLock(channel) == null) {
      channel.close();
      throw new IOException(
          "Another process uses the data directory "
              + directory
              + ". Stop that process, or choose another data directory.");
    }
    return new DataLock(channel);
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException heldByThisProcess) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
