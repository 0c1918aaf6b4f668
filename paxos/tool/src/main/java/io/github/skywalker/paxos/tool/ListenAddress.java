package io.github.skywalker.paxos.tool;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the address of the option {@code --listen}. */
public final class ListenAddress {

  private static final String ALL_ADDRESSES = "0.0.0.0";

  private static final Pattern PORT = Pattern.compile(":?(\\d+)");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[([^\\[\\]]+)]|([^:=\\[\\]]+)):(\\d+)");
  private static final Pattern HOST = Pattern.compile("\\[([^\\[\\]]+)]|([^\\[\\]]+)");

  private ListenAddress() {}

  /**
   * Parses {@code HOST:PORT}, {@code HOST} or {@code PORT}. An IPv6 address needs brackets if a
   * port follows.
   *
   * @param defaultPort the port for a text that names only a host
   * @throws IllegalArgumentException if the text has another format
   */
  public static InetSocketAddress parse(String text, int defaultPort) {
    Matcher port = PORT.matcher(text);
    if (port.matches()) {
      return new InetSocketAddress(ALL_ADDRESSES, port(port.group(1), text));
    }
    Matcher both = HOST_AND_PORT.matcher(text);
    if (both.matches()) {
      return new InetSocketAddress(host(both), port(both.group(3), text));
    }
    Matcher host = HOST.matcher(text);
    // With a single colon, the port is missing or invalid. An IPv6 address has several colons.
    boolean isHost = text.chars().filter(each -> each == ':').count() != 1;
    if (!isHost || !host.matches() || text.isBlank()) {
      throw malformed(text);
    }
    return new InetSocketAddress(host(host), defaultPort);
  }

  private static String host(Matcher found) {
    return found.group(1) != null ? found.group(1) : found.group(2);
  }

  private static int port(String digits, String text) {
    int port = digits.length() > 5 ? 0 : Integer.parseInt(digits);
    if (port < 1 || port > 65_535) {
      throw malformed(text);
    }
    return port;
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "--listen must be HOST:PORT, HOST or PORT, with a port between 1 and 65535, for example"
            + " 0.0.0.0:7001; got \""
            + text
            + "\"");
  }
}
