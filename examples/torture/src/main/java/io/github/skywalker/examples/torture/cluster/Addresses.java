package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.api.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;

/**
 * The addresses of the nodes. All nodes use the same host name for a node, but each node resolves
 * it to a different address. Therefore every pair of nodes communicates through its own addresses,
 * which the proxy can control.
 *
 * @param port the port on which nodes listen for each other
 * @param clientPort the port on which nodes listen for clients
 * @param adminPort the port of the admin pages
 */
public record Addresses(int port, int clientPort, int adminPort) {

  /** The highest node id, including those of replacements. */
  static final int MOST_NODES = 250;

  /** An id whose addresses no node of the cluster uses. */
  public static final int SPARE_NODE = MOST_NODES + 1;

  /** The lowest port. All ports are below the range that the operating system assigns. */
  private static final int LOWEST_PORT = 15_000;

  private static final int PORTS = 15_000;

  /** Finds three ports that are free. */
  public static Addresses find() throws IOException {
    Random random = new Random();
    while (true) {
      int port = LOWEST_PORT + random.nextInt(PORTS / 3) * 3;
      if (isFree(port) && isFree(port + 1) && isFree(port + 2)) {
        return new Addresses(port, port + 1, port + 2);
      }
    }
  }

  private static boolean isFree(int port) throws UnknownHostException {
    // Binds all addresses, because another run of this program may use the port on a few of them.
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getByName("0.0.0.0"), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  /** Returns a node as all nodes know it. */
  public Member member(int node) {
    return new Member(node, name(node), port);
  }

  private static String name(int node) {
    return "node" + node;
  }

  /** Returns the address on which a node listens for other nodes. */
  InetSocketAddress node(int node) {
    return proxy(node, node);
  }

  /** Returns the address under which one node reaches another. The proxy listens there. */
  InetSocketAddress proxy(int from, int to) {
    return new InetSocketAddress(host(from, to), port);
  }

  /** Returns the address on which a node listens for clients. */
  public InetSocketAddress clients(int node) {
    return new InetSocketAddress(host(node, node), clientPort);
  }

  /** Returns the address of a node's admin page. */
  public InetSocketAddress admin(int node) {
    return new InetSocketAddress(host(node, node), adminPort);
  }

  /** Returns an address as {@code HOST:PORT}. */
  public static String words(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }

  /** Returns nodes as {@code ID=HOST:PORT,…}. */
  public String members(List<Integer> nodes) {
    return String.join(",", nodes.stream().map(node -> member(node).toString()).toList());
  }

  private static String host(int from, int to) {
    return "127.0." + from + "." + to;
  }

  /**
   * Makes this JVM resolve the names of the nodes to their own addresses.
   *
   * @throws IOException if the JVM has used the network before, and so keeps its name service
   */
  public static void resolveInThisJvm(Path directory) throws IOException {
    String probe = host(SPARE_NODE, SPARE_NODE);
    Path file = directory.resolve("clients.hosts");
    Files.writeString(file, hosts(node -> host(node, node)) + probe + " localhost\n");
    System.setProperty("jdk.net.hosts.file", file.toString());
    if (!InetAddress.getAllByName("localhost")[0].getHostAddress().equals(probe)) {
      throw new IOException("This service needs a JVM of its own; use the command \"torture run\"");
    }
  }

  /** Returns the host names for one node, in the format of {@code /etc/hosts}. */
  static String hosts(int node) {
    return hosts(other -> host(node, other));
  }

  private static String hosts(IntFunction<String> hostOf) {
    StringBuilder lines = new StringBuilder();
    for (int other = 1; other <= MOST_NODES; other++) {
      lines.append(hostOf.apply(other)).append(' ').append(name(other)).append('\n');
    }
    return lines.toString();
  }
}
