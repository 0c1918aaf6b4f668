package io.github.skywalker.examples.journey.store;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies the directories of databases. */
final class TestFiles {

  private TestFiles() {}

  /** Copies the files of a directory into another one. */
  static void copy(Path from, Path to) throws IOException {
    for (Path file : MoreFiles.listFiles(from)) {
      Files.copy(file, to.resolve(file.getFileName()));
    }
  }
}
