package io.github.skywalker.examples.service.cluster;

import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.tool.AdminFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The admin pages of a cluster on this machine: one for each node, so that a page is available when
 * a node is down. They share a token, which is stored beside the data of the nodes.
 */
public final class AdminPages {

  /**
   * The difference between the port for other nodes and the port of the page. It is not a multiple
   * of 1000, so that a second cluster with another round base port finds its ports free.
   */
  public static final int PORT_OFFSET = 1500;

  private static final int TOKEN_BYTES = 16;

  private final SortedMap<Integer, Integer> ports = new TreeMap<>();
  private final Path tokenFile;

  /**
   * Chooses the ports, and creates the token if there is none. A node whose port is in use gets no
   * page, because the cluster works without it.
   */
  public AdminPages(ClusterPlan plan) throws IOException {
    this.tokenFile = plan.data().resolve("admin-token");
    for (int node = 1; node <= plan.nodes(); node++) {
      int port = plan.basePort() + node - 1 + PORT_OFFSET;
      if (port < 1 << 16 && isFree(port)) {
        ports.put(node, port);
      }
    }
    if (!Files.exists(tokenFile)) {
      createToken();
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /** Writes a new token into a file that only this user can read. */
  private void createToken() throws IOException {
    byte[] random = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    Files.writeString(
        DataPaths.createFile(tokenFile), HexFormat.of().formatHex(random) + System.lineSeparator());
  }

  /** Returns the command line options for the page of a node; none if it has no page. */
  public List<String> words(int node) {
    Integer port = ports.get(node);
    return port == null ? List.of() : AdminFlags.words(port, tokenFile);
  }

  /** Returns the address of a node's page, or a dash if it has none. */
  public String show(int node) {
    Integer port = ports.get(node);
    return port == null
        ? "-"
        : "http://"
            + Addresses.show(
                InetSocketAddress.createUnresolved(
                    InetAddress.getLoopbackAddress().getHostAddress(), port));
  }

  /** Returns the instructions for the user; empty if there is no page. */
  public String explain() {
    return ports.isEmpty()
        ? ""
        : String.format(
            "To watch the cluster, open %s in a browser. The token for actions is in %s.%n",
            show(ports.firstKey()), tokenFile);
  }
}
