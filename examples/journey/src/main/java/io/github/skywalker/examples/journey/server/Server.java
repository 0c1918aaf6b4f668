package io.github.skywalker.examples.journey.server;

import com.google.common.io.Closer;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.BackupGuard;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.HostedReplicas;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.managed.StaticOrigin;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.examples.journey.store.MemoryBudget;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import io.github.skywalker.examples.service.files.DataLock;
import io.github.skywalker.examples.service.net.ClientPort;
import io.github.skywalker.examples.service.net.ClientTls;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One node of the store: a database for each group, the Paxos node that executes commands on them,
 * and the client port.
 */
public final class Server implements AutoCloseable {

  /** The smallest queue in which the longest proposal fits beside votes and short proposals. */
  private static final long QUEUE_BYTES = Limits.PROPOSAL_BYTES / 2L * 3;

  /** The name of a managed cluster, before the suffix that {@code --cluster} adds. */
  public static final String MANAGED_NAME = "journey-managed";

  /**
   * Half of a frame holds the longest proposal, or the longest reply with the short ones beside it.
   */
  private static final int MANAGED_FRAME_BYTES = 2 * (RoutedProposal.REPLY_BYTES + (2 << 20));

  /** Closes the opened resources in reverse order. */
  private final Closer closer;

  private final Node node;
  private final ClientPort clients;

  private Server(Closer closer, Node node, ClientPort clients) {
    this.closer = closer;
    this.node = node;
    this.clients = clients;
  }

  /** The guard in the options of the node. It needs the services, which need the node. */
  private static final class LateGuard implements BackupGuard {
    final CompletableFuture<Services> services = new CompletableFuture<>();

    @Override
    public CompletableFuture<String> stamp() {
      return services.thenCompose(started -> started.groups.backups().stamp());
    }

    long writes() {
      return services.isDone() ? services.join().writes.sum() : 0;
    }
  }

  /** Returns the name of a cluster that was founded as a managed one, for {@code --cluster}. */
  public static String managedName(String suffix) {
    return MANAGED_NAME + (suffix.isEmpty() ? "" : "-" + suffix);
  }

  /** Reverses {@link #managedName}; empty for the name of another kind of cluster. */
  public static Optional<String> managedSuffix(String clusterName) {
    if (clusterName.startsWith(MANAGED_NAME + "-")) {
      return Optional.of(clusterName.substring(MANAGED_NAME.length() + 1));
    }
    return clusterName.equals(MANAGED_NAME) ? Optional.of("") : Optional.empty();
  }

  /** Starts the Paxos node. */
  public interface NodeStarter {
    Node start(NodeOptions options) throws IOException;
  }

  /**
   * Starts a server. On return it accepts clients, but its groups may not have a master yet.
   *
   * @throws IOException if a file or a port cannot be used; all resources are closed in that case
   */
  public static Server start(ServerOptions options, NodeStarter starter) throws IOException {
    return start(options, ClientOptions.DEFAULT, starter);
  }

  /** Like {@link #start(ServerOptions, NodeStarter)}, with options for the client port. */
  public static Server start(
      ServerOptions options, ClientOptions clientOptions, NodeStarter starter) throws IOException {
    Closer closer = Closer.create();
    try {
      Path directory = options.data().resolve("journey");
      DataLock lock = DataLock.take(directory);
      closer.register(lock::close);
      DatabaseDirectory files = new DatabaseDirectory(directory, options.groups());
      if (DataPaths.isManaged(options.nodeDirectory())) {
        throw new IOException(
            options.data()
                + " belongs to a cluster with --join. Start the server with --join, and without"
                + " --id, --members and --follow.");
      }
      List<Member> peers = options.followed().isEmpty() ? options.members() : options.followed();
      DataPaths.requireUpgradable(staticNode(options).seeds(peers).build());
      List<Database> databases = openAll(files, options.groups(), closer);
      LateGuard guard = new LateGuard();
      Node node =
          starter.start(
              nodeOptions(options, databases).backupGuard(guard).writeCount(guard::writes).build());
      DataPaths.createPrivate(directory); // A refused start changes nothing.
      Services services = Services.start(node, files, databases, clientOptions, options);
      guard.services.complete(services);
      return new Server(closer, node, openPort(closer, node, services, options, clientOptions));
    } catch (IOException | RuntimeException failure) {
      closer.close();
      throw failure;
    }
  }

  private static List<Database> openAll(DatabaseDirectory files, int groups, Closer closer)
      throws IOException {
    List<Database> databases = new ArrayList<>();
    for (int group = 0; group < groups; group++) {
      Database database = files.open(group);
      closer.register(database::close);
      databases.add(database);
    }
    return databases;
  }

