package io.github.skywalker.storage.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.OperatingSystem;
import io.github.skywalker.util.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real file system. Only the owner can read the files that it creates. Thread: any. */
public final class FileDisk implements Disk {

  /**
   * Windows refuses to replace an open file, and to rename a directory that contains one. Readers,
   * such as a virus scanner, keep a file open only for a moment.
   */
  private static final int RENAME_ATTEMPTS = OperatingSystem.IS_WINDOWS ? 100 : 1;

  private static final Duration RENAME_PAUSE = Duration.ofMillis(20);

  /** Creates an instance. Instances have no state of their own. */
  public FileDisk() {
    Descriptors.readLimit();
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    return new OpenFile(file, CREATE, READ, WRITE);
  }

  /** Unlike {@link Files#exists}, it does not take a file that it may not look up for missing. */
  @Override
  public boolean exists(Path path) throws IOException {
    try {
      path.getFileSystem().provider().checkAccess(path);
      return true;
    } catch (NoSuchFileException missing) {
      return false;
    } catch (IOException failed) {
      for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
        if (Files.isRegularFile(parent)) {
          return false;
        }
      }
      throw failed;
    }
  }

  @Override
  public Kind kind(Path path) throws IOException {
    try {
      BasicFileAttributes found =
          Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return found.isRegularFile() ? Kind.FILE : found.isDirectory() ? Kind.DIRECTORY : Kind.OTHER;
    } catch (NoSuchFileException nothing) {
      return Kind.NOTHING;
    }
  }

  /**
   * Contains the time of the last change because the file system can give the key of a deleted file
   * to a new file.
   */
  private record Identity(@Nullable Object key, FileTime modified) {

    /** Runs twice for each batch of the log, and the generated method is several times slower. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Identity that
          && Objects.equals(key, that.key)
          && modified.equals(that.modified);
    }

    @Override
    public int hashCode() {
      return Objects.hash(key, modified);
    }
  }

  @Override
  @NotInlined
  public @Nullable Object identity(Path file) throws IOException {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return new Identity(found.fileKey(), found.lastModifiedTime());
    } catch (NoSuchFileException nothing) {
      return null;
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.map(path -> path.getFileName().toString()).sorted().toList();
    } catch (IOException e) {
      throw Descriptors.explain(directory, e);
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    Directories.create(directory);
  }

  @Override
  public void makePrivate(Path directory) throws IOException {
    PrivateFiles.restrict(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        return;
      } catch (NoSuchFileException missing) {
        throw missing;
      } catch (FileSystemException refused) {
        if (attempt == RENAME_ATTEMPTS) {
          throw refused;
        }
        pause();
      }
    }
  }

  /** Like the other calls of a disk, it works on an interrupted thread and keeps the interrupt. */
  private static void pause() {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(RENAME_PAUSE.toNanos());
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public boolean link(Path file, Path name) throws IOException {
    try {
      Files.createLink(name, file);
      return true;
    } catch (FileAlreadyExistsException taken) {
      throw taken;
    } catch (FileSystemException | UnsupportedOperationException impossible) {
      return false;
    }
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    try {
      return Files.exists(one) && Files.isSameFile(one, other);
    } catch (NoSuchFileException nothing) {
      return false;
    }
  }

  @Override
  public boolean hasStamps() {
    return true;
  }

  @Override
  public @Nullable Stamp stamp(Path file) throws IOException {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(found.size(), found.lastModifiedTime().to(TimeUnit.NANOSECONDS));
    } catch (NoSuchFileException missing) {
      return null;
    }
  }

  @Override
  public boolean hasOtherNames(Path file) throws IOException {
    return !file.getFileSystem().supportedFileAttributeViews().contains("unix")
        || (int) Files.getAttribute(file, "unix:nlink") > 1;
  }

  @Override
  public void delete(Path file) throws IOException {
    Files.delete(file);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    OpenFile.syncDirectory(directory);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return usableBytesAt(directory);
  }

  @Override
  public long capacityBytes(Path directory) {
    return directory.toFile().getTotalSpace();
  }

  /**
   * Returns the free space. Does not use a {@link java.nio.file.FileStore}, because looking one up
   * opens files.
   */
  public static long usableBytesAt(Path directory) throws IOException {
    long bytes = directory.toFile().getUsableSpace();
    if (bytes == 0 && !Files.exists(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
    return bytes;
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return DirectoryLock.take(file);
  }
}
