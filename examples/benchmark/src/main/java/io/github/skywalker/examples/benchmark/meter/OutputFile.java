package io.github.skywalker.examples.benchmark.meter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that a measurement writes at its end. */
public final class OutputFile {

  private OutputFile() {}

  /** Checks before a long run that the file of an option has a place. */
  public static void check(String option, Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory) || Files.isDirectory(file)) {
      throw new IOException(option + " must name a file in a directory that exists; got " + file);
    }
  }
}