  /**
   * Like {@link #start}, for a server that founds or joins a managed cluster. If its directory
   * belongs to a static cluster, the server converts that. The first such start waits for a
   * majority.
   */
  public static Server join(
      ServerOptions options, JoinOptions join, ClientOptions clientOptions, NodeStarter starter)
      throws IOException {
    Closer closer = Closer.create();
    CompletableFuture<Node> started = new CompletableFuture<>();
    try {
      Path directory = options.data().resolve("journey");
      DataLock lock = DataLock.take(directory);
      closer.register(lock::close);
      Optional<ClusterName> former = options.staticName();
      StaticOrigin origin =
          StaticOrigin.read(options.nodeDirectory(), former.map(ClusterName::groups).orElse(0));
      DatabaseDirectory files = new DatabaseDirectory(directory, Math.max(1, origin.groups()));
      if (former.isPresent() && !origin.opensStaticGroups() && isStatic(options, files)) {
        beginConversion(options, former.get(), files, join, starter);
        origin = origin.beginConversion();
      }
      HostedReplicas replicas =
          new HostedReplicas(
              files,
              group -> limit(group, options, Limits.PROPOSAL_BYTES, Limits.PROPOSAL_BYTES),
              origin.groups(),
              started);
      closer.register(replicas::close);

      ManagedOptions.Builder managed =
          ManagedOptions.builder()
              .address(Address.of(options.self()).toString())
              .zone(join.zone())
              .join(join.join().stream().map(Address::toString).toArray(String[]::new))
              .replaceAfter(join.replaceAfter())
              .groupType(HostedReplicas.TYPE, replicas);
      if (join.foundsAtOnce()) {
        managed.mayFound(true).foundingDelay(Duration.ZERO);
      }
      if (!join.mayFound()) {
        managed.mayFound(false);
      }
      NodeOptions.Builder builder =
          commonOptions(options).managed(managed.build()).maxFrameBytes(MANAGED_FRAME_BYTES);
      if (former.isEmpty()) {
        builder.clusterName(managedName(options.name()));
        if (certifiesSuffix(options, options.name())) {
          builder.tlsClusterName(options.name());
        }
      } else {
        name(builder, options, former.get());
      }
      if (origin.opensStaticGroups()) {
        identify(builder, options);
        DataPaths.requireUpgradable(builder.build());
        for (int id = 0; id < origin.groups(); id++) {
          GroupOptions.Builder group = staticGroup(id);
          replicas.configure(group);
          builder.group(group.build());
        }
      }
      LateGuard guard = new LateGuard();
      Node node = starter.start(builder.backupGuard(guard).writeCount(guard::writes).build());
      DataPaths.createPrivate(directory); // A refused start changes nothing.
      started.complete(node);
      GroupDirectory cluster = new GroupDirectory(node, replicas, join, options.groups(), origin);
      Services services = Services.start(cluster, files, clientOptions, options);
      guard.services.complete(services);
      return new Server(closer, node, openPort(closer, node, services, options, clientOptions));
    } catch (IOException | RuntimeException failure) {
      started.completeExceptionally(failure);
      closer.close();
      throw failure;
    }
  }

  /**
   * Returns whether the directory of a server is that of a static node. A new server of a converted
   * cluster has the same name, so it marks its directory before the node creates its own.
   */
  private static boolean isStatic(ServerOptions options, DatabaseDirectory files)
      throws IOException {
    if (DataPaths.nodeId(options.nodeDirectory()) == 0) {
      files.markAsManaged();
    }
    return !files.isMarkedAsManaged() && !DataPaths.isManaged(options.nodeDirectory());
  }

  private static void beginConversion(
      ServerOptions options,
      ClusterName name,
      DatabaseDirectory files,
      JoinOptions join,
      NodeStarter starter)
      throws IOException {
    try (Closer closer = Closer.create()) {
      NodeOptions.Builder builder = commonOptions(options);
      name(builder, options, name);
      identify(builder, options);
      DataPaths.requireUpgradable(builder.build());
      List<Database> databases = openAll(files, name.groups(), closer);
      for (int id = 0; id < databases.size(); id++) {
        builder.group(staticGroup(id, databases, options).build());
      }
      Node node = starter.start(builder.build());
      closer.register(node::close);
      databases.forEach(database -> closer.register(database::beginStop));
      new ConversionStart(node, databases).run(join.join());
      for (int id = 0; id < databases.size(); id++) {
        files.deleteOldIfReplaced(id, databases.get(id));
      }
    }
  }

  /** Gives a node its stored id. It finds the members in its log, but the library needs a seed. */
  private static void identify(NodeOptions.Builder builder, ServerOptions options)
      throws IOException {
    Member self =
        new Member(
            DataPaths.nodeId(options.nodeDirectory()),
            options.self().host(),
            options.self().port());
    builder.self(self).seeds(List.of(self));
  }

  /**
   * Opens the client port. The node closes before the port, so that the port can still send the
   * last answers.
   */
  private static ClientPort openPort(
      Closer closer,
      Node node,
      Services services,
      ServerOptions options,
      ClientOptions clientOptions)
      throws IOException {

    ClientPort clients;
    try {
      Discovery discovery = clientOptions.discovery();
      discovery.checkSentinelPort(options.clientPort());
      ClientTls tls =
          options.tls() == null || clientOptions.access().encryption() == Encryption.NONE
              ? null
              : ClientTls.start(options.tls(), clientOptions.certificates());
      if (tls != null) {
        closer.register(tls::close);
      }
      if (discovery.hasSentinelPort()) {
        closer.register(openSentinelPort(options.clientAddress(), discovery, services, tls)::close);
      }
      clients = new RedisProtocol(services, tls, false).open(options.clientAddress());
    } catch (IOException | RuntimeException failure) {
      services.close();
      node.close();
      throw failure;
    }
    services.presence.start(clients.address());
    closer.register(clients::close);
    closer.register(node::close);
    closer.register(services::close);
    return clients;
  }

