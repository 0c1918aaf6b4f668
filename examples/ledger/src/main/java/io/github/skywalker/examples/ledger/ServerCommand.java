package io.github.skywalker.examples.ledger;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.tool.AdminFlags;
import io.github.skywalker.paxos.tool.PortFlags;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code server}: one node of the cluster. */
@Command(
    name = "server",
    mixinStandardHelpOptions = true,
    description = "Runs one node.",
    footer = {
      "Example:",
      "  ledger server --address db4:7501 --zone a --join db1:7501,db2:7501,db3:7501 --tls tls"
    })
final class ServerCommand implements Callable<Integer> {
  private static final int MAX_CLIENTS = 1_000;

  @Option(
      names = "--address",
      required = true,
      paramLabel = "HOST:PORT",
      description = "address for other nodes and clients")
  private String address = "";

  @Option(names = "--zone", required = true, paramLabel = "NAME", description = "zone of this node")
  private String zone = "";

  @Option(
      names = "--join",
      required = true,
      paramLabel = "HOST:PORT,...",
      description = "the same three nodes everywhere")
  private String join = "";

  @Option(
      names = "--join-only",
      description = "founds a cluster only by \"skywalker init\", also on loopback")
  private boolean joinsOnly;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "name of the cluster; default: that of the certificate, or skywalker on loopback")
  private Optional<String> cluster = Optional.empty();

  @Option(names = "--data", paramLabel = "DIR", description = "default: ${DEFAULT-VALUE}")
  private Path data = Path.of("ledger-node");

  @Option(
      names = "--replace-after",
      paramLabel = "SECONDS",
      description = "time until a node that is down is replaced; default: ${DEFAULT-VALUE}")
  private int replaceAfter = 300;

  @Mixin private ServerLifetime lifetime = new ServerLifetime();

  @Mixin private TuningFlags tuning = new TuningFlags();

  @Mixin private RolloutFlags rollout = new RolloutFlags();

  @Mixin private TlsFlags tls = new TlsFlags();
  @Mixin private PortFlags port = new PortFlags();
  @Mixin private AdminFlags admin = new AdminFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Address own = Address.parse(address);
    TlsOptions files = tls.options();
    Optional<AdminOptions> page = admin.options(own.host(), files).get();
    NodeOptions.Builder options = port.applyTo(tuning.nodeOptions()).dataDirectory(data);
    cluster.ifPresent(options::clusterName);
    if (files != null) {
      options.tls(files);
    }
    if (joinsOnly) {
      options.mayFound(false);
    }
    RocksEngine engine = startEngine();
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .zone(zone)
            .join(join)
            .groupType(
                "ledger",
                RocksGroupType.of(
                    engine,
                    data.resolve("accounts"),
                    database -> new Ledger(database, rollout.release),
                    this::configure))
            .replaceAfter(Duration.ofSeconds(replaceAfter))
            .maxClients(MAX_CLIENTS)
            .clientsMaySubscribe(true)
            .build();
    Node node = PaxosNode.start(options.managed(managed).build());
    return lifetime.run(
        node,
        node.self().nodeId(),
        InetSocketAddress.createUnresolved(own.host(), own.port()),
        page.orElse(null),
        () -> {
          node.close();
          engine.close();
        });
  }

  private RocksEngine startEngine() throws IOException {
    RocksEngine.Builder engine = RocksEngine.builder();
    if (Files.exists(data.resolve(DataPaths.NODE_FILE))) { // A new node needs an empty directory.
      engine.libraryDirectory(data.resolve("native"));
    }
    return engine.build();
  }

  private void configure(GroupOptions.Builder group) {
    group.autoRaiseVersions(!rollout.raisesManually);
    tuning.applyTo(group);
  }
}
