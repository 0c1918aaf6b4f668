package io.github.skywalker.simulation;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Silent errors of a disk. The default methods have none. */
public interface DiskCorruption {

  /** Returns the range that a write really changes. Without an error, this is the intended one. */
  default FileRange written(FileRange meant) {
    return meant;
  }

  /**
   * Returns a page that is replaced in the result of a read; null without an error.
   *
   * @throws IOException if the disk reports that it cannot read the range
   */
  default @Nullable Misread read(FileRange meant) throws IOException {
    return null;
  }

  /** A range of bytes in a file. */
  record FileRange(Path file, long position, int length) {}

  /**
   * A page that is read wrongly.
   *
   * @param position the position of the page
   * @param from the range that is read instead; null for an earlier content of the same page
   */
  record Misread(long position, @Nullable FileRange from) {}
}
