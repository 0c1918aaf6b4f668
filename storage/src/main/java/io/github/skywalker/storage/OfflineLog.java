package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.IdHash;
import io.github.skywalker.storage.disk.OpenFiles;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import io.github.skywalker.util.Progress;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only access to the data directory of a stopped node. No node can start on the directory
 * while it is open.
 */
public final class OfflineLog implements Closeable {

  private final Disk disk = new ReadOnlyDisk();
  private final Path directory;
  private final @Nullable Closeable lock;
  private final NodeMeta meta;
  private final OpenFiles open = new OpenFiles(disk);
  final List<SegmentFile> files = new ArrayList<>();

  /**
   * Opens the data directory.
   *
   * @throws DamagedException if the file that identifies the node is missing or damaged
   * @throws IOException if the directory does not exist, or if a running node uses it
   */
  public OfflineLog(Path dataDirectory) throws IOException {
    directory = dataDirectory.toAbsolutePath().normalize();
    if (!Files.isDirectory(directory)) {
      throw new NotDirectoryException(directory + " is not a directory.");
    }
    lock = lock(directory.resolve(NodeDirectory.LOCK));
    try {
      meta = readMeta();
      if (disk.exists(logDirectory())) {
        files.addAll(SegmentFile.find(logDirectory(), disk.list(logDirectory()), open));
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Locks the data directory. Returns null if there is no lock file, or if it cannot be opened for
   * writing, for example in a read-only file system.
   */
  private @Nullable Closeable lock(Path file) throws IOException {
    if (!disk.exists(file)) {
      return null;
    }
    try {
      return disk.lock(file);
    } catch (FileSystemException readOnly) {
      return null;
    }
  }

  private NodeMeta readMeta() throws IOException {
    NodeMeta stored = NodeDirectory.stored(disk, directory);
    if (stored == null) {
      throw new DamagedException(
          directory
              + " holds no "
              + NodeDirectory.META
              + ", so it is unknown to which node it belongs. If it is a data directory, restore"
              + " the file, or replace the node by a new one with a new id and an empty data"
              + " directory.");
    }
    return stored;
  }

  public Path directory() {
    return directory;
  }

  private Path logDirectory() {
    return directory.resolve(NodeDirectory.LOG);
  }

  public NodeMeta meta() {
    return meta;
  }

  /**
   * Reads the log like a node that starts, and returns its needed records. They can be read until
   * this object is closed.
   *
   * @throws DamagedException if a node would refuse the whole log
   */
  public OfflineRecords records() throws IOException {
    long hash = IdHash.of(meta.dataId());
    if (meta.hasLog() && files.isEmpty()) {
      throw SegmentFile.missing(logDirectory());
    }
    JournalIndex index = new JournalIndex(new SegmentPositions(new MemoryIndex(), hash));
    HighWaterMark.@Nullable SyncedBatch reached = HighWaterMark.read(disk, logDirectory(), hash);
    LogRecovery recovery =
        new LogRecovery(logDirectory(), files, hash, reached, Progress.silent(), index);
    recovery.run(meta.hasLog());
    return new OfflineRecords(index, recovery);
  }

  @Override
  public void close() throws IOException {
    open.close();
    if (lock != null) {
      lock.close();
    }
  }
}
