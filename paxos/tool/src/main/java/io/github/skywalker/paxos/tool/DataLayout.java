package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Address;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.storage.LogTool;
import io.github.skywalker.storage.disk.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The way in which a service names its cluster, and arranges its data directory. The defaults are
 * those of the command {@code skywalker}: the data directory is that of the node.
 */
public interface DataLayout {

  /** Returns the directory of the library within the data directory of a stopped node. */
  default Path nodeDirectory(Path given) throws IOException {
    return LogTool.findNode(given);
  }

  /**
   * Returns the {@code NodeOptions.clusterName} of a new cluster, which a witness needs.
   *
   * @param given the option {@code --cluster}
   */
  default String clusterName(Restore restore, String given) {
    return given;
  }

  /**
   * Returns the {@code NodeOptions.clusterName} of a managed cluster that {@code restore} or {@code
   * recover} makes.
   *
   * @param former the name of the former cluster
   * @param given the option {@code --cluster}
   * @throws IllegalArgumentException if the former cluster belongs to another service
   */
  default String managedClusterName(String former, String given) {
    return given;
  }

  /**
   * Writes the data directory of a full node of a new cluster, and prints how to start the node.
   */
  default void create(Restore restore, NewNodeFlags node, PrintWriter out) throws IOException {
    Path directory = Directories.resolve(node.data());
    out.printf(
        "Creating node %d of the cluster \"%s\" in %s, with %d groups of the cluster \"%s\"%n",
        node.id(), node.cluster(), directory, restore.groups().size(), restore.formerClusterName());
    out.flush();
    node.write(restore, node.cluster(), directory, out);
    out.printf(
        "Node %d is ready. Start it with the cluster name \"%s\" and the founding members %s.%n",
        node.id(), node.cluster(), node.members());
    out.flush();
  }

  /**
   * Returns how the groups in the backup of a static cluster become managed ones. Default: empty,
   * so that {@code restore-managed} refuses such a backup.
   */
  default Optional<ManagedRestore.Adoption> adoption() {
    return Optional.empty();
  }

  /**
   * Checks the backup of a managed cluster before anything is written. Default: accepts it.
   *
   * @throws IllegalArgumentException if the service cannot use the backup
   */
  default void check(ManagedRestore restore) {}

  /**
   * Writes the data directory of a full node of a new managed cluster, and prints how to start the
   * node.
   *
   * @param data the data directory, as the user has named it
   */
  default void create(ManagedRestore restore, Address node, Path data, PrintWriter out)
      throws IOException {
    Path directory = Directories.resolve(data);
    restore.createNode(node, directory);
    out.printf(
        "Node %s is ready in %s, with %d groups. Start it with the cluster name \"%s\".%n",
        node, directory, restore.groupsOf(node).size(), restore.clusterName());
    out.flush();
  }
}
