package io.github.skywalker.examples.saber.config;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.net.InetAddresses;
import io.github.skywalker.api.Member;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code server.N=host:port[:electionPort][:role][;[clientHost:]clientPort]}.
 *
 * @param id the number N, which is the {@code myid} of the server
 * @param electionPort not used, but shown in {@code /zookeeper/config}; 0 if the line has none
 * @param clientHost empty if the line has none
 * @param clientPort 0 if the line has none
 */
public record ServerLine(
    int id, String host, int port, int electionPort, Role role, String clientHost, int clientPort) {

  /** The role in a line. ZooKeeper has only the first two. */
  public enum Role {
    PARTICIPANT,
    OBSERVER,
    /** Votes, but has no tree and no clients. The command {@code skywalker witness} runs it. */
    WITNESS
  }

  /** The node id of server 0, because the library counts from 1. No line can have this number. */
  public static final int NODE_OF_ZERO = 1_000_000_000;

  static final String PREFIX = "server.";
  static final String ALL_ADDRESSES = "0.0.0.0";

  private static final String HOST = "(?:\\[[^\\]]+]|[^:;|\\s]+)";
  private static final Pattern LINE =
      Pattern.compile(
          "server\\.(\\d{1,9})=("
              + HOST
              + ":\\d{1,5})(?::(\\d{1,5}))?(?::(participant|observer|witness))?(?:\\s*;\\s*(?:("
              + HOST
              + "):)?(\\d{1,5}))?;*",
          Pattern.CASE_INSENSITIVE);

  /** Parses a line, or throws an {@link IllegalArgumentException} that names the format. */
  public static ServerLine parse(String line) {
    Matcher parts = LINE.matcher(line.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          line + " must have the form server.1=host:2888:3888 or server.1=host:2888:3888;2181");
    }
    try {
      int id = Integer.parseInt(parts.group(1));
      Member member = Member.parse(nodeOf(id) + "=" + parts.group(2));
      return new ServerLine(
          id,
          member.host(),
          member.port(),
          port(parts.group(3)),
          parts.group(4) == null
              ? Role.PARTICIPANT
              : Role.valueOf(Ascii.toUpperCase(parts.group(4))),
          Strings.nullToEmpty(parts.group(5)).replaceAll("^\\[|]$", ""),
          port(parts.group(6)));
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

  private static int nodeOf(int id) {
    return id == 0 ? NODE_OF_ZERO : id;
  }

  /**
   * Returns the {@code myid} of the server with this node id. Ids from {@link #NODE_OF_ZERO} on end
   * with it.
   */
  public static int idOf(int nodeId) {
    return nodeId < NODE_OF_ZERO ? nodeId : nodeId % 1000;
  }

  /** Returns the line of a witness. */
  public static ServerLine ofWitness(Member node) {
    return new ServerLine(idOf(node.nodeId()), node.host(), node.port(), 0, Role.WITNESS, "", 0);
  }

  public boolean isObserver() {
    return role == Role.OBSERVER;
  }

  public boolean isWitness() {
    return role == Role.WITNESS;
  }

  /** Returns the node with which this server founds a cluster. */
  public Member member() {
    return new Member(nodeOf(id), host, port);
  }

  /** Whether the host is {@code 0.0.0.0} or {@code ::}, which names no machine. */
  public boolean hasWildcardHost() {
    return InetAddresses.isInetAddress(host) && InetAddresses.forString(host).isAnyLocalAddress();
  }

  ServerLine withHost(String newHost) {
    return new ServerLine(id, newHost, port, electionPort, role, clientHost, clientPort);
  }

  /**
   * Returns the text after the equals sign, as ZooKeeper writes it in {@code /zookeeper/config}.
   */
  public String addresses() {
    String peers =
        shown(host) + ":" + port + ":" + electionPort + ":" + Ascii.toLowerCase(role.name());
    String clients = shown(clientHost.isEmpty() ? ALL_ADDRESSES : clientHost) + ":" + clientPort;
    return clientPort == 0 || isWitness() ? peers : peers + ";" + clients;
  }

  /** ZooKeeper writes all eight groups of an IPv6 address. */
  private static String shown(String host) {
    if (!host.contains(":")) {
      return host;
    }
    boolean isPlain = !host.contains("%") && InetAddresses.isInetAddress(host);
    return "[" + (isPlain ? InetAddresses.forString(host).getHostAddress() : host) + "]";
  }
}
