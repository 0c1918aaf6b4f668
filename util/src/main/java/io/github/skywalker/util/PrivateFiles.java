package io.github.skywalker.util;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files from all users but their owner. A private directory also protects the files that
 * RocksDB or a machine writes into it. On a file system without modes, as on Windows, files inherit
 * the rights of their directory. Thread: any.
 */
public final class PrivateFiles {
  private static final Logger log = LoggerFactory.getLogger(PrivateFiles.class);

  private static final String MODE = "unix:mode";
  private static final int GROUP_AND_OTHERS = 0b111_111;
  private static final FileAttribute<?> OF_FILE = attributeOf("rw-------");
  private static final FileAttribute<?> OF_DIRECTORY = attributeOf("rwx------");
  private static final AtomicBoolean hasWarned = new AtomicBoolean();

  private PrivateFiles() {}

  /** Returns the attributes for the creation of a file. */
  public static FileAttribute<?>[] forFile(Path file) {
    return attributes(file, OF_FILE);
  }

  /** Creates a directory and its missing parents. Those that exist keep their modes. */
  public static void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory, attributes(directory, OF_DIRECTORY));
  }

  private static FileAttribute<?> attributeOf(String mode) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
  }

  private static FileAttribute<?>[] attributes(Path path, FileAttribute<?> mode) {
    return hasModes(path) ? new FileAttribute<?>[] {mode} : new FileAttribute<?>[0];
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /**
   * Makes an existing directory private, whose whole content belongs to the caller. If it has
   * another owner, as the mount point of a volume has, its entries become private instead.
   */
  public static void restrict(Path directory) throws IOException {
    if (!hasModes(directory) || tryToRestrict(directory)) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        boolean isOwn = !entry.endsWith("lost+found") && !Files.isSymbolicLink(entry);
        if (isOwn && !tryToRestrict(entry) && !hasWarned.getAndSet(true)) {
          log.warn(
              "Other users may be able to read {}, because its mode cannot be changed. Give it to"
                  + " the user of this process, or restrict the access to its volume.",
              entry);
        }
      }
    }
  }

  /** Keeps the bit setgid, by which the files of a volume get its group. */
  private static boolean tryToRestrict(Path path) throws IOException {
    try {
      int mode = (int) Files.getAttribute(path, MODE);
      if ((mode & GROUP_AND_OTHERS) != 0) {
        Files.setAttribute(path, MODE, mode & ~GROUP_AND_OTHERS);
      }
      return true;
    } catch (FileSystemException refused) {
      log.debug("The mode of {} cannot be changed", path, refused);
      return false;
    }
  }
}
