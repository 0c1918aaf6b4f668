package io.github.skywalker.testkit.sim.world;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory for the files of a run. The machines of users need real files, while all
 * other files of a run are on simulated disks.
 */
@NullMarked
public final class ScratchDirectory implements AutoCloseable {

  private @Nullable Path root;
  private int count;

  /** Returns a new, empty directory. */
  public Path fresh() {
    try {
      if (root == null) {
        root = Files.createTempDirectory("simulation-");
      }
      return Files.createDirectory(root.resolve(Integer.toString(++count)));
    } catch (IOException failure) {
      throw new UncheckedIOException("The simulation needs a temporary directory", failure);
    }
  }

  public static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
      for (Path file : deepestFirst) {
        Files.deleteIfExists(file);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Deletes everything. */
  @Override
  public void close() {
    if (root != null) {
      delete(root);
      root = null;
    }
  }
}
