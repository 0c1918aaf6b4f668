package io.github.skywalker.examples.journey.server;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.tool.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of one server.
 *
 * @param self this node, with the address that other nodes connect to
 * @param listen the address on which this node listens for other nodes; null for the address of
 *     {@code self}
 * @param members the founding members of the cluster; empty on a node that joins later
 * @param followed the nodes that a joining node learns from first; empty on a founding member
 * @param data the data directory of this node: the library uses its subdirectory {@code paxos}, and
 *     the databases use {@code journey}
 * @param groups the number of groups that share the keys; the same on all nodes, and fixed when the
 *     cluster is founded
 * @param clientPort the port for clients, on the host on which this node listens for other nodes
 * @param lease the lease of a master; after a failure, another node takes over when it has expired
 * @param retention when checkpoints are taken, and how much of the log is kept
 * @param tls the certificate files for both ports; null for connections without TLS
 * @param name the suffix in the name of the cluster; may be empty
 * @param masterPriority see {@link io.github.skywalker.api.NodeOptions#masterPriority}
 * @param consent the defaults for safety that the user has changed
 */
public record ServerOptions(
    Member self,
    @Nullable InetSocketAddress listen,
    List<Member> members,
    List<Member> followed,
    Path data,
    int groups,
    int clientPort,
    Duration lease,
    LogRetention retention,
    @Nullable TlsOptions tls,
    String name,
    int masterPriority,
    Consent consent) {

  /**
   * The defaults for safety that the user has changed.
   *
   * @param trustsNetwork see {@link io.github.skywalker.api.NodeOptions#trustedNetwork}
   * @param allowsPlain see {@link io.github.skywalker.api.NodeOptions#tlsAllowPlain}
   * @param mayFound whether a server with {@code --members} founds its cluster without a request;
   *     empty if it does so only on loopback
   */
  public record Consent(boolean trustsNetwork, boolean allowsPlain, Optional<Boolean> mayFound) {
    static final Consent NONE = new Consent(false, false, Optional.empty());
  }

  /**
   * When checkpoints and digests are taken, and how much of the log is kept. An empty value leaves
   * the default of the library, which follows the bounds of the node.
   *
   * @param checkpointInstances the number of instances between two checkpoints
   * @param keptInstances the number of instances before the newest checkpoint that stay in the log,
   *     for other nodes to learn
   * @param digestInstances the number of instances between two comparisons of the replicas
   */
  public record LogRetention(
      Optional<Long> checkpointInstances, Optional<Long> keptInstances, long digestInstances) {
    static final LogRetention DEFAULT =
        new LogRetention(Optional.empty(), Optional.empty(), 100_000);
  }

  /** The highest number of groups on a server. */
  public static final int MAX_GROUPS = 1024;

  /** Checks the options. The messages name the options of the command line. */
  public ServerOptions {
    if (groups < 1 || groups > MAX_GROUPS) {
      throw new IllegalArgumentException(
          "--groups must be between 1 and " + MAX_GROUPS + "; got " + groups);
    }
    if (clientPort < 1 || clientPort > 65_535) {
      throw new IllegalArgumentException(
          "--client-port must be between 1 and 65535; got " + clientPort);
    }
    if (masterPriority < -100 || masterPriority > 100) {
      throw new IllegalArgumentException(
          "--master-priority must be between -100 and 100; got " + masterPriority);
    }
    var _ = new ClusterName(groups, name); // Checks the name.
  }

  /** Returns the options of a founding member, from the words of the command line. */
  public static ServerOptions of(
      int id, List<String> members, Path data, int groups, int clientPort, Duration lease) {
    List<Member> parsed = new ArrayList<>();
    members.forEach(member -> parsed.add(Member.parse(member)));
    Member self =
        Membership.founding(parsed)
            .find(id)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "--id " + id + " is not one of --members " + String.join(",", members)));
    int port = port(self, clientPort);
    return new ServerOptions(
        self,
        null,
        List.copyOf(parsed),
        List.of(),
        data,
        groups,
        port,
        lease,
        LogRetention.DEFAULT,
        null,
        "",
        0,
        Consent.NONE);
  }

  /** Returns the options of a node that joins later. It is a follower until it is made a member. */
  public static ServerOptions following(
      Member self, List<String> nodes, Path data, int groups, int clientPort, Duration lease) {
    List<Member> followed = nodes.stream().map(Member::parse).toList();
    int port = port(self, clientPort);
    return new ServerOptions(
        self,
        null,
        List.of(),
        followed,
        data,
        groups,
        port,
        lease,
        LogRetention.DEFAULT,
        null,
        "",
        0,
        Consent.NONE);
  }

  /**
   * Returns the options of a server in a managed cluster. It ignores the id, and chooses its own.
   */
  public static ServerOptions joining(
      Address address, Path data, int groups, int clientPort, Duration lease) {
    SlotPlan.checkGroups(groups);
    return following(
        new Member(1, address.host(), address.port()), List.of(), data, groups, clientPort, lease);
  }

  private static int port(Member self, int clientPort) {
    return clientPort == 0 ? self.port() + Addresses.CLIENT_PORT_OFFSET : clientPort;
  }

  /** Returns these options with TLS. */
  public ServerOptions withTls(@Nullable TlsOptions files) {
    return new ServerOptions(
        self,
        listen,
        members,
        followed,
        data,
        groups,
        clientPort,
        lease,
        retention,
        files,
        name,
        masterPriority,
        consent);
  }

  /**
   * Returns these options with an address to listen on that differs from the address to which other
   * nodes connect.
   *
   * @param address {@code HOST:PORT}; {@code HOST}, with the port of this node; or {@code PORT}, on
   *     all addresses of the computer. Null if both addresses are the same.
   * @throws IllegalArgumentException if the text has another format
   */
  public ServerOptions withListen(@Nullable String address) {
    return new ServerOptions(
        self,
        address == null ? null : ListenAddress.parse(address, self.port()),
        members,
        followed,
        data,
        groups,
        clientPort,
        lease,
        retention,
        tls,
        name,
        masterPriority,
        consent);
  }

  /** Returns these options with other limits for the log. */
  public ServerOptions withRetention(LogRetention limits) {
    return new ServerOptions(
        self,
        listen,
        members,
        followed,
        data,
        groups,
        clientPort,
        lease,
        limits,
        tls,
        name,
        masterPriority,
        consent);
  }

  /** Returns these options with another name of the cluster. */
  public ServerOptions withName(String cluster) {
    return new ServerOptions(
        self,
        listen,
        members,
        followed,
        data,
        groups,
        clientPort,
        lease,
        retention,
        tls,
        cluster,
        masterPriority,
        consent);
  }

  /** Returns these options with another priority as a master. */
  public ServerOptions withMasterPriority(int priority) {
    return new ServerOptions(
        self,
        listen,
        members,
        followed,
        data,
        groups,
        clientPort,
        lease,
        retention,
        tls,
        name,
        priority,
        consent);
  }

  /** Returns these options with other choices of the user. */
  public ServerOptions withConsent(Consent given) {
    return new ServerOptions(
        self,
        listen,
        members,
        followed,
        data,
        groups,
        clientPort,
        lease,
        retention,
        tls,
        name,
        masterPriority,
        given);
  }

  /** Returns the address on which the server listens for clients. */
  public InetSocketAddress clientAddress() {
    return new InetSocketAddress(listen == null ? self.host() : listen.getHostString(), clientPort);
  }

  /** Returns the directory of the library. */
  Path nodeDirectory() {
    return data.resolve("paxos");
  }

  /**
   * For a server with {@code --join}, returns the name of its cluster if that is or was static. A
   * new server has the whole name in {@link #name}.
   *
   * @throws IllegalArgumentException if the data directory has another name
   */
  Optional<ClusterName> staticName() throws IOException {
    Optional<ClusterName> found =
        ClusterName.parse(DataPaths.clusterName(nodeDirectory()).orElse(name));
    if (found.isPresent() && !found.get().fits(name)) {
      throw new IllegalArgumentException(
          data + " belongs to the cluster " + found.get() + "; remove --cluster " + name);
    }
    return found;
  }
}
