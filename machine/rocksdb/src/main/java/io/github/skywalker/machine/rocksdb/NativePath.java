package io.github.skywalker.machine.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The path under which RocksDB finds a directory.
 *
 * <p>RocksDB receives a path in the modified UTF-8 of JNI. For a character above U+FFFF, these are
 * other bytes than the file system has. Such a path is replaced by one that leads through a
 * symbolic link in the temporary directory. The link exists until {@link #close}.
 */
final class NativePath implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NativePath.class);

  private final Path path;
  private final @Nullable Path link;

  private NativePath(Path path, @Nullable Path link) {
    this.path = path;
    this.link = link;
  }

  /**
   * Returns a path for a directory.
   *
   * @param directory need not exist; its last name must be ASCII
   */
  static NativePath of(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    if (isUsable(absolute)) {
      return new NativePath(directory, null);
    }
    try {
      Path link = linkTo(absolute.resolveSibling(""));
      return new NativePath(link.resolve(absolute.getFileName()), link);
    } catch (IOException failure) {
      throw new RocksFailure(
          RocksFailure.Kind.OTHER,
          "its path has a character above U+FFFF, so RocksDB needs a symbolic link to it in the"
              + " temporary directory. Name another data directory, or another temporary directory"
              + " with -Djava.io.tmpdir. The error was: "
              + failure,
          failure);
    }
  }

  private static boolean isUsable(Path path) {
    return path.toString().codePoints().allMatch(Character::isBmpCodePoint);
  }

  /** Creates the link in a directory of its own, which other users cannot change. */
  private static Path linkTo(Path target) throws IOException {
    Path own = Files.createTempDirectory("rocksdb-").toAbsolutePath();
    try {
      if (!isUsable(own)) {
        throw new IOException(own + " has such a character too");
      }
      return Files.createSymbolicLink(own.resolve("data"), target);
    } catch (IOException failure) {
      Files.delete(own);
      throw failure;
    }
  }

  /** Returns the path for RocksDB. */
  @Override
  public String toString() {
    return path.toString();
  }

  @Override
  public void close() {
    if (link != null) {
      try {
        Files.deleteIfExists(link);
        Files.deleteIfExists(link.resolveSibling(""));
      } catch (IOException failure) {
        log.warn("The unused link {} cannot be deleted: {}", link, failure.toString());
      }
    }
  }
}
