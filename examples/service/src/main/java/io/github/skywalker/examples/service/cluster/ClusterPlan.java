package io.github.skywalker.examples.service.cluster;

import io.github.skywalker.api.TextFile;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Properties;

/**
 * The size and the ports of a cluster on this machine. They are stored in {@code
 * cluster.properties} in the data directory when the cluster is founded, and cannot be changed
 * later.
 *
 * @param data the directory for the data of all nodes
 * @param nodes the number of nodes; their ids are 1, 2, 3, …
 * @param groups the number of groups
 * @param basePort the port on which node 1 listens for other nodes; node 2 uses the next port, and
 *     so on
 * @param isManaged whether the nodes form a managed cluster. Their ids may then differ from 1, 2,
 *     3, …, which number the processes.
 */
public record ClusterPlan(Path data, int nodes, int groups, int basePort, boolean isManaged) {

  /**
   * A service's defaults and limits for a new cluster.
   *
   * @param groups the number of groups if no other is requested
   * @param maxGroups the highest number of groups that the service supports
   * @param basePort the base port if no other is requested
   * @param isManaged whether a new cluster is managed
   */
  public record Defaults(int groups, int maxGroups, int basePort, boolean isManaged) {}

  private static final String FILE = "cluster.properties";
  private static final int DEFAULT_NODES = 3;
  private static final int MAX_NODES = 99;
  private static final String HOST = "127.0.0.1";

  /** Checks the values. The messages name the options of the command line. */
  public ClusterPlan {
    require("--nodes", nodes, 1, MAX_NODES);
    // The client ports must be valid, and different from the ports for nodes.
    require("--base-port", basePort, 1, 65_535 - Addresses.CLIENT_PORT_OFFSET - MAX_NODES);
  }

  private static void require(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          option + " must be between " + least + " and " + most + "; got " + value);
    }
  }

  /**
   * Returns the stored plan of a data directory, or creates a plan.
   *
   * @param nodes the requested number; empty for the stored number, or for the default in a new
   *     directory
   * @throws IllegalArgumentException if a requested value differs from the stored one
   */
  public static ClusterPlan of(
      Path given, OptionalInt nodes, OptionalInt groups, OptionalInt basePort, Defaults defaults)
      throws IOException {
    Path data = DataPaths.resolve(given, FILE);
    Path file = data.resolve(FILE);
    if (!Files.exists(file)) {
      ClusterPlan created =
          new ClusterPlan(
              data,
              nodes.orElse(DEFAULT_NODES),
              groups.orElse(defaults.groups()),
              basePort.orElse(defaults.basePort()),
              defaults.isManaged());
      require("--groups", created.groups(), 1, defaults.maxGroups());
      created.store(file);
      return created;
    }
    Properties stored = new Properties();
    stored.load(new StringReader(TextFile.read(file)));
    int storedNodes = storedValue(file, stored, "nodes", nodes);
    int storedGroups = storedValue(file, stored, "groups", groups);
    require("--groups", storedGroups, 1, defaults.maxGroups());
    return new ClusterPlan(
        data,
        storedNodes,
        storedGroups,
        storedValue(file, stored, "base-port", basePort),
        Boolean.parseBoolean(stored.getProperty("managed")));
  }

  private static int storedValue(Path file, Properties stored, String name, OptionalInt requested) {
    int value;
    try {
      value = Integer.parseInt(stored.getProperty(name, "").trim());
    } catch (NumberFormatException unreadable) {
      throw new IllegalArgumentException(
          file
              + " has no number for "
              + name
              + ". Correct the file, or choose another directory with"
              + " --data.",
          unreadable);
    }
    if (requested.orElse(value) != value) {
      throw new IllegalArgumentException(
          "The cluster in "
              + file.getParent()
              + " was founded with --"
              + name
              + " "
              + value
              + "; got "
              + requested.getAsInt()
              + ". Leave the option out, or choose another directory with --data.");
    }
    return value;
  }

  private void store(Path file) throws IOException {
    DataPaths.create(data);
    Properties stored = new Properties();
    stored.setProperty("nodes", Integer.toString(nodes));
    stored.setProperty("groups", Integer.toString(groups));
    stored.setProperty("base-port", Integer.toString(basePort));
    stored.setProperty("managed", Boolean.toString(isManaged));
    try (OutputStream out = Files.newOutputStream(file)) {
      stored.store(out, "The size and the ports of this cluster. Do not change them.");
    }
  }

  /** Returns the data directory of a node. */
  public Path dataOf(int node) {
    return data.resolve("node-" + node);
  }

  /** Returns the file for the output of a node. */
  public Path logOf(int node) {
    return data.resolve("node-" + node + ".log");
  }

  /** Returns the address at which other nodes reach a node, as {@code host:port}. */
  public String addressOf(int node) {
    return HOST + ":" + (basePort + node - 1);
  }

  public InetSocketAddress clientAddressOf(int node) {
    return InetSocketAddress.createUnresolved(
        HOST, basePort + node - 1 + Addresses.CLIENT_PORT_OFFSET);
  }

  public List<InetSocketAddress> clientAddresses() {
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (int node = 1; node <= nodes; node++) {
      addresses.add(clientAddressOf(node));
    }
    return addresses;
  }

  /** Returns all nodes as {@code 1=host:port,2=host:port,…}, with their ports for other nodes. */
  public String members() {
    List<String> members = new ArrayList<>();
    for (int node = 1; node <= nodes; node++) {
      members.add(node + "=" + addressOf(node));
    }
    return String.join(",", members);
  }
}
