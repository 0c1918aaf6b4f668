package io.github.skywalker.storage.checkpoint;

import java.util.OptionalInt;

/** The statements of machines about the files of a new checkpoint, by their names in it. */
@FunctionalInterface
public interface DeclaredFiles {
  /** Returns whether a file never changes. */
  boolean isImmutable(String name);

  /** Returns the checksum of an immutable file; empty if it must be read. */
  default OptionalInt crc32c(String name) {
    return OptionalInt.empty();
  }
}
