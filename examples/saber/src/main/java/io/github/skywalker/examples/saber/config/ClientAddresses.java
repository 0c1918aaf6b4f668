package io.github.skywalker.examples.saber.config;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The addresses on which a server listens for clients. At least one port is open. The hosts are
 * resolved at each call, because a server may have to wait for its own name.
 *
 * @param port the setting {@code clientPort}; 0 if that port is closed
 * @param securePort the setting {@code secureClientPort}; 0 if that port is closed
 */
public record ClientAddresses(String host, int port, String secureHost, int securePort) {

  static final int DEFAULT_PORT = 2181;

  static ClientAddresses of(ConfigFile file, ServerLine self) {
    int securePort = file.number("secureClientPort", 0, 1, 65_535);
    // As in ZooKeeper, a file that names only the secure port opens no other.
    int otherwise = self.clientPort() == 0 && securePort == 0 ? DEFAULT_PORT : self.clientPort();
    int port = file.number("clientPort", otherwise, 1, 65_535);
    if (port == securePort) {
      throw new IllegalArgumentException(
          "clientPort and secureClientPort are both " + port + ". Give each its own port");
    }
    return new ClientAddresses(
        host(file.text("clientPortAddress", self.clientHost()), self),
        port,
        host(file.text("secureClientPortAddress", ""), self),
        securePort);
  }

  private static String host(String given, ServerLine self) {
    String host = given.isEmpty() ? ServerLine.ALL_ADDRESSES : given;
    if (!host.equals(self.host()) && new InetSocketAddress(host, 0).isUnresolved()) {
      throw new IllegalArgumentException(
          "Cannot resolve \"" + host + "\", the host of the client port");
    }
    return host;
  }

  public Optional<InetSocketAddress> plain() {
    return port == 0 ? Optional.empty() : Optional.of(new InetSocketAddress(host, port));
  }

  public Optional<InetSocketAddress> secure() {
    return securePort == 0
        ? Optional.empty()
        : Optional.of(new InetSocketAddress(secureHost, securePort));
  }
}
