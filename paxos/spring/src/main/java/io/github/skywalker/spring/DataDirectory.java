package io.github.skywalker.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.util.FileSystemUtils;

/**
 * The data directory of the node, as a bean. A group type that has files keeps them in a
 * subdirectory, which it creates with its first replica. So they end with the node's own files,
 * also in a process that runs alone. Thread: any.
 */
public final class DataDirectory {
  private final Path path;
  private final boolean isTemporary;

  private DataDirectory(Path path, boolean isTemporary) {
    this.path = path;
    this.isTemporary = isTemporary;
  }

  static DataDirectory at(Path path) {
    return new DataDirectory(path, false);
  }

  static DataDirectory temporary() throws IOException {
    return new DataDirectory(Files.createTempDirectory("skywalker-"), true);
  }

  /** Returns the directory. */
  public Path path() {
    return path;
  }

  void deleteIfTemporary() throws IOException {
    if (isTemporary) {
      FileSystemUtils.deleteRecursively(path);
    }
  }
}
