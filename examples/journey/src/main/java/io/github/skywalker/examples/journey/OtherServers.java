package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the client ports of running servers about their cluster, before a new server starts. */
final class OtherServers {

  private static final Logger log = LoggerFactory.getLogger(OtherServers.class);

  private static final int MILLIS = 2000;

  private OtherServers() {}

  /**
   * Returns the first usable answer to {@code JOURNEY NODE}. Assumes that a client port is as far
   * from the port for nodes as here, or as by default.
   *
   * @param nodes the addresses for nodes, which may include that of this server
   * @param reader takes such an address, and the answer at its supposed client port
   */
  static <T> Optional<T> ask(
      List<Address> nodes,
      ServerOptions options,
      ClientOptions clients,
      BiFunction<Address, Fields, Optional<T>> reader)
      throws IOException {
    TlsFiles tls =
        options.tls() == null || clients.access().encryption() == Encryption.NONE
            ? null
            : TlsFiles.read(options.tls());
    int ownOffset = options.clientPort() - options.self().port();
    for (int offset : new LinkedHashSet<>(List.of(ownOffset, Addresses.CLIENT_PORT_OFFSET))) {
      for (Address node : nodes) {
        int port = node.port() + offset;
        if (node.equals(Address.of(options.self())) || port < 1 || port > 65_535) {
          continue;
        }
        InetSocketAddress server = InetSocketAddress.createUnresolved(node.host(), port);
        try (Servers.Connection connection =
            RedisClient.connector(tls, clients.password()).connect(server, MILLIS)) {
          Answer answer = connection.call(List.of(Bytes.of("JOURNEY"), Bytes.of("NODE")), MILLIS);
          Optional<T> found =
              Answer.lines(answer).stream().findFirst().flatMap(line -> reader.apply(node, line));
          if (found.isPresent()) {
            return found;
          }
        } catch (IOException | IllegalArgumentException failure) {
          log.debug("{} does not describe its cluster", Addresses.show(server), failure);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the name of the cluster, as the first server that answers tells it. */
  static Optional<String> clusterName(
      List<Address> nodes, ServerOptions options, ClientOptions clients) throws IOException {
    return ask(nodes, options, clients, OtherServers::nameOf);
  }

  /** The client port was a guess, so the answer may come from a server of another cluster. */
  private static Optional<String> nameOf(Address asked, Fields answer) {
    return answer
        .get("address")
        .filter(address -> Member.parse(address).port() == asked.port())
        .flatMap(address -> answer.get("cluster"));
  }
}
