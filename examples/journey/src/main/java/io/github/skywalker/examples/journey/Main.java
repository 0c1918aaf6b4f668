package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Shell;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.cli.Program;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.cluster.ClusterProcesses;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.tool.AdminFlags;
import io.github.skywalker.paxos.tool.CertificatesCommand;
import io.github.skywalker.paxos.tool.PortFlags;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command line program, with the commands {@code journey cluster}, {@code journey server},
 * {@code journey shell}, {@code journey backup}, {@code journey restore}, {@code journey recover}
 * and {@code journey reshard}.
 */
@Command(
    name = "journey",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      BackupCommand.class,
      CertificatesCommand.class,
      ImportCommand.class,
      JourneyLayout.FromBackup.class,
      JourneyLayout.FromManagedBackup.class,
      JourneyLayout.FromSurvivors.class,
      GroupRecoveryCommand.class,
      JourneyLayout.CatalogExport.class,
      JourneyLayout.FromCatalogs.class,
      ReshardCommand.class
    },
    description = "A replicated key-value store that speaks the protocol of Redis.")
final class Main {

  @Spec private CommandSpec spec = CommandSpec.create();

  private Main() {}

  public static void main(String[] arguments) {
    // By default, netty records stack traces for a sample of its buffers.
    System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    Program.runAndExit(program(), arguments);
  }

  static CommandLine program() {
    return Program.commandLine(new Main());
  }

