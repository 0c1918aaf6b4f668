package io.github.skywalker.examples.torture.service.ledger;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.FileTrees;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.service.AdminPort;
import io.github.skywalker.examples.torture.service.Replicas;
import io.github.skywalker.examples.torture.service.Retry;
import io.github.skywalker.examples.torture.service.ServerJar;
import io.github.skywalker.examples.torture.service.ServerService;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The servers of {@code ledger server}. The last node may be a witness instead. Each group is a
 * tenant with a replica on every node. The clients run in this process, so faults of the network do
 * not reach them.
 *
 * <p>The last server takes a checkpoint only after 25 times {@code --checkpoint-instances}, so that
 * its starts replay many instances.
 */
public final class LedgerService implements ServerService {
  private static final int DISK_MEBIBYTES = 1024;
  private static final int ANSWER_MILLIS = 10_000;
  private static final long RARE_CHECKPOINTS = 25;

  /** The last release reports no state. Its reason for a repair has this text. */
  private static final String REPAIR = "wait for a checkpoint of another member";

  private final RunSettings settings;
  private final Addresses addresses;
  private final ServerJar jar;
  private final Releases releases;
  private final String token = UUID.randomUUID().toString();
  private final Path tokenFile;
  private final Map<Integer, Path> directories = new ConcurrentHashMap<>();
  private final Map<String, Register> registers = new ConcurrentHashMap<>();

  /** The id of each tenant. */
  private final List<Integer> groups = new CopyOnWriteArrayList<>();

  /** A client for each node. Each finds the masters on its own. */
  private final List<Client> clients = new CopyOnWriteArrayList<>();

  public LedgerService(RunSettings settings, Addresses addresses) throws IOException {
    this.settings = settings;
    this.addresses = addresses;
    this.jar = new ServerJar(settings);
    this.releases = new Releases(fullNodes());
    this.tokenFile = Files.createTempFile(settings.directory(), "admin-", ".token");
    Files.writeString(tokenFile, token);
  }

  private String address(int node) {
    return addresses.member(node).host() + ":" + addresses.port();
  }

  private String allAddresses() {
    return String.join(
        ",", IntStream.rangeClosed(1, settings.nodes()).mapToObj(this::address).toList());
  }

  @Override
  public List<String> command(int node, Path data, List<Integer> contacts, boolean hasOwnDisk) {
    directories.put(node, data);
    List<String> words = new ArrayList<>();
    if (node > fullNodes()) {
      words.addAll(jar.tool());
      words.add("witness");
    } else {
      words.addAll(
          jar.command(
              "server",
              "--release=" + releases.of(node),
              "--checkpoint-instances=" + checkpointInstances(node),
              "--kept-instances=" + settings.keptInstances(),
              "--digest-instances=" + settings.checkpointInstances()));
    }
    words.addAll(
        List.of(
            "--address=" + address(node),
            "--zone=zone-" + node,
            "--join=" + allAddresses(),
            "--data=" + data,
            "--admin-port=" + Addresses.words(addresses.admin(node)),
            "--admin-token-file=" + tokenFile,
            "--lease-ms=" + settings.leaseMillis(),
            ServerJar.STOP_AT_END_OF_INPUT));
    return words;
  }

  /** The last server takes few checkpoints, so that its starts replay many instances. */
  private long checkpointInstances(int node) {
    return settings.checkpointInstances() * (node == fullNodes() ? RARE_CHECKPOINTS : 1);
  }

  /** Returns the number of nodes with machines. A witness is the last node. */
  public int fullNodes() {
    return settings.nodes() - (settings.service().hasWitness() ? 1 : 0);
  }

  public Releases releases() {
    return releases;
  }

  @Override
  public Path libraryDirectory(Path data) {
    return data;
  }

  @Override
  public List<Path> ownFiles(Path data) {
    return FileTrees.files(data.resolve("accounts"));
  }

  @Override
  public int diskMebibytes() {
    return DISK_MEBIBYTES;
  }

  static String name(int group) {
    return "tenant-" + group;
  }

  /** Returns one of the clients that last for the whole run. */
  Client client(int number) {
    return clients.get(number % clients.size());
  }

  Tenant tenant(int client, int group) {
    return new Tenant(client(client).group(name(group)));
  }

  @Override
  public Connection connect(int node, int answerMillis) {
    return new Connection() {
      @Override
      public NodeAnswer execute(int group, Command command) throws IOException {
        Tenant tenant = tenant(node, group);
        return registers
            .computeIfAbsent(command.key(), key -> new Register(key, tenant))
            .execute(tenant, command);
      }

      @Override
      public void close() {} // Other connections share the client.
    };
  }

  /** Returns the id that the cluster knows a node by. An empty disk changes it. */
  private int idOf(int node) throws IOException {
    return DataPaths.nodeId(Objects.requireNonNull(directories.get(node)));
  }

