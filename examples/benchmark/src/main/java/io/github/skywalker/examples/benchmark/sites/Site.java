package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.examples.benchmark.system.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The ports of one member, all on loopback.
 *
 * @param relayPort the port that the other members know; the relay listens there
 * @param nodePort the port on which the node listens for the relay
 * @param clientPort the port for the caller, if the node is a separate program; it has no delay
 */
public record Site(int relayPort, int nodePort, int clientPort) {

  /** The host of all ports. */
  public static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();

  private static final int PORTS = 3;

  /** Finds free ports for some members. */
  static List<Site> find(int members) {
    List<Integer> ports = FreePorts.find(PORTS * members);
    return IntStream.range(0, members)
        .mapToObj(i -> new Site(ports.get(i), ports.get(members + i), ports.get(2 * members + i)))
        .toList();
  }

  /** Parses results of {@link #toString}. */
  public static List<Site> parse(List<String> words) {
    return words.stream().map(Site::parse).toList();
  }

  private static Site parse(String word) {
    String[] ports = word.split(",", -1);
    return new Site(
        Integer.parseInt(ports[0]), Integer.parseInt(ports[1]), Integer.parseInt(ports[2]));
  }

  /** Returns an address on {@link #HOST}. */
  static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  InetSocketAddress relayAddress() {
    return address(relayPort);
  }

  InetSocketAddress nodeAddress() {
    return address(nodePort);
  }

  @Override
  public String toString() {
    return relayPort + "," + nodePort + "," + clientPort;
  }
}
