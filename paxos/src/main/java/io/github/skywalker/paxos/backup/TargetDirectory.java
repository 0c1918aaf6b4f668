package io.github.skywalker.paxos.backup;

import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty directory that a backup or a restore fills. If that fails, everything in the directory
 * is deleted again.
 */
final class TargetDirectory implements Closeable {

  /** Locked while the directory is filled, so that no node can use it. */
  private static final String LOCK = NodeDirectory.LOCK;

  /**
   * Proves that a backup has begun in the directory, and has never been complete. It is created
   * first, and {@link DurableFiles#write} renames it to the manifest.
   */
  private static final String UNFINISHED = BackupManifest.FILE + DurableFiles.TEMPORARY_SUFFIX;

  private static final Logger log = LoggerFactory.getLogger(TargetDirectory.class);

  private final Disk disk = new FileDisk();
  private final Path path;
  private final boolean isNew;
  private final Closeable lock;
  private boolean complete;

  private TargetDirectory(Path path, boolean isNew, Closeable lock) {
    this.path = path;
    this.isNew = isNew;
    this.lock = lock;
  }

  /**
   * Creates the directory if it does not exist, and locks it.
   *
   * @throws IOException if it is not empty, cannot be written, or is being filled by another
   *     process
   */
  static TargetDirectory open(Path given) throws IOException {
    return open(given, false);
  }

  /** Like {@link #open(Path)}, but also deletes the remains of a backup that was killed. */
  static TargetDirectory openForBackup(Path given) throws IOException {
    return open(given, true);
  }

  private static TargetDirectory open(Path given, boolean isBackup) throws IOException {
    Path path = given.toAbsolutePath().normalize();
    Disk disk = new FileDisk();
    requireEmpty(disk, path, isBackup);
    boolean isNew = !disk.exists(path);
    try {
      DurableFiles.createDirectories(disk, path);
      TargetDirectory target = new TargetDirectory(path, isNew, disk.lock(path.resolve(LOCK)));
      target.begin(isBackup);
      return target;
    } catch (FileSystemException e) {
      String why =
          e.getReason() == null ? "access to " + e.getFile() + " is denied" : e.getReason();
      throw new IOException(path + " cannot be written: " + why, e);
    }
  }

  /** Prepares the locked directory. Unlocks it after a failure. */
  private void begin(boolean isBackup) throws IOException {
    try {
      requireEmpty(disk, path, isBackup); // Another process may have filled it before the lock.
      disk.makePrivate(path);
      if (isBackup) {
        deleteContent(path);
        disk.open(path.resolve(UNFINISHED)).close();
        disk.syncDirectory(path);
      }
    } catch (IOException failed) {
      try (lock) {
        throw failed;
      }
    }
  }

  private static void requireEmpty(Disk disk, Path path, boolean isBackup) throws IOException {
    Disk.Kind kind = disk.kind(path);
    if (kind == Disk.Kind.NOTHING) {
      return;
    }
    if (!disk.exists(path) || !path.toFile().isDirectory()) {
      throw new IOException(path + " is not a directory. Name an empty or a new one.");
    }
    boolean hasRemains = isBackup && disk.exists(path.resolve(UNFINISHED));
    List<String> found =
        disk.list(path).stream()
            .filter(name -> !name.equals("lost+found") && !name.equals(LOCK))
            .filter(name -> !(hasRemains && isWrittenByBackup(name)))
            .toList();
    if (!found.isEmpty()) {
      throw new IOException(
          path
              + " is not empty: it contains "
              + found.get(0)
              + ". Name an empty or a new directory.");
    }
  }

  private static boolean isWrittenByBackup(String name) {
    return name.equals(UNFINISHED)
        || GroupCheckpoints.relativeDirectory(0).startsWith(name)
        || GroupCopier.isLogFile(name);
  }

  Disk disk() {
    return disk;
  }

  Path path() {
    return path;
  }

  /** Checks that some bytes fit on the disk. */
  void requireSpace(long bytes) throws IOException {
    long usable = disk.usableBytes(path);
    if (usable < bytes) {
      throw new IOException(
          String.format(
              "%s needs %s MiB, but its disk has only %s MiB of free space",
              path, mebibytes(bytes), mebibytes(usable)));
    }
  }

  private static long mebibytes(long bytes) {
    return (bytes + (1 << 20) - 1) >> 20;
  }

  /** Keeps the content when this object is closed. */
  void complete() {
    complete = true;
  }

  /** Deletes the content, unless it is complete, and unlocks the directory. */
  @Override
  public void close() throws IOException {
    try {
      if (!complete) {
        deleteContent(path);
        if (disk.exists(path.resolve(UNFINISHED))) {
          disk.delete(path.resolve(UNFINISHED));
        }
      }
      // Deletes the file while holding its lock, so that no lock of another process is deleted.
      disk.delete(path.resolve(LOCK));
      if (!complete && isNew) {
        lock.close(); // Windows can keep the name of a deleted file until the file is closed.
        disk.delete(path);
      }
    } catch (IOException failed) {
      if (complete) {
        log.warn(
            "{} is complete, but its lock file {} cannot be deleted. The file does no harm.",
            path,
            LOCK,
            failed);
      } else {
        log.warn(
            "{} is incomplete, and its files cannot be deleted. Delete the directory.",
            path,
            failed);
      }
    } finally {
      lock.close();
    }
  }

  /** Keeps the lock and the mark {@link #UNFINISHED}, because this process may be killed, too. */
  private void deleteContent(Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      Path each = directory.resolve(name);
      if (disk.kind(each) == Disk.Kind.DIRECTORY) {
        if (!name.equals("lost+found")) {
          deleteContent(each);
          disk.delete(each);
        }
      } else if (!directory.equals(path) || !(name.equals(LOCK) || name.equals(UNFINISHED))) {
        disk.delete(each);
      }
    }
  }
}
