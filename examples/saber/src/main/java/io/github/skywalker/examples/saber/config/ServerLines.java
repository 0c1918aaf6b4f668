package io.github.skywalker.examples.saber.config;

import io.github.skywalker.api.TextFile;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interprets the {@code server.N} lines of a file together. */
final class ServerLines {

  private static final Logger LOG = LoggerFactory.getLogger(ServerLines.class);

  /** ZooKeeper puts the version of a list of servers into the name of its file. */
  private static final Pattern VERSIONED = Pattern.compile("\\.dynamic\\.(\\p{XDigit}{1,15})$");

  private ServerLines() {}

  /** Returns the line of this server. A file without lines describes a single server. */
  static ServerLine own(List<ServerLine> lines, ConfigFile file, Path data) throws IOException {
    if (lines.isEmpty()) {
      return single(file);
    }
    if (lines.stream().allMatch(line -> line.isObserver() || line.isWitness())) {
      throw new IllegalArgumentException(
          "All server.N lines are observers or witnesses. Add the lines of the participants");
    }
    if (file.text("myid", "").isEmpty()) {
      Path idFile = data.resolve("myid");
      if (!Files.exists(idFile)) {
        throw new IllegalArgumentException(
            "The id of this server is missing: write it to " + idFile + ", or give --id");
      }
      file.set("myid", TextFile.read(idFile));
    }
    int id = file.number("myid", -1, 0, Integer.MAX_VALUE);
    return lines.stream()
        .filter(server -> server.id() == id)
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "This server has the id " + id + ", but the setting server." + id + " is missing"));
  }

  /**
   * Returns the line of a standalone server. Its node still needs a port for other servers, which
   * is 1000 below the client port if possible.
   */
  private static ServerLine single(ConfigFile file) {
    int secure = file.number("secureClientPort", ClientAddresses.DEFAULT_PORT, 1, 65_535);
    int port = file.number("clientPort", secure, 1, 65_535);
    int below = port - Addresses.CLIENT_PORT_OFFSET;
    int id = file.number("myid", 1, 0, Integer.MAX_VALUE);
    int forServers = below >= 1024 ? below : port + 1024;
    return new ServerLine(id, "127.0.0.1", forServers, 0, ServerLine.Role.PARTICIPANT, "", 0);
  }

  /**
   * Replaces a wildcard host by the name of the local address that leads to the other servers. The
   * name is only a second way to this server: the others also use the host in their own files.
   */
  static ServerLine reachable(ServerLine own, List<ServerLine> lines) {
    if (!own.hasWildcardHost()) {
      return own;
    }
    for (ServerLine other : lines) {
      if (!other.hasWildcardHost()) {
        // Connecting a datagram socket selects a route, and sends nothing.
        try (DatagramSocket socket = new DatagramSocket()) {
          socket.connect(new InetSocketAddress(other.host(), other.port()));
          return own.withHost(socket.getLocalAddress().getCanonicalHostName());
        } catch (SocketException unknown) {
          LOG.debug("There is no route to {} yet", other.host(), unknown);
        }
      }
    }
    try {
      return own.withHost(InetAddress.getLocalHost().getCanonicalHostName());
    } catch (UnknownHostException nameless) {
      LOG.debug("This machine has no name", nameless);
      return own;
    }
  }

  /**
   * Returns the content that ZooKeeper gives {@code /zookeeper/config} for these lines. It omits
   * witnesses, because clients cannot parse their role.
   */
  static String published(List<ServerLine> lines, ConfigFile file) {
    Map<Long, ServerLine> byId = new HashMap<>(); // ZooKeeper lists them in the order of this map.
    lines.stream()
        .filter(line -> !line.isWitness())
        .forEach(line -> byId.put((long) line.id(), line));
    StringBuilder text = new StringBuilder();
    byId.forEach((id, line) -> text.append(ServerLine.PREFIX + id + "=" + line.addresses() + "\n"));
    Matcher version = VERSIONED.matcher(file.text("dynamicConfigFile", ""));
    return text + "version=" + (version.find() ? version.group(1) : "0");
  }
}
