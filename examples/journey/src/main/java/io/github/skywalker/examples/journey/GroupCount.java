package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the number of groups of a server whose command line has no {@code --groups}. */
final class GroupCount {

  private static final Logger log = LoggerFactory.getLogger(GroupCount.class);

  private static final int MILLIS = 2000;

  private GroupCount() {}

  /** Returns the number for a new cluster. */
  static int ofNewCluster(boolean redirect) {
    return redirect ? ClusterName.SHARDS : 1;
  }

  /**
   * Returns the number in the data directory. A new directory gets the number of the first other
   * server that answers.
   *
   * @param options the options of the server, with any number of groups
   */
  static int of(ServerOptions options, ClientOptions clients) throws IOException {
    Optional<ClusterName> stored = new DataDirectory(options.data()).cluster();
    if (stored.isPresent()) {
      return stored.get().groups();
    }
    TlsFiles tls = options.tls() == null ? null : TlsFiles.read(options.tls());
    for (InetSocketAddress server : otherServers(options)) {
      try {
        int groups = ask(RedisClient.connector(tls, clients.password()), server);
        log.info("Using --groups {}, as the server {} does", groups, Addresses.show(server));
        return groups;
      } catch (IOException | IllegalArgumentException failure) {
        log.debug("{} does not tell its number of groups", Addresses.show(server), failure);
      }
    }
    if (options.followed().isEmpty()) {
      return ofNewCluster(clients.redirect());
    }
    log.warn(
        "No server of --follow tells its number of groups, so this server uses --groups {}. If the"
            + " cluster has another number, start again with an empty directory and --groups.",
        ClusterName.SHARDS);
    return ClusterName.SHARDS;
  }

  /** Assumes that a client port is as far from the port for nodes as here, or as by default. */
  private static Set<InetSocketAddress> otherServers(ServerOptions options) {
    Set<InetSocketAddress> servers = new LinkedHashSet<>();
    int ownOffset = options.clientPort() - options.self().port();
    for (int offset : List.of(ownOffset, Addresses.CLIENT_PORT_OFFSET)) {
      for (Member node : options.followed().isEmpty() ? options.members() : options.followed()) {
        int port = node.port() + offset;
        if (node.nodeId() != options.self().nodeId() && port > 0 && port <= 65_535) {
          servers.add(InetSocketAddress.createUnresolved(node.host(), port));
        }
      }
    }
    return servers;
  }

  private static int ask(Servers.Connector connector, InetSocketAddress server) throws IOException {
    try (Servers.Connection connection = connector.connect(server, MILLIS)) {
      Answer answer = connection.call(List.of(Bytes.of("JOURNEY"), Bytes.of("NODE")), MILLIS);
      return Answer.lines(answer).stream()
          .flatMap(line -> line.number("groups").stream())
          .findFirst()
          .orElseThrow(() -> new IOException("this is not a journey server"))
          .intValue();
    }
  }
}
