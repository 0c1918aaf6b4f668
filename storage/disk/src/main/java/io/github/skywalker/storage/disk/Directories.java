package io.github.skywalker.storage.disk;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.github.skywalker.util.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and creates the directories that an operator names. They may be symbolic links. */
public final class Directories {

  private static final Logger log = LoggerFactory.getLogger(Directories.class);

  private Directories() {}

  /**
   * Returns the absolute path of a directory on a command line, without {@code .} and {@code ..}.
   * As in the operating system, {@code link/..} is the parent of the link's target. The directory
   * need not exist.
   *
   * @throws IOException if the path leads through a file, or through a link without a target
   */
  public static Path resolve(Path given) throws IOException {
    Path absolute = given.toAbsolutePath();
    Path resolved = requireNonNull(absolute.getRoot());
    for (Path name : absolute) {
      if (name.toString().equals("..")) {
        requireNoObstacle(resolved);
        Path child = Files.isSymbolicLink(resolved) ? resolved.toRealPath() : resolved;
        resolved = requireNonNullElse(child.getParent(), child);
      } else if (!name.toString().equals(".")) {
        resolved = resolved.resolve(name);
      }
    }
    requireNoObstacle(resolved);
    return resolved;
  }

  /**
   * Like {@link #resolve(Path)}, for a directory that may have data. Versions up to 0.2.0 have read
   * {@code link/..} as the directory that contains the link. Data in that place is still used,
   * because a node must not start without its votes.
   *
   * @param marker the relative path of a file that shows that the directory has data
   * @throws IOException also if both places have data
   */
  public static Path resolve(Path given, String marker) throws IOException {
    Path resolved = resolve(given);
    Path former = given.toAbsolutePath().normalize();
    if (!Files.exists(former.resolve(marker))) {
      return resolved;
    }
    if (!Files.exists(resolved.resolve(marker))) {
      log.warn(
          "{} leads to {}, but the data is in {}, which is used. Name that directory instead.",
          given,
          resolved,
          former);
      return former;
    }
    if (!Files.isSameFile(former, resolved)) {
      throw new IOException(
          String.format(
              "%s can mean %s or %s, and both have data. Name one of them without \"..\".",
              given, resolved, former));
    }
    return resolved;
  }

  /** Creates a directory and its missing parents, for their owner only. */
  public static void create(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      requireNoObstacle(directory.toAbsolutePath());
      PrivateFiles.createDirectories(directory);
    }
  }

  /** Checks that the longest existing part of an absolute path is a directory. */
  private static void requireNoObstacle(Path path) throws IOException {
    Path existing = path;
    while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = existing.getParent();
    }
    if (existing == null || Files.isDirectory(existing)) {
      return;
    }
    String reason =
        Files.exists(existing)
            ? " is not a directory; name a directory"
            : " is a symbolic link to "
                + Files.readSymbolicLink(existing)
                + ", which is missing or inaccessible; create that directory, or mount its volume";
    throw new FileSystemException(null, null, existing + reason);
  }
}
