package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Lets a server with {@code --id} take part in a cluster that was founded as a managed one. So the
 * commands for a static cluster also work with {@code journey cluster}, and with its backups.
 */
final class MemberOptions {

  private MemberOptions() {}

  /** Returns the addresses in {@code --members} or {@code --follow}. */
  static List<Address> addresses(ServerOptions options) {
    List<Member> nodes = options.followed().isEmpty() ? options.members() : options.followed();
    return nodes.stream().map(Address::of).toList();
  }

  /**
   * Returns the options for a start with {@code --join}, if the data directory or a server in
   * {@code --follow} belongs to a managed cluster. Gives a new directory the id of the options.
   *
   * @return empty if the cluster is static
   * @throws IllegalArgumentException if the id or the name of the cluster is wrong
   */
  static Optional<ServerOptions> inManagedCluster(ServerOptions options, ClientOptions clients)
      throws IOException {
    DataDirectory directory = new DataDirectory(options.data());
    Optional<String> cluster = DataPaths.clusterName(directory.node());
    if (cluster.isEmpty() && !options.followed().isEmpty()) {
      cluster = OtherServers.clusterName(addresses(options), options, clients);
    }
    Optional<String> name = cluster.flatMap(Server::managedSuffix);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    if (!options.name().isEmpty() && !options.name().equals(name.get())) {
      throw new IllegalArgumentException(
          "The cluster is " + cluster.orElseThrow() + "; remove --cluster " + options.name());
    }
    int stored = DataPaths.nodeId(directory.node());
    if (stored == 0) {
      assignId(directory, name.get(), options.self().nodeId());
    } else if (stored != options.self().nodeId()) {
      throw new IllegalArgumentException(
          options.data()
              + " belongs to node "
              + stored
              + " of a cluster with --join. Start the server with --join, and without --id,"
              + " --members and --follow.");
    }
    return Optional.of(options.withName(name.get()));
  }

  /** Gives a new directory to a managed server, which would otherwise choose a random id. */
  static void assignId(DataDirectory directory, String name, int id) throws IOException {
    Path node = directory.node();
    DataPaths.create(node);
    DataPaths.format(node, Server.managedName(name), id);
  }
}
