package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.admin.gateway.Gateway;
import io.github.skywalker.paxos.admin.gateway.GatewayOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code skywalker gateway}. */
@Command(
    name = GatewayCommand.NAME,
    mixinStandardHelpOptions = true,
    description = {
      "Offers the commands, queries and events of a managed cluster as JSON over HTTP, until the"
          + " process is stopped.",
      "The gateway is a client of the nodes, and its callers have the rights of that client. The"
          + " options --tls... are those of the client."
    })
final class GatewayCommand implements Callable<Integer> {
  static final String NAME = "gateway";

  private static final int PORT = 8080;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "HOST:PORT,...",
      description = "some nodes, with their ports for clients")
  private String nodes = "";

  @Option(
      names = "--listen",
      paramLabel = "[HOST:]PORT",
      description = "address of the gateway; a port alone is on loopback; default ${DEFAULT-VALUE}")
  private String listen = Integer.toString(PORT);

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "name of the cluster; default: that in the certificate, or skywalker")
  private @Nullable String cluster;

  @Mixin private TlsFlags tls = new TlsFlags();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "file whose first line callers must send as their bearer token")
  private @Nullable Path tokenFile;

  @Option(
      names = "--https",
      paramLabel = "FOLDER",
      description = "folder with cert.pem, key.pem and ca.pem for the callers of the gateway")
  private @Nullable Path https;

  @Option(
      names = "--trusted-network",
      description =
          "start without --https and --token-file; each program that reaches the port can then"
              + " call")
  private boolean trustedNetwork;

  @Option(
      names = "--host-names",
      paramLabel = "NAME",
      split = ",",
      description = "further names under which a gateway without a token answers")
  private List<String> hostNames = List.of();

  @Option(
      names = "--origins",
      paramLabel = "https://HOST",
      split = ",",
      description = "sites whose pages may call the gateway")
  private List<String> origins = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "time for which a request is repeated; default ${DEFAULT-VALUE}")
  private int timeoutSeconds = 10;

  @Option(
      names = "--max-body",
      paramLabel = "BYTES",
      description = "size of the largest request; default ${DEFAULT-VALUE}")
  private int maxBodyBytes = 1 << 20;

  @Override
  public Integer call() throws IOException, InterruptedException {
    GatewayOptions options = options();
    Client.Builder builder = Client.builder(nodes);
    TlsOptions files = tls.options();
    if (files != null) {
      builder.tls(files);
    }
    if (cluster != null) {
      builder.clusterName(cluster);
    }
    try (Client client = builder.connect();
        Gateway gateway = Gateway.start(client, options)) {
      PrintWriter out = spec.commandLine().getOut();
      out.printf(
          "The gateway listens on %s://%s%n",
          https == null ? "http" : "https",
          new Address(gateway.address().getHostString(), gateway.address().getPort()));
      out.flush();
      new CountDownLatch(1).await();
    }
    return CommandLine.ExitCode.OK;
  }

  private GatewayOptions options() {
    GatewayOptions options =
        GatewayOptions.at(
                ListenAddress.parse(listen.matches("\\d+") ? "127.0.0.1:" + listen : listen, PORT))
            .withHostNames(hostNames)
            .withOrigins(origins)
            .withTimeout(Duration.ofSeconds(timeoutSeconds))
            .withMaxBodyBytes(maxBodyBytes);
    options = tokenFile == null ? options : options.withTokenFile(tokenFile);
    options = https == null ? options : options.withTls(TlsOptions.inFolder(https));
    return trustedNetwork ? options.withTrustedNetwork() : options;
  }
}
