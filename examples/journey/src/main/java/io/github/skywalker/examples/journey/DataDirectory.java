package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The data directory of a server, as an option of the command line names it. It and each of its two
 * subdirectories may be a mount point or a symbolic link.
 */
record DataDirectory(Path path) {

  private static final String NODE = "paxos";
  private static final String DATABASES = "journey";

  static DataDirectory of(Path given) throws IOException {
    return new DataDirectory(DataPaths.resolve(given, NODE + "/" + DataPaths.NODE_FILE));
  }

  /** Returns the subdirectory of the library. */
  Path node() {
    return path.resolve(NODE);
  }

  /** Returns the name of the cluster that the directory belongs to; empty if it is new. */
  Optional<ClusterName> cluster() throws IOException {
    return DataPaths.clusterName(node()).flatMap(ClusterName::parse);
  }

  /**
   * Checks that the directory has no data. Otherwise a new node would continue to use the databases
   * of another node. The library checks its own subdirectory.
   */
  void requireEmpty() throws IOException {
    requireOnly(path, Set.of(NODE, DATABASES));
    requireOnly(DataPaths.resolve(path.resolve(DATABASES)), Set.of());
  }

  private void requireOnly(Path directory, Set<String> allowed) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> content = Files.list(directory)) {
      for (Path found : content.toList()) {
        String name = found.getFileName().toString();
        if (!name.equals("lost+found") && !allowed.contains(name)) {
          throw new IOException(
              path
                  + " is not empty: it contains "
                  + found
                  + ". Choose an empty or a new directory with --data.");
        }
      }
    }
  }
}
