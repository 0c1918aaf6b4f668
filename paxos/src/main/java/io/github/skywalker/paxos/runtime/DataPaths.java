package io.github.skywalker.paxos.runtime;

import io.github.skywalker.storage.disk.Directories;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Lets a program treat the directories on its command line as the tools of the library do. */
public final class DataPaths {

  /** The name of a file that every data directory of a node has. */
  public static final String NODE_FILE = NodeDirectory.META;

  private DataPaths() {}

  /** See {@link Directories#resolve(Path)}. */
  public static Path resolve(Path given) throws IOException {
    return Directories.resolve(given);
  }

  /** See {@link Directories#resolve(Path, String)}. */
  public static Path resolve(Path given, String marker) throws IOException {
    return Directories.resolve(given, marker);
  }

  /** See {@link Directories#create}. */
  public static void create(Path directory) throws IOException {
    Directories.create(directory);
  }

  /** Returns the id of the node that a data directory belongs to; 0 if it belongs to none. */
  public static int nodeId(Path directory) throws IOException {
    return NodeDirectory.storedNodeId(new FileDisk(), directory);
  }

  /** Gives an empty data directory to a node. Afterwards, the program may add files of its own. */
  public static void format(Path directory, String clusterName, int nodeId) throws IOException {
    World world = new SystemWorld();
    NodeDirectory.open(world.disk(), directory, clusterName, nodeId, world.freshDataId()).close();
  }

  /** Replaces a small file atomically and durably. */
  public static void write(Path file, byte[] content) throws IOException {
    DurableFiles.write(new FileDisk(), file, content);
  }

  /**
   * Returns the name of the cluster that a node's data directory belongs to; empty if it is new.
   */
  public static Optional<String> clusterName(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(NODE_FILE);
    return Files.isRegularFile(file)
        ? Optional.of(NodeMeta.decode(Files.readAllBytes(file), file).clusterName())
        : Optional.empty();
  }
}
