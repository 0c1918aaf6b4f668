package io.github.skywalker.examples.journey;

import static java.util.stream.Collectors.joining;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.protocol.ServerCertificate;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.cluster.ClusterService;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.tool.CertificatesCommand;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The parts of {@code journey cluster} that are specific to journey. */
final class JourneyCluster implements ClusterService {

  private static final int BASE_PORT = 7001;
  private static final String HOST = "localhost";

  /** The subdirectory of {@link #createCertificates}. */
  private static final String TLS = "tls";

  private static final int ANSWER_MILLIS = 5000;
  private static final List<byte[]> CLUSTER_INFO = List.of(Bytes.of("CLUSTER"), Bytes.of("INFO"));
  private static final Pattern SERVED_SLOTS = Pattern.compile("cluster_slots_ok:(\\d+)");

  private final ClusterPlan plan;
  private final @Nullable TlsOptions tls;
  private final ClientFlags clients;
  private final Servers.Connector connector;

  /** The token of the admin pages, if the servers have a password; otherwise null. */
  private final @Nullable AdminToken token;

  JourneyCluster(
      ClusterPlan plan,
      @Nullable TlsOptions tls,
      ClientFlags clients,
      @Nullable AdminToken token,
      Servers.Connector connector) {
    this.token = token;
    this.clients = clients;
    this.plan = plan;
    this.tls = tls;
    this.connector = connector;
  }

  /**
   * Returns the stored plan of a data directory, or creates a plan. A new cluster is managed,
   * unless {@code isStatic} is set, or its certificate or its number of groups suits only a static
   * one.
   */
  static ClusterPlan plan(
      Path data,
      OptionalInt nodes,
      OptionalInt groups,
      OptionalInt basePort,
      boolean redirect,
      boolean isStatic,
      @Nullable TlsFiles tls)
      throws IOException {
    boolean isManaged =
        !isStatic
            && groups.orElse(1) <= SlotPlan.MAX_GROUPS
            && (tls == null || !ServerCertificate.isOnlyStatic(tls.certificate()));
    var defaults =
        new ClusterPlan.Defaults(
            GroupCount.ofNewCluster(redirect), ServerOptions.MAX_GROUPS, BASE_PORT, isManaged);
    ClusterPlan plan = ClusterPlan.of(data, nodes, groups, basePort, defaults);
    if (isStatic && plan.isManaged()) {
      throw new IllegalArgumentException(
          "The cluster in "
              + plan.data()
              + " was founded without --static. Leave the option out, or choose another directory"
              + " with --data.");
    }
    return plan;
  }

  /**
   * Gives the servers of a new managed cluster the ids 1, 2, 3, …. A server whose directory is
   * emptied later is a new node, and chooses a random id.
   */
  static void assignIds(ClusterPlan plan, String name) throws IOException {
    if (!plan.isManaged()) {
      return;
    }
    for (int node = 1; node <= plan.nodes(); node++) {
      if (DataPaths.nodeId(DataDirectory.of(plan.dataOf(node)).node()) != 0) {
        return;
      }
    }
    for (int node = 1; node <= plan.nodes(); node++) {
      MemberOptions.assignId(DataDirectory.of(plan.dataOf(node)), name, node);
    }
  }

  /** Creates or renews the certificates of servers that have a password, and got none. */
  static void createCertificates(ClusterPlan plan) throws IOException {
    String name =
        plan.isManaged() ? Server.MANAGED_NAME : new ClusterName(plan.groups(), "").toString();
    String nodes =
        plan.isManaged()
            ? HOST
            : IntStream.rangeClosed(1, plan.nodes())
                .mapToObj(node -> node + "=" + HOST)
                .collect(joining(","));
    CertificatesCommand command = new CertificatesCommand();
    new CommandLine(command)
        .setOut(new PrintWriter(Writer.nullWriter()))
        .parseArgs("--dir=" + plan.data().resolve(TLS), "--cluster=" + name, "--node=" + nodes);
    var _ = command.call();
  }

  /** Returns the arguments that every node of a plan needs. */
  static List<String> requiredArguments(ClusterPlan plan, int node) {
    List<String> words = new ArrayList<>(List.of("server"));
    words.addAll(
        plan.isManaged()
            ? joinArguments(plan, node)
            : List.of("--id", Integer.toString(node), "--members", plan.members()));
    words.addAll(
        List.of(
            "--data", plan.dataOf(node).toString(), "--groups", Integer.toString(plan.groups())));
    return words;
  }

