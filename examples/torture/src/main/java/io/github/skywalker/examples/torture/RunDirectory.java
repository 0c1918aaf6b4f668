package io.github.skywalker.examples.torture;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The directory of a run. It is empty before the run begins, so all files in it belong to the run
 * and can be deleted.
 *
 * @param path the path
 * @param isNew whether the directory was created for the run
 */
record RunDirectory(Path path, boolean isNew) {

  /** Creates a new temporary directory. */
  static RunDirectory temporary() throws IOException {
    return new RunDirectory(Files.createTempDirectory("torture-"), true);
  }

  /**
   * Uses an empty directory, or creates it.
   *
   * @throws IOException if the path is not a directory, or the directory is not empty; nothing is
   *     changed in that case
   */
  static RunDirectory at(Path path) throws IOException {
    if (Files.notExists(path)) {
      return new RunDirectory(Files.createDirectories(path), true);
    }
    if (!Files.isDirectory(path)) {
      throw new IOException("--directory: " + path + " is not a directory");
    }
    try (Stream<Path> entries = Files.list(path)) {
      if (entries.findAny().isPresent()) {
        throw new IOException(
            "--directory: " + path + " is not empty. Choose a new or empty directory.");
      }
    }
    return new RunDirectory(path, false);
  }

  /** Deletes all files of the run. Keeps the directory itself if it existed before the run. */
  void delete() throws IOException {
    if (isNew) {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    } else {
      MoreFiles.deleteDirectoryContents(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
