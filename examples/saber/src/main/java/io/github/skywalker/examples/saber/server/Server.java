package io.github.skywalker.examples.saber.server;

import com.google.common.io.Closer;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.NetworkTrust;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Identity;
import io.github.skywalker.examples.saber.ensemble.Lobby;
import io.github.skywalker.examples.saber.ensemble.Roster;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import io.github.skywalker.examples.service.net.ClientPort;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One server of the service: the machine, the node that replicates it, and the client port. */
public final class Server implements AutoCloseable {

  /** Closes the opened resources in reverse order. */
  private final Closer closer;

  private final Node node;
  private final ClientPorts ports;

  private Server(Closer closer, Node node, ClientPorts ports) {
    this.closer = closer;
    this.node = node;
    this.ports = ports;
  }

  /**
   * Starts a server. It serves clients as soon as it has contact with a majority. With an empty
   * data directory, the call first waits until the server can found or join an ensemble.
   *
   * @param joins whether the operator has said that the id of this server is new in its ensemble
   * @param tls the certificates for both ports; null for connections without TLS
   * @throws IOException if a file or a port cannot be used, or the wait is interrupted; all
   *     resources are closed in that case
   */
  public static Server start(Settings settings, boolean joins, @Nullable TlsOptions tls)
      throws IOException {
    NetworkTrust.check(settings, tls != null);
    Identity identity = Identity.read(settings).orElse(null);
    return start(settings, identity == null ? awaitIdentity(settings, joins, tls) : identity, tls);
  }

  @SuppressWarnings("try") // The ports only have to be open.
  private static Identity awaitIdentity(Settings settings, boolean joins, @Nullable TlsOptions tls)
      throws IOException {
    DataPaths.createPrivate(settings.data()); // An unusable directory is reported before the wait.
    try (Lobby lobby = new Lobby(settings, joins, networkOptions(settings, tls).build())) {
      Optional<Identity> identity = lobby.tryToEnter();
      if (identity.isEmpty()) {
        WaitingRoom room = new WaitingRoom(settings, lobby);
        try (ClientPorts probes = ClientPorts.open(settings, tls, room);
            ClientPort http = CommandPort.open(settings, room).orElse(null)) {
          while (identity.isEmpty()) {
            identity = lobby.tryToEnter();
          }
        }
      }
      return identity.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The wait for an ensemble was interrupted");
    }
  }

  private static Server start(Settings settings, Identity identity, @Nullable TlsOptions tls)
      throws IOException {
    Closer closer = Closer.create();
    try {
      Clients clients = new Clients();
      SaberMachine machine = new SaberMachine(clients);
      NodeEvents events = new NodeEvents();
      Node node = PaxosNode.start(nodeOptions(settings, identity, tls, machine, events));
      closer.register(node::close);
      Roster roster = new Roster(settings, identity, node, Shared.GROUP);
      Heartbeat heartbeat = new Heartbeat(settings, node, machine, clients);
      closer.register(heartbeat::close);
      Shared shared =
          new Shared(
              settings,
              node,
              machine,
              clients,
              new Proposer(node, heartbeat),
              heartbeat,
              roster,
              events);
      ClientPorts ports = ClientPorts.open(shared, tls);
      closer.register(ports::close);
      CommandPort.open(settings, new HttpCommands(shared))
          .ifPresent(port -> closer.register(port::close));
      heartbeat.start();
      Upkeep upkeep = new Upkeep(shared, identity, ports);
      closer.register(upkeep::close);
      upkeep.start();
      if (settings.finalizeUpgrade()) {
        UpgradeFinalizer finalizer = new UpgradeFinalizer(node);
        closer.register(finalizer::close);
        finalizer.start();
      }
      return new Server(closer, node, ports);
    } catch (IOException | RuntimeException failure) {
      closer.close();
      throw failure;
    }
  }

  static NodeOptions nodeOptions(
      Settings settings,
      Identity identity,
      @Nullable TlsOptions tls,
      SaberMachine machine,
      NodeEvents events)
      throws IOException {
    GroupOptions.Builder group =
        GroupOptions.builder(Shared.GROUP)
            .fastFailover(true)
            .followersPropose(settings.isObserver())
            .machine(machine)
            .onMaster(events)
            .maxElectionDelay(Duration.ofMillis(125))
            .checkpointInstances(settings.checkpointInstances())
            .digestInstances(settings.digestInstances());
    // A number that is set would keep its instances beyond the bound of the log.
    if (settings.checkpointInstances() != Settings.DEFAULT_SNAP_COUNT) {
      group.keptInstances(settings.checkpointInstances() / 10);
    }
    NodeOptions.Builder node =
        networkOptions(settings, tls)
            .lease(Duration.ofMillis(settings.masterLease()))
            .masterPriority(settings.masterPriority())
            .observer(events)
            .groupLoops(1)
            .applyLoops(1);
    identity.configure(node, group);
    DiskBudget.apply(DiskBudget.space(settings.data()), settings.maxRequestBytes(), node, group);
    return node.group(group.build()).build();
  }

  /** Returns the options that a server needs before it has a node. */
  private static NodeOptions.Builder networkOptions(Settings settings, @Nullable TlsOptions tls) {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(settings.self().member())
            .listen(settings.listen())
            .clusterName(settings.clusterName())
            .trustedNetwork(settings.trust().isTrusted())
            .tlsAllowPlain(settings.trust().allowsPlain())
            .dataDirectory(settings.data());
    settings.trust().mayFound().ifPresent(options::mayFound);
    if (tls != null) {
      options.tls(tls.withCertifiedId(ServerLine::idOf));
    }
    settings.quorumTls().ifPresent(options::tlsProvider);
    return options;
  }

  public Node node() {
    return node;
  }

  public InetSocketAddress clientAddress() {
    return ports.address();
  }

  /** Stops the server. Its sessions continue on other servers. A second call does nothing. */
  @Override
  public void close() throws IOException {
    closer.close();
  }
}