  private static ClientPort openSentinelPort(
      InetSocketAddress clients, Discovery discovery, Services services, @Nullable ClientTls tls)
      throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(clients.getHostString(), discovery.sentinelPort(clients.getPort()));
    try {
      return new RedisProtocol(services, tls, true).open(address);
    } catch (IOException failure) {
      throw new IOException(
          failure.getMessage()
              + " This is the Sentinel port, which also depends on --sentinel-port-offset.",
          failure);
    }
  }

  private static NodeOptions.Builder commonOptions(ServerOptions options) {
    NodeOptions.Builder builder =
        NodeOptions.builder()
            .dataDirectory(options.nodeDirectory())
            // Callbacks only hand a result to another thread, so they need no thread of their own.
            .callbackExecutor(Runnable::run)
            .trustedNetwork(options.consent().trustsNetwork())
            .tlsAllowPlain(options.consent().allowsPlain())
            .lease(options.lease())
            .masterPriority(options.masterPriority())
            .segmentBytes(
                (int) MemoryBudget.share(16, 2L * Limits.PROPOSAL_BYTES + (1 << 20), 64 << 20)
                    / 8
                    * 8)
            .maxPendingBytes(MemoryBudget.share(12, QUEUE_BYTES, 256 << 20))
            .maxIncomingBytes(MemoryBudget.share(16, QUEUE_BYTES, 64 << 20))
            .maxOutgoingBytes(MemoryBudget.share(16, QUEUE_BYTES, 64 << 20));
    if (options.listen() != null) {
      builder.listen(options.listen());
    }
    if (options.tls() != null) {
      builder.tls(options.tls());
    }
    return builder;
  }

  private static void limit(
      GroupOptions.Builder group, ServerOptions options, int proposalBytes, long unappliedBytes) {
    group
        .maxProposalBytes(proposalBytes)
        .maxUnappliedBytes(unappliedBytes)
        .digestInstances(options.retention().digestInstances());
    options.retention().checkpointInstances().ifPresent(group::checkpointInstances);
    options.retention().keptInstances().ifPresent(group::keptInstances);
  }

  /** Returns the options of a server with {@code --members}, without its groups. */
  private static NodeOptions.Builder staticNode(ServerOptions options) throws IOException {
    NodeOptions.Builder builder = commonOptions(options).self(options.self());
    options.consent().mayFound().ifPresent(builder::mayFound);
    name(builder, options, new ClusterName(options.groups(), options.name()));
    return builder;
  }

  private static NodeOptions.Builder nodeOptions(ServerOptions options, List<Database> databases)
      throws IOException {
    NodeOptions.Builder builder = staticNode(options);
    for (int group = 0; group < databases.size(); group++) {
      GroupOptions.Builder each = staticGroup(group, databases, options);
      if (options.followed().isEmpty()) {
        each.membership(Membership.founding(options.members()));
      } else {
        each.follow(options.followed());
      }
      builder.group(each.build());
    }
    return builder;
  }

  private static void name(NodeOptions.Builder builder, ServerOptions options, ClusterName name)
      throws IOException {
    builder.clusterName(name.toString());
    if (certifiesSuffix(options, name.name())) {
      builder.tlsClusterName(name.name());
    } else if (options.tls() != null) {
      builder.tlsClusterName(name.in(TlsFiles.read(options.tls()).certificate()).toString());
    }
  }

  /** Whether the certificate has the name as the user gives it, without journey's prefix. */
  private static boolean certifiesSuffix(ServerOptions options, String suffix) throws IOException {
    return options.tls() != null && options.tls().clusterName().equals(Optional.of(suffix));
  }

  private static GroupOptions.Builder staticGroup(int id) {
    return GroupOptions.builder(id)
        .fastFailover(true)
        .followersPropose(true); // A follower must register its subscribers.
  }

  private static GroupOptions.Builder staticGroup(
      int id, List<Database> databases, ServerOptions options) {
    GroupOptions.Builder group = staticGroup(id).machine(databases.get(id));
    limit(
        group,
        options,
        Limits.PROPOSAL_BYTES,
        MemoryBudget.share(8 * databases.size(), Limits.PROPOSAL_BYTES, 64 << 20));
    return group;
  }

  /** The Paxos node. */
  public Node node() {
    return node;
  }

  public InetSocketAddress clientAddress() {
    return clients.address();
  }

  /**
   * Stops accepting clients, answers the commands that wait, and closes all resources. A second
   * call does nothing.
   */
  @Override
  public void close() throws IOException {
    clients.stopListening();
    closer.close();
  }
}
