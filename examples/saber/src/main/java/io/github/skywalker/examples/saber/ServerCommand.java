package io.github.skywalker.examples.saber;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.server.Server;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.tool.AdminFlags;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code saber server}. */
@Command(
    name = "server",
    mixinStandardHelpOptions = true,
    description = "Runs one server. Options take precedence over the settings in the file.",
    footer = {
      "Example:",
      "  saber server zoo.cfg",
      "  saber server --id 1 --data data --members 1=a:2888,2=b:2888,3=c:2888 --tls tls"
    })
final class ServerCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "settings in the format of zoo.cfg")
  private @Nullable Path file;

  @Option(
      names = "--id",
      paramLabel = "N",
      description = "id of this server; default: the number in the file myid in the data directory")
  private @Nullable String id;

  @Option(names = "--data", paramLabel = "DIR", description = "data directory (dataDir)")
  private @Nullable String data;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "name of the ensemble (clusterName); default: that of the certificate, or saber on"
              + " loopback. A restored ensemble has the name that the restore gave it.")
  private @Nullable String cluster;

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      description = "port for clients (clientPort); default 2181")
  private @Nullable String clientPort;

  @Option(
      names = "--members",
      paramLabel = "ID=HOST:PORT",
      split = ",",
      description =
          "the servers, with their ports for other servers (server.N); default: this server"
              + " alone")
  private Map<String, String> members = new LinkedHashMap<>();

  @Option(
      names = "--listen",
      paramLabel = "[HOST:]PORT",
      description =
          "address on which this server listens for other servers, if it differs from the address"
              + " that they connect to, as in a container (quorumListenAddress)")
  private @Nullable String listen;

  @Option(
      names = "--master-priority",
      paramLabel = "N",
      description =
          "-100 to 100; a running server with the highest priority is the leader (masterPriority);"
              + " default 0")
  private @Nullable String masterPriority;

  @Option(names = "--set", paramLabel = "KEY=VALUE", description = "any setting of zoo.cfg")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(
      names = "--join",
      description =
          "for a new server that a reconfig will add: never found an ensemble, and take the id of"
              + " the server as node id if that is unused")
  private boolean joins;

  @Option(
      names = "--trusted-network",
      description =
          "serve other computers without TLS or a login (trustedNetwork); every program that"
              + " reaches the ports can then read and change the whole tree")
  private boolean trustsNetwork;

  @Mixin private ServerLifetime lifetime = new ServerLifetime();
  @Mixin private AdminFlags admin = new AdminFlags();
  @Mixin private TlsFlags tls = new TlsFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ConfigFile config = readConfig();
    TlsOptions files = tls.options();
    if (files != null && !config.has("clusterName")) {
      files.clusterName().ifPresent(name -> config.set("clusterName", name));
    }
    Settings settings = Settings.of(config);
    if (joins && settings.members().size() == 1) {
      throw new IllegalArgumentException(
          "--join needs the addresses of the other servers, in server.N or --members");
    }
    if (!config.withoutEffect().isEmpty()) {
      System.out.println(
          "These settings have no effect in saber: " + String.join(", ", config.withoutEffect()));
    }
    Path foreign = settings.data().resolveSibling("version-2");
    if (Files.exists(foreign) && !Files.exists(settings.data())) {
      System.out.println(
          "saber does not read ZooKeeper's files in "
              + foreign
              + ". Copy the tree with \"saber import\".");
    }
    Supplier<Optional<AdminOptions>> page = admin.options(settings.self().member().host(), files);
    if (files != null && settings.quorumTls().isPresent()) {
      throw new IllegalArgumentException("Give either sslQuorum=true or --tls, not both");
    }
    if (files != null && settings.unifiesPort()) {
      System.out.println(
          "client.portUnification has no effect with --tls: clientPort serves only clients"
              + " with TLS.");
    }
    config
        .warnings()
        .forEach(warning -> LoggerFactory.getLogger(ServerCommand.class).warn("{}", warning));
    Server server = Server.start(settings, joins, files);
    return lifetime.run(
        server.node(),
        settings.self().id(),
        server.clientAddress(),
        page.get().orElse(null),
        server,
        reason -> HaltAdvice.adapt(reason, settings));
  }

  private ConfigFile readConfig() throws IOException {
    ConfigFile config = new ConfigFile();
    config.loadProperties(System.getProperties());
    if (file != null) {
      config.load(file);
    }
    overrides.forEach(config::set);
    members.forEach((member, address) -> config.set("server." + member.strip(), address));
    setIfGiven(config, "myid", id);
    setIfGiven(config, "dataDir", data);
    setIfGiven(config, "clusterName", cluster);
    setIfGiven(config, "clientPort", clientPort);
    setIfGiven(config, "quorumListenAddress", listen);
    setIfGiven(config, "masterPriority", masterPriority);
    setIfGiven(config, "trustedNetwork", trustsNetwork ? "true" : null);
    return config;
  }

  private static void setIfGiven(ConfigFile config, String key, @Nullable String value) {
    if (value != null) {
      config.set(key, value);
    }
  }
}
