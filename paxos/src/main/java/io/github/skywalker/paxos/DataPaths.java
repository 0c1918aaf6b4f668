package io.github.skywalker.paxos;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.runtime.OlderCluster;
import io.github.skywalker.paxos.runtime.SystemWorld;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.storage.disk.Directories;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import io.github.skywalker.util.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds, inspects and prepares data directories before a node starts, with the same rules as the
 * node and the command {@code skywalker}.
 *
 * <p>Thread: any. All methods block.
 */
public final class DataPaths {

  /** The name of a file that every data directory of a node has. */
  public static final String NODE_FILE = NodeDirectory.META;

  private DataPaths() {}

  /**
   * Returns the absolute path of a directory on a command line, without {@code .} and {@code ..}.
   * As in the operating system, {@code link/..} is the parent of the link's target. The directory
   * need not exist.
   *
   * @throws IOException if the path leads through a file, or through a link without a target
   */
  public static Path resolve(Path given) throws IOException {
    return Directories.resolve(given);
  }

  /**
   * Like {@link #resolve(Path)}, for a directory that may have data. If only the directory that
   * {@link Path#normalize} names has data, returns that one and logs a warning.
   *
   * @param marker the relative path of a file that shows that the directory has data, such as
   *     {@link #NODE_FILE}
   * @throws IOException also if both directories have data
   */
  public static Path resolve(Path given, String marker) throws IOException {
    return Directories.resolve(given, marker);
  }

  /**
   * Creates a directory and its missing parents, for their owner only. Those that exist keep their
   * modes. Accepts a symbolic link to a directory.
   *
   * @throws IOException if the path leads through a file, or through a link without a target
   */
  public static void create(Path directory) throws IOException {
    Directories.create(directory);
  }

  /**
   * Like {@link #create}, but also makes an existing directory private. Use it for a directory
   * whose whole content belongs to your program.
   */
  public static void createPrivate(Path directory) throws IOException {
    create(directory);
    PrivateFiles.restrict(directory);
  }

  /**
   * Creates an empty file that only its owner can read, and returns it.
   *
   * @throws java.nio.file.FileAlreadyExistsException if it exists
   */
  public static Path createFile(Path file) throws IOException {
    return Files.createFile(file, PrivateFiles.forFile(file));
  }

  /** Returns the id of the node that a data directory belongs to; 0 if it belongs to none. */
  public static int nodeId(Path directory) throws IOException {
    return NodeDirectory.storedNodeId(new FileDisk(), directory);
  }

  /**
   * Gives an empty data directory to a node with static groups. Afterwards, the program may add
   * files of its own. Changes nothing in a directory that this node has already.
   *
   * @throws IOException if the directory is in use, belongs to another node or cluster, or has
   *     other files
   */
  public static void format(Path directory, String clusterName, int nodeId) throws IOException {
    World world = new SystemWorld();
    NodeDirectory.claim(world.disk(), directory, clusterName, nodeId, world.freshDataId());
  }

  /**
   * Fails like {@link PaxosNode#start(NodeOptions)} if the data directory has a format of an
   * earlier release, and its cluster still runs in such a format. Changes nothing. Call it before
   * you open or convert the files of the machines of static groups, so that the earlier release
   * finds them unchanged. With such a directory, it listens on the node's address for a moment.
   *
   * @param options those of the node; they need no groups if {@link NodeOptions#seeds} has the
   *     peers
   * @throws IOException with the message for the operator
   */
  public static void requireUpgradable(NodeOptions options) throws IOException {
    World world = new SystemWorld();
    OlderCluster.requireStopped(PaxosNode.withNodeId(options, world), world);
  }

  /** Returns whether the node of a data directory has joined a managed cluster. */
  public static boolean isManaged(Path directory) {
    return Files.exists(directory.resolve(NodeDirectory.CLUSTER));
  }

  /** Replaces a small file atomically and durably. Only its owner can read it. */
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
