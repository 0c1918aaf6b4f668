package io.github.skywalker.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates directories and small files that are durable when the method returns. */
public final class DurableFiles {

  /** The suffix of a file name while the file is written. */
  public static final String TEMPORARY_SUFFIX = ".new";

  private static final Logger log = LoggerFactory.getLogger(DurableFiles.class);

  private DurableFiles() {}

  /** Deletes a directory with all its content. Deletes a link, and not its target. */
  public static void deleteTree(Disk disk, Path directory) throws IOException {
    if (disk.kind(directory) == Disk.Kind.DIRECTORY) {
      for (String name : disk.list(directory)) {
        deleteTree(disk, directory.resolve(name));
      }
    }
    disk.delete(directory);
  }

  /** Like {@link #deleteTree}, but does nothing if the directory does not exist. */
  public static void deleteTreeIfExists(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory)) {
      deleteTree(disk, directory);
    }
  }

  /**
   * Creates a directory and its missing parents, and syncs their names.
   *
   * <p>An existing directory may have been created by a process that was killed before it could
   * sync the name. So the parent of an existing directory is synced too, if this user has access to
   * it.
   */
  public static void createDirectories(Disk disk, Path directory) throws IOException {
    Path last = directory.toAbsolutePath().normalize();
    Deque<Path> missing = new ArrayDeque<>();
    Path path = last;
    while (path != null && !disk.exists(path)) {
      missing.push(path);
      path = path.getParent();
    }
    disk.createDirectories(last);
    for (Path created : missing) {
      disk.syncDirectory(parent(created));
    }
    if (missing.isEmpty() && last.getParent() != null) {
      try {
        disk.syncDirectory(parent(last));
      } catch (AccessDeniedException e) {
        log.debug(
            "The directory {} was not synced, because this user has no access to it.",
            last.getParent());
      }
    }
  }

  /** Replaces a file atomically: writes a temporary file, syncs it, and renames it. */
  public static void write(Disk disk, Path file, byte[] bytes) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX);
    try (Disk.DiskFile open = disk.open(temporary)) {
      open.truncate(0);
      open.write(ByteBuffer.wrap(bytes), 0);
      open.force();
    }
    disk.rename(temporary, file);
    disk.syncDirectory(parent(file));
  }

  /** Returns the content of a small file; null if the file does not exist. */
  public static byte @Nullable [] read(Disk disk, Path file) throws IOException {
    if (!disk.exists(file)) {
      return null;
    }
    try (Disk.DiskFile open = disk.open(file)) {
      ByteBuffer into = ByteBuffer.allocate(Math.toIntExact(open.size()));
      open.read(into, 0);
      return into.array();
    }
  }

  public static Path parent(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IllegalArgumentException(file + " has no parent directory.");
    }
    return parent;
  }
}