  private static List<JsonObject> rows(String answer) {
    return JsonParser.parseString(answer).getAsJsonObject().getAsJsonArray("rows").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  private List<JsonObject> operate(int node, String operation) throws IOException {
    return rows(
        new AdminPort(addresses, node, ANSWER_MILLIS).post("/operations/" + operation, token));
  }

  /** The catalog has the number -1. Members are not reported. */
  @Override
  public List<GroupStatus> status(int node, int answerMillis) throws IOException {
    AdminPort port = new AdminPort(addresses, node, answerMillis);
    List<GroupStatus> all = new ArrayList<>();
    for (JsonObject row : rows(port.get("/operations/report?node=" + idOf(node)))) {
      boolean isMaster = row.get("isMaster").getAsBoolean();
      String halted = row.has("halted") ? row.get("halted").getAsString() : "";
      boolean isRebuilding =
          row.has("state") && row.get("state").getAsString().equals("REBUILDING");
      all.add(
          new GroupStatus(
              groups.indexOf(row.get("group").getAsInt()),
              0,
              List.of(),
              isMaster ? node : 0,
              isMaster,
              row.get("appliedUpTo").getAsLong(),
              row.get("pending").getAsInt(),
              isRebuilding || halted.contains(REPAIR) ? "" : halted));
    }
    return all;
  }

  /**
   * Returns empty if all nodes are ready, and vote in all groups. Otherwise it tells the reason.
   */
  public String weakness() {
    try {
      for (int node = 1; node <= settings.nodes(); node++) {
        AdminPort port = new AdminPort(addresses, node, ANSWER_MILLIS);
        var _ = port.get("/health/ready");
        List<JsonObject> report = rows(port.get("/operations/report?node=" + idOf(node)));
        if (report.stream().filter(LedgerService::votes).count() != groups.size() + 1L) {
          return "node " + node + " reports " + report;
        }
        for (JsonObject row : rows(port.get("/operations/placement"))) {
          if (row.has("group") && row.getAsJsonArray("members").size() != settings.nodes()) {
            return "node " + node + " reports " + row;
          }
        }
      }
      return "";
    } catch (IOException notReady) {
      return notReady.toString();
    }
  }

  private static boolean votes(JsonObject report) {
    return report.get("isMember").getAsBoolean()
        && !report.has("halted")
        && !report.get("phase").getAsString().equals("LEARNING");
  }

  @Override
  public String change(int member, GroupStatus group, int out, int in, int answerMillis) {
    return "a managed cluster changes its members itself";
  }

  @Override
  public void retire(int master, int group, int successor, int answerMillis) throws IOException {
    int fullNode = successor > fullNodes() ? 1 : successor;
    operate(master, "move-master?group=" + groups.get(group) + "&id=" + idOf(fullNode));
  }

  /** Compares the progress. The nodes compare the accounts themselves, by their digests. */
  @Override
  public String difference(SortedSet<Integer> nodes) throws IOException, InterruptedException {
    return Replicas.difference(
        nodes,
        node -> {
          SortedMap<String, String> progress = new TreeMap<>();
          for (GroupStatus its : status(node, ANSWER_MILLIS)) {
            progress.put("group " + its.group(), "at instance " + its.appliedUpTo());
          }
          return progress;
        });
  }

  @Override
  public Resources measure(int node, long pid, Path data) throws IOException {
    return ServerJar.measure(pid, data);
  }

  void createTenants() throws IOException, InterruptedException {
    for (int group = 0; group < settings.groups(); group++) {
      String create =
          "create-group?type=ledger&name=" + name(group) + "&replicas=" + settings.nodes();
      Retry.untilDone(
          "create a tenant", () -> groups.add(operate(1, create).get(0).get("group").getAsInt()));
    }
    Retry.untilDone(
        "see the tenants on all nodes",
        () -> {
          String weakness = weakness();
          if (!weakness.isEmpty()) {
            throw new IOException(weakness);
          }
        });
    for (int node = 1; node <= settings.nodes(); node++) {
      clients.add(newClient());
    }
  }

  /** Starts a client, which the caller closes. Its addresses include that of the witness. */
  Client newClient() throws IOException {
    Duration timeout = Duration.ofMillis(3L * settings.leaseMillis());
    return Client.builder(allAddresses()).timeout(timeout).start();
  }

  void takeCheckpoints() throws IOException, InterruptedException {
    Retry.untilDone("take checkpoints", () -> operate(1, "checkpoint"));
  }

  /** Waits until the cluster says that all groups can continue without a node. */
  public void awaitStoppable(int node) throws InterruptedException {
    require(
        "stop node " + node + " safely",
        () -> new AdminPort(addresses, node, ANSWER_MILLIS).get("/health/stoppable"));
  }

  /** Requires that each tenant executes a command. */
  public void requireService(String situation) throws InterruptedException {
    for (int group = 0; group < groups.size(); group++) {
      Tenant tenant = tenant(0, group);
      require("use a tenant " + situation, () -> tenant.open(List.of("probe")));
    }
  }

  /** Waits until all tenants have version 1 on all full nodes, which they must reach unaided. */
  void awaitNewVersion() throws InterruptedException {
    require(
        "see the new version in all tenants",
        () -> {
          List<JsonObject> replicas =
              rows(new AdminPort(addresses, 1, ANSWER_MILLIS).get("/operations/versions"));
          if (replicas.stream().filter(LedgerService::hasRisen).count()
              != (long) groups.size() * fullNodes()) {
            throw new IOException("the versions are " + replicas);
          }
        });
    releases.haveRisen();
  }

  private static boolean hasRisen(JsonObject row) {
    return row.has("groupVersion") && row.get("groupVersion").getAsInt() == 1;
  }

  private static void require(String what, Retry.Attempt attempt) throws InterruptedException {
    try {
      Retry.untilDone(what, attempt);
    } catch (IOException late) {
      throw new BrokenCluster(String.valueOf(late.getMessage()));
    }
  }

  LedgerBackups backups(List<Transfers> transfers, Results results) {
    return new LedgerBackups(settings, addresses, jar, tokenFile, transfers, results);
  }

  @Override
  public Background background(Cluster cluster, Results results) {
    return new LedgerWork(this, settings, results);
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
