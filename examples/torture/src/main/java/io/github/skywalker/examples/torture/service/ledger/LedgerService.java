package io.github.skywalker.examples.torture.service.ledger;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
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
import org.jspecify.annotations.Nullable;

/**
 * The servers of {@code ledger server}. Each group is a tenant with a replica on every node. The
 * clients run in this process, so faults of the network do not reach them.
 */
public final class LedgerService implements ServerService {
  private static final int DISK_MEBIBYTES = 1024;
  private static final int ANSWER_MILLIS = 10_000;

  /** Occurs in the reason of a replica that is being repaired, and continues by itself. */
  private static final String REPAIR = "wait for a checkpoint of another member";

  private final RunSettings settings;
  private final Addresses addresses;
  private final ServerJar jar;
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
    return jar.command(
        "server",
        "--address=" + address(node),
        "--zone=zone-" + node,
        "--join=" + allAddresses(),
        "--data=" + data,
        "--admin-port=" + Addresses.words(addresses.admin(node)),
        "--admin-token-file=" + tokenFile,
        "--lease-ms=" + settings.leaseMillis(),
        "--checkpoint-instances=" + settings.checkpointInstances(),
        "--kept-instances=" + settings.keptInstances(),
        "--digest-instances=" + settings.checkpointInstances(),
        ServerJar.STOP_AT_END_OF_INPUT);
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

  private static String name(int group) {
    return "tenant-" + group;
  }

  private Tenant tenant(int client, int group) {
    return new Tenant(clients.get(client % clients.size()).group(name(group)));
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
      all.add(
          new GroupStatus(
              groups.indexOf(row.get("group").getAsInt()),
              0,
              List.of(),
              isMaster ? node : 0,
              isMaster,
              row.get("appliedUpTo").getAsLong(),
              row.get("pending").getAsInt(),
              halted.contains(REPAIR) ? "" : halted));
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
        var unused = port.get("/health/ready");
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
    operate(master, "move-master?group=" + groups.get(group) + "&id=" + idOf(successor));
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

  private void createTenants() throws IOException, InterruptedException {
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
    Duration timeout = Duration.ofMillis(3L * settings.leaseMillis());
    for (int node = 1; node <= settings.nodes(); node++) {
      clients.add(Client.builder(allAddresses()).timeout(timeout).start());
    }
  }

  @Override
  public Background background(Cluster cluster, Results results) {
    List<Teller> tellers = new ArrayList<>();
    List<Transfers> transfers =
        IntStream.range(0, settings.groups())
            .mapToObj(
                group ->
                    new Transfers(
                        name(group),
                        name((group + 1) % settings.groups()),
                        settings.seed() + group))
            .toList();
    LedgerBackups backups =
        new LedgerBackups(settings, addresses, jar, tokenFile, transfers, results);
    return new Background() {
      private @Nullable EventCheck subscriber;

      @Override
      public void prepare() throws IOException, InterruptedException {
        createTenants();
        for (int group = 0; group < settings.groups(); group++) {
          Teller teller = new Teller(tenant(group, group), settings.seed() + group);
          teller.openAccounts();
          tellers.add(teller);
        }
        for (Transfers pair : transfers) {
          Retry.untilDone("fund the transfers", () -> pair.openAccounts(clients.get(0)));
        }
        List<String> names =
            IntStream.range(0, settings.groups()).mapToObj(LedgerService::name).toList();
        subscriber = new EventCheck(clients.get(0).feeds(), names);
        Retry.untilDone("take checkpoints", () -> operate(1, "checkpoint"));
      }

      @Override
      public List<Activity> activities() {
        List<Activity> all = new ArrayList<>(List.of(backups));
        tellers.forEach(teller -> all.add(teller::serve));
        transfers.forEach(pair -> all.add(() -> pair.send(clients.get(0))));
        return all;
      }

      @Override
      public void check() throws IOException, InterruptedException {
        for (Teller teller : tellers) {
          Retry.untilDone("read all balances", teller::audit);
        }
        results.note(
            tellers.stream().mapToInt(Teller::checkedReplies).sum()
                + " replies and "
                + tellers.size() * Teller.ACCOUNTS
                + " final balances checked");
        for (Transfers pair : transfers) {
          // At least 1: the sum would also be right if all transfers were refunded.
          pair.audit("the cluster", clients.get(0), Math.max(1, pair.received()));
        }
        results.note(
            transfers.stream().mapToInt(Transfers::accepted).sum() + " transfers between tenants");
        try (EventCheck events = Objects.requireNonNull(subscriber)) {
          for (int group = 0; group < settings.groups(); group++) {
            events.audit(name(group), tellers.get(group).changes());
          }
          results.note(events.events() + " events without a gap or a repetition");
        }
        backups.check();
        results.note(backups.toString());
      }
    };
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
