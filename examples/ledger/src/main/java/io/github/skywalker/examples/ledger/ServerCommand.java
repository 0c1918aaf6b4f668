package io.github.skywalker.examples.ledger;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.service.cli.AdminFlags;
import io.github.skywalker.examples.service.cli.ServerLifetime;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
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
      "  ledger server --address db4:7501 --zone a --join db1:7501,db2:7501,db3:7501"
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
      description = "never founds a cluster; set it once the cluster exists")
  private boolean joinsOnly;

  @Option(names = "--data", paramLabel = "DIR", description = "default: ${DEFAULT-VALUE}")
  private Path data = Path.of("ledger-node");

  @Option(
      names = "--replace-after",
      paramLabel = "SECONDS",
      description = "time until a node that is down is replaced; default: ${DEFAULT-VALUE}")
  private int replaceAfter = 300;

  @Option(names = ServerLifetime.STOP_AT_END_OF_INPUT, hidden = true)
  private boolean stopsAtEndOfInput;

  @Mixin private RolloutFlags rollout = new RolloutFlags();

  @Mixin private AdminFlags admin = new AdminFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<AdminOptions> page = admin.options(Address.parse(address).host(), null).get();
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .zone(zone)
            .join(join)
            .mayFound(!joinsOnly)
            .groupType(
                "ledger",
                group ->
                    group
                        .machine(new Ledger(rollout.release))
                        .autoRaiseVersions(!rollout.raisesManually))
            .replaceAfter(Duration.ofSeconds(replaceAfter))
            .maxClients(MAX_CLIENTS)
            .build();
    Node node = PaxosNode.start(NodeOptions.builder().managed(managed).dataDirectory(data).build());
    Runtime.getRuntime().addShutdownHook(new Thread(node::close, "close"));
    if (page.isPresent()) {
      AdminServer.start(node, page.get());
    }
    if (stopsAtEndOfInput) {
      System.in.transferTo(OutputStream.nullOutputStream());
    } else {
      new CountDownLatch(1).await(); // Until a signal ends the process.
    }
    return 0;
  }
}