  @Command(
      mixinStandardHelpOptions = true,
      footer = {"Example:", "  journey cluster --nodes 3 --data journey-data"},
      description = "Starts a cluster on this machine, and stops it at Ctrl-C.")
  int cluster(
      @Option(names = "--nodes", paramLabel = "N", description = "number of nodes; default 3")
          Optional<Integer> nodes,
      @Option(
              names = "--groups",
              paramLabel = "N",
              description =
                  "number of Paxos groups that share the keys; default 1, or 3 with --redirect")
          Optional<Integer> groups,
      @Option(
              names = "--data",
              paramLabel = "DIR",
              defaultValue = "journey-data",
              description = "directory for the data of all nodes; default ${DEFAULT-VALUE}")
          Path data,
      @Option(
              names = "--base-port",
              paramLabel = "PORT",
              description =
                  "port on which node 1 listens for other nodes; its client port is 1000 higher;"
                      + " default 7001")
          Optional<Integer> basePort,
      @Option(
              names = "--static",
              description =
                  "a new cluster gets servers with --members in place of --join: each holds all"
                      + " groups, and the groups have the numbers 0, 1, 2, ...")
          boolean isStatic,
      @Mixin ClientFlags clients,
      @Mixin TlsFlags tls)
      throws IOException, InterruptedException {
    ClientOptions clientOptions = clients.options(tls.options() != null, "", 0);
    TlsOptions files = tls.options();
    TlsFiles read = files == null ? null : TlsFiles.read(files);
    ClusterPlan plan =
        JourneyCluster.plan(
            data,
            number(nodes),
            number(groups),
            number(basePort),
            clientOptions.redirect(),
            isStatic,
            read);
    checkProtection(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), plan.clientAddressOf(1).getPort()),
        clientOptions,
        files != null);
    JourneyCluster.assignIds(plan, ClusterOption.inCertificate(files).orElse(""));
    String password = clientOptions.password();
    if (files == null && !password.isEmpty()) {
      JourneyCluster.createCertificates(plan);
    }
    AdminToken token =
        password.isEmpty() ? null : new AdminToken(plan.data().resolve("admin-token"));
    var connector = RedisClient.connector(clients.hasPlainClients() ? null : read, password, token);
    return new ClusterProcesses(
            plan, new JourneyCluster(plan, files, clients, token, connector), System.out)
        .run();
  }

  @Command(
      mixinStandardHelpOptions = true,
      footer = {
        "Example:",
        "  journey server --join a:7001,b:7001,c:7001 --tls tls/nodes/a --data node",
        "  journey server --id 1 --members 1=a:7001,2=b:7001 --tls tls/nodes/1 --data n1"
      },
      description = "Runs one node of a cluster.")
  int server(
      @Option(
              names = "--id",
              paramLabel = "N",
              description = "id of this node: 1 or higher; required without --join")
          Optional<Integer> id,
      @Mixin JoinFlags joining,
      @Option(
              names = "--members",
              paramLabel = "ID=HOST:PORT",
              split = ",",
              description = "founding members of the cluster: 1=host:port,2=host:port,...")
          @Nullable List<String> members,
      @Option(
              names = "--follow",
              paramLabel = "ID=HOST:PORT",
              split = ",",
              description =
                  "instead of --members, for a node that joins an existing cluster: nodes to learn"
                      + " from, 1=host:port,...")
          @Nullable List<String> followed,
      @Option(
              names = "--address",
              paramLabel = "HOST:PORT",
              description =
                  "with --follow or --join: address of this node, which other nodes connect to")
          @Nullable String address,
      @Option(
              names = "--listen",
              paramLabel = "[HOST:]PORT",
              description =
                  "address on which this node listens, if other nodes and clients reach it through"
                      + " another one, as in a container or behind NAT: HOST:PORT; HOST; or PORT,"
                      + " on all addresses. Default: the address of this node in --members or"
                      + " --address")
          @Nullable String listen,
      @Option(
              names = "--data",
              paramLabel = "DIR",
              required = true,
              description = "data directory of this node; each node needs its own")
          Path data,
      @Option(
              names = "--groups",
              paramLabel = "N",
              description =
                  "number of groups that share the keys; must be the same on all nodes. Default:"
                      + " that of the data directory or of the running servers; in a new cluster 1,"
                      + " or 3 with --redirect")
          Optional<Integer> groups,
      @Option(
              names = "--client-port",
              paramLabel = "PORT",
              defaultValue = "0",
              showDefaultValue = CommandLine.Help.Visibility.NEVER,
              description = "port for clients; default 1000 higher than the port for other nodes")
          int clientPort,
      @Option(
              names = "--cluster-announce-port",
              paramLabel = "PORT",
              defaultValue = "0",
              showDefaultValue = CommandLine.Help.Visibility.NEVER,
              description =
                  "port at which cluster and Sentinel clients reach this server, as behind NAT;"
                      + " default the client port")
          int announcedPort,
      @Option(
              names = "--cluster-announce-ip",
              paramLabel = "HOST",
              defaultValue = "",
              showDefaultValue = CommandLine.Help.Visibility.NEVER,
              description =
                  "host at which these clients reach this server; default its host for other nodes")
          String announcedHost,
      @Mixin ClientFlags clients,
      @Option(
              names = "--lease-ms",
              paramLabel = "MILLIS",
              defaultValue = "2000",
              description =
                  "lease of the master: if it fails, another node takes over after about this time;"
                      + " default ${DEFAULT-VALUE}")
          int leaseMillis,
      @Option(
              names = "--master-priority",
              paramLabel = "N",
              defaultValue = "0",
              description =
                  "-100 to 100; the running members with the highest priority lead the groups;"
                      + " default ${DEFAULT-VALUE}")
          int masterPriority,
      @Option(
              names = "--checkpoint-instances",
              paramLabel = "N",
              description =
                  "number of instances between two checkpoints of a group; default 100000")
          Optional<Long> checkpointInstances,
      @Option(
              names = "--kept-instances",
              paramLabel = "N",
              description =
                  "number of instances before a checkpoint that stay in the log, for other nodes to"
                      + " learn; default 10000")
          Optional<Long> keptInstances,
      @Option(
              names = "--digest-instances",
              paramLabel = "N",
              defaultValue = "100000",
              description =
                  "number of instances between two comparisons of the replicas of a group; must be"
                      + " the same on all nodes; default ${DEFAULT-VALUE}")
          long digestInstances,
      @Option(
              names = "--cluster",
              paramLabel = "NAME",
              defaultValue = "",
              showDefaultValue = CommandLine.Help.Visibility.NEVER,
              description =
                  "name of the cluster; the same on all nodes. A new server needs one beyond"
                      + " loopback. Default: that in the data directory, or in the certificate."
                      + " A whole name, such as journey-managed, is also accepted")
          String cluster,
      @Mixin ServerLifetime lifetime,
      @Mixin AdminFlags admin,
      @Mixin PortFlags ports,
      @Mixin TlsFlags tls)
      throws IOException, InterruptedException {
    Path directory = DataDirectory.of(data).path();
    TlsOptions files = tls.options();
    JoinOptions join = joining.options();
    if (join == null && id.isEmpty()) {
      throw new CommandLine.ParameterException(
          spec.subcommands().get("server"), "Missing required option: '--id=N', or else --join");
    }
    if (join != null && (id.isPresent() || members != null || followed != null)) {
      throw new IllegalArgumentException("--join replaces --id, --members and --follow");
    }
    Address own =
        join == null
            ? null
            : address == null ? JoinFlags.ownAddress(join.join()) : Address.parse(address);
    if (ports.allowsPlain() && files == null) {
      throw new IllegalArgumentException("--tls-allow-plain needs --tls");
    }
    DataDirectory stored = new DataDirectory(directory);
    boolean isNew = DataPaths.clusterName(stored.node()).isEmpty();
    Optional<String> name = ClusterOption.resolve(cluster, stored, files, join != null);
    Optional<Integer> knownGroups =
        join == null && isNew ? ClusterOption.groups(cluster, groups) : groups;
    IntFunction<ServerOptions> withGroups =
        count ->
            (own == null
                    ? options(
                        id.orElseThrow(),
                        members,
                        followed,
                        address,
                        directory,
                        count,
                        clientPort,
                        leaseMillis)
                    : ServerOptions.joining(
                        own, directory, count, clientPort, Duration.ofMillis(leaseMillis)))
                .withListen(listen)
                .withMasterPriority(masterPriority)
                .withRetention(
                    new ServerOptions.LogRetention(
                        checkpointInstances, keptInstances, digestInstances))
                .withTls(files)
                .withConsent(
                    new ServerOptions.Consent(
                        ports.trustsNetwork(), ports.allowsPlain(), joining.mayFound()))
                .withName(name.orElse(""));
    ServerOptions options = withGroups.apply(knownGroups.orElse(1));
    Supplier<Optional<AdminOptions>> page =
        admin.asksForPort() ? admin.options(options.self().host(), files) : Optional::empty;
    ClientOptions clientOptions =
        clients
            .options(files != null, announcedHost, announcedPort)
            .withAccess(
                clients.access(AdminToken.find(admin.tokenFile(), files), ports.allowsPlain()));
    checkProtection(options.clientAddress(), clientOptions, files != null);
    PortProtection.checkNodePort(options, clientOptions, name.isPresent());
    Optional<ServerOptions> managed =
        join == null ? MemberOptions.inManagedCluster(options, clientOptions) : Optional.empty();
    if (managed.isPresent()) {
      options = managed.get();
      join = joining.options(MemberOptions.addresses(options), false);
    } else if (knownGroups.isEmpty()) {
      options =
          withGroups.apply(
              join == null
                  ? GroupCount.of(options, clientOptions)
                  : clientOptions.redirect() ? ClusterName.SHARDS : 1);
    }
    if (join != null && !join.foundsAtOnce()) {
      options = ConvertedName.addTo(options, join.join(), clientOptions);
    }
    Server server =
        join == null
            ? Server.start(options, clientOptions, PaxosNode::start)
            : Server.join(options, join, clientOptions, PaxosNode::start);
    if (isNew && managed.isEmpty()) {
      FoundingAdvice.of(options, join, clientOptions).ifPresent(System.out::println);
    }
    return lifetime.run(
        server.node(),
        server.node().self().nodeId(),
        server.clientAddress(),
        page.get().orElse(null),
        server);
  }

  @Command(
      mixinStandardHelpOptions = true,
      footer = {
        "Example:",
        "  journey shell hset user:1 name Ada",
        "  journey shell --servers a:8001 health"
      },
      description = {
        "Runs commands on a cluster: the given command, or commands from the terminal or standard"
            + " input.",
        "Commands: put KEY VALUE, get KEY, delete KEY..., status, health, zones, placement,"
            + " drain NODE, check-stop ID, report, checkpoint, formats, finalize-upgrade, and the"
            + " commands of Redis. \"journey shell help\" lists all of them."
      })
  int shell(
      @Option(
              names = "--servers",
              paramLabel = "HOST:PORT",
              split = ",",
              defaultValue = "127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003",
              description =
                  "client addresses of servers; default: those of \"journey cluster\","
                      + " ${DEFAULT-VALUE}")
          List<String> servers,
      @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "the command to run")
          @Nullable List<String> words,
      @Mixin ConnectionFlags access)
      throws IOException {
    return Shell.run(
        servers.stream().map(Addresses::parse).toList(),
        Objects.requireNonNullElse(words, List.of()),
        access.connector());
  }

  private static ServerOptions options(
      int id,
      @Nullable List<String> members,
      @Nullable List<String> followed,
      @Nullable String address,
      Path data,
      int groups,
      int clientPort,
      int leaseMillis) {
    Duration lease = Duration.ofMillis(leaseMillis);
    if (members != null && followed == null && address == null) {
      return ServerOptions.of(id, members, data, groups, clientPort, lease);
    }
    if (members != null || followed == null || address == null) {
      throw new IllegalArgumentException(
          "Give either --members, for a founding member, or both --follow and --address, for a node"
              + " that joins later");
    }
    Member self = Member.parse(id + "=" + address);
    return ServerOptions.following(self, followed, data, groups, clientPort, lease);
  }

  private static void checkProtection(
      InetSocketAddress address, ClientOptions options, boolean usesTls) {
    PortProtection.check(address, options, usesTls, System.getenv(RedisClient.PASSWORD_VARIABLE))
        .ifPresent(warning -> LoggerFactory.getLogger(PortProtection.class).warn("{}", warning));
  }

  private static OptionalInt number(Optional<Integer> given) {
    return given.map(OptionalInt::of).orElse(OptionalInt.empty());
  }
}
