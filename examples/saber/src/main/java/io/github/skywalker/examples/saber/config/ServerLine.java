package io.github.skywalker.examples.saber.config;

import com.google.common.base.Strings;
import io.github.skywalker.api.Member;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code server.N=host:port[:electionPort][:participant][;[clientHost:]clientPort]}.
 *
 * @param electionPort not used, but shown in {@code /zookeeper/config}; 0 if the line has none
 * @param clientHost empty if the line has none
 * @param clientPort 0 if the line has none
 */
public record ServerLine(Member member, int electionPort, String clientHost, int clientPort) {

  static final String PREFIX = "server.";

  private static final String HOST = "(?:\\[[^\\]]+]|[^:;|\\s]+)";
  private static final Pattern LINE =
      Pattern.compile(
          "server\\.(\\d{1,9}="
              + HOST
              + ":\\d{1,5})(?::(\\d{1,5}))?(?::participant)?(?:\\s*;\\s*(?:("
              + HOST
              + "):)?(\\d{1,5}))?",
          Pattern.CASE_INSENSITIVE);

  /** Parses a line, or throws an {@link IllegalArgumentException} that names the format. */
  public static ServerLine parse(String line) {
    if (line.matches(".*:observer(;.*)?")) {
      throw new IllegalArgumentException(
          line + ": saber has no observers. Remove the line, or \":observer\"");
    }
    if (line.contains("=0.0.0.0:")) {
      throw new IllegalArgumentException(
          line
              + ": give the host under which other servers and clients reach this server. To listen"
              + " on all addresses, set quorumListenOnAllIPs=true");
    }
    Matcher parts = LINE.matcher(line.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          line + " must have the form server.1=host:2888:3888 or server.1=host:2888:3888;2181");
    }
    try {
      return new ServerLine(
          Member.parse(parts.group(1)),
          port(parts.group(2)),
          Strings.nullToEmpty(parts.group(3)),
          port(parts.group(4)));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(line + ": " + invalid.getMessage(), invalid);
    }
  }

  private static int port(@Nullable String digits) {
    int port = digits == null ? 0 : Integer.parseInt(digits);
    if (port > 65_535) {
      throw new IllegalArgumentException("a port must be at most 65535");
    }
    return port;
  }

  /**
   * Returns the text after the equals sign, as ZooKeeper writes it in {@code /zookeeper/config}.
   */
  public String addresses() {
    String peers =
        bracketed(member.host()) + ":" + member.port() + ":" + electionPort + ":participant";
    return clientPort == 0 ? peers : peers + ";" + bracketed(listenHost()) + ":" + clientPort;
  }

  /** Returns the address on which the server listens for clients. */
  public InetSocketAddress clientAddress() {
    return new InetSocketAddress(listenHost(), clientPort);
  }

  private String listenHost() {
    return clientHost.isEmpty() ? "0.0.0.0" : clientHost;
  }

  private static String bracketed(String host) {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }
}
