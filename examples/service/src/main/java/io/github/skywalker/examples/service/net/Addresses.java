package io.github.skywalker.examples.service.net;

import java.net.InetSocketAddress;

/** Parses and formats addresses: {@code host:port}. */
public final class Addresses {

  /** The difference between the port for other nodes and the default port for clients. */
  public static final int CLIENT_PORT_OFFSET = 1000;

  private Addresses() {}

  /**
   * Parses {@code host:port}, with brackets around an IPv6 address. Does not resolve the host name.
   *
   * @throws IllegalArgumentException if the text has another format
   */
  public static InetSocketAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    try {
      String host = text.substring(0, Math.max(0, colon));
      int port = Integer.parseInt(text.substring(colon + 1));
      if (!host.isBlank() && port > 0 && port < 1 << 16) {
        return InetSocketAddress.createUnresolved(unbracketed(host), port);
      }
    } catch (NumberFormatException noPort) {
      // The exception below contains the text.
    }
    throw new IllegalArgumentException(
        "Expected the address of a server, for example 127.0.0.1:8001; got \"" + text + "\"");
  }

  public static String show(InetSocketAddress address) {
    String host = address.getHostString();
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  /** Returns whether only this machine can connect to a port with this address. */
  public static boolean isLoopback(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
  }

  private static String unbracketed(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }
}
