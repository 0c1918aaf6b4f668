package io.github.skywalker.examples.saber.server;

import com.google.common.io.Closer;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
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
   * Starts a server. It serves clients as soon as it has contact with a majority.
   *
   * @param joins whether this server joins a cluster that the other servers in the settings have
   *     founded
   * @param tls the certificates for both ports; null for connections without TLS
   * @throws IOException if a file or a port cannot be used; all resources are closed in that case
   */
  public static Server start(Settings settings, boolean joins, @Nullable TlsOptions tls)
      throws IOException {
    Closer closer = Closer.create();
    try {
      Clients clients = new Clients();
      SaberMachine machine = new SaberMachine(clients);
      Node node = PaxosNode.start(nodeOptions(settings, joins, tls, machine));
      closer.register(node::close);
      Heartbeat heartbeat = new Heartbeat(settings, node, machine, clients);
      closer.register(heartbeat::close);
      Shared shared = new Shared(settings, node, machine, clients, new Proposer(node), heartbeat);
      ClientPorts ports = ClientPorts.open(shared, tls);
      closer.register(ports::close);
      heartbeat.start();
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
      Settings settings, boolean joins, @Nullable TlsOptions tls, SaberMachine machine) {
    Member self = settings.self().member();
    GroupOptions.Builder group =
        GroupOptions.builder(Shared.GROUP)
            .fastFailover(true)
            .followersPropose(settings.isObserver())
            .machine(machine)
            .maxProposalBytes(Settings.MAX_REQUEST_BYTES + (1 << 20))
            .maxElectionDelay(Duration.ofMillis(125))
            .checkpointInstances(settings.checkpointInstances())
            .digestInstances(settings.digestInstances())
            .keptInstances(settings.checkpointInstances() / 10);
    if (joins || settings.isObserver()) {
      group.follow(settings.members().stream().filter(member -> !member.equals(self)).toList());
    } else {
      group.foundingMembers(settings.members());
    }
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(self)
            .listen(settings.listen())
            .clusterName(settings.clusterName())
            .dataDirectory(settings.data())
            .lease(Duration.ofMillis(settings.masterLease()))
            .masterPriority(settings.masterPriority())
            .groupLoops(1)
            .applyLoops(1)
            .group(group.build());
    if (tls != null) {
      options.tls(tls);
    }
    settings.quorumTls().ifPresent(options::tlsProvider);
    return options.build();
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