  /** Each founder holds all groups, so that the cluster survives the loss of any minority. */
  private static List<String> joinArguments(ClusterPlan plan, int node) {
    int founders = Math.min(plan.nodes(), Catalog.MAX_REPLICAS);
    String join =
        IntStream.rangeClosed(1, founders).mapToObj(plan::addressOf).collect(joining(","));
    return List.of(
        "--join",
        join,
        "--address",
        plan.addressOf(node),
        "--found-at-once",
        "--replicas",
        Integer.toString(founders));
  }

  @Override
  public List<String> serverArguments(int node) {
    List<String> words = new ArrayList<>(requiredArguments(plan, node));
    words.addAll(TlsFlags.words(tls));
    if (tls == null && token != null) {
      String folder = "nodes/" + (plan.isManaged() ? HOST : Integer.toString(node));
      words.addAll(
          List.of(
              "--tls",
              plan.data().resolve(TLS).resolve(folder).toString(),
              ClientFlags.NODES_ONLY));
    }
    words.addAll(clients.words());
    return words;
  }

  @Override
  public Map<String, String> environment() {
    Map<String, String> variables = new TreeMap<>(clients.environment());
    if (token != null) {
      // A server whose admin port is in use gets no option for the token.
      variables.put(AdminToken.FILE_VARIABLE, token.file().toString());
    }
    return variables;
  }

  @Override
  public int groupsWithMaster() {
    try (Servers servers = new Servers(plan.clientAddresses(), connector)) {
      return plan.isManaged()
          ? countServedSlots(servers) * plan.groups() / Slots.COUNT
          : countGroupsWithMaster(servers);
    }
  }

  /** Counts the slots whose group has a master, because a resharding changes the groups. */
  private int countServedSlots(Servers servers) {
    int most = 0;
    for (InetSocketAddress address : plan.clientAddresses()) {
      try {
        Answer info = servers.connection(address).call(CLUSTER_INFO, ANSWER_MILLIS);
        if (info instanceof Answer.Bulk text) {
          Matcher served = SERVED_SLOTS.matcher(Bytes.text(text.bytes()));
          most = Math.max(most, served.find() ? Integer.parseInt(served.group(1)) : 0);
        }
      } catch (IOException unreachable) {
        // The next round asks this server again.
      }
    }
    return most;
  }

  /**
   * Counts the groups in which a node reports that it is the master. The master in the log is not
   * used, because that node may have lost the role.
   */
  private int countGroupsWithMaster(Servers servers) {
    Set<String> withMaster = new HashSet<>();
    for (InetSocketAddress address : plan.clientAddresses()) {
      try {
        for (Fields group : servers.inspect(address, "REPORT")) {
          if (group.get("isMaster").equals(Optional.of("true"))) {
            withMaster.add(group.get("group").orElseThrow());
          }
        }
      } catch (IOException unreachable) {
        // The next round asks this server again.
      }
    }
    return withMaster.size();
  }

  @Override
  public String instructions() {
    List<String> shell = new ArrayList<>(List.of("shell"));
    if (plan.basePort() != BASE_PORT) {
      shell.add("--servers");
      shell.add(String.join(",", plan.clientAddresses().stream().map(Addresses::show).toList()));
    }
    if (token != null) {
      shell.addAll(List.of("--admin-token-file", token.file().toString()));
    }
    TlsOptions ofClients = clients.hasPlainClients() ? null : tls;
    shell.addAll(TlsFlags.words(ofClients));
    var first = plan.clientAddressOf(1);
    return String.format(
        "To use the cluster, run in another terminal%n  %s%nor%n  redis-cli -h %s -p %d%s%n",
        LaunchCommand.line(shell),
        first.getHostString(),
        first.getPort(),
        redisOptions(ofClients) + clients.redisOptions());
  }

  /** Returns the options of redis-cli for TLS, each after a space. */
  static String redisOptions(@Nullable TlsOptions tls) {
    if (tls == null) {
      return "";
    }
    return " --tls --cert "
        + LaunchCommand.quote(tls.certificate().toString())
        + " --key "
        + LaunchCommand.quote(tls.key().toString())
        + " --cacert "
        + LaunchCommand.quote(tls.authority().toString());
  }
}
