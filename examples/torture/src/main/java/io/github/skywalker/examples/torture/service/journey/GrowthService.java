package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.ServerJar;
import io.github.skywalker.examples.torture.service.ServerService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of {@code journey server --join}. The cluster begins with one group, gets twice its
 * servers, and changes its number of groups all the time. The first change, and the last one, lead
 * to the number of groups of the run. With a {@link Conversion}, it begins as a static cluster.
 *
 * <p>The nodes compare their digests every 300 instances. In the end, all servers must report the
 * same {@code CLUSTER SLOTS}, with three replicas for each range, and with all six servers.
 */
public final class GrowthService implements ServerService {

  private static final int DISK_MEBIBYTES = 1536;
  private static final int REPLICAS = 3;

  private final RunSettings settings;
  private final Addresses addresses;
  private final ServerJar jar;
  private final HashTags tags;
  private final LongAdder redirections = new LongAdder();
  private final Reshards reshards;
  private final @Nullable Conversion conversion;

  public GrowthService(RunSettings settings, Addresses addresses) throws IOException {
    this.settings = settings;
    this.addresses = addresses;
    this.jar = new ServerJar(settings);
    this.tags = new HashTags(settings.groups());
    this.reshards = new Reshards(settings);
    Optional<Path> formerJar = settings.service().formerJar();
    this.conversion =
        formerJar.isPresent() ? new Conversion(settings, addresses, formerJar.get()) : null;
  }

  /** Returns the conversion, if the cluster begins with {@code --members}. */
  public Optional<Conversion> conversion() {
    return Optional.ofNullable(conversion);
  }

  private String address(int node) {
    return addresses.member(node).host() + ":" + addresses.port();
  }

  @Override
  public List<String> command(int node, Path data, List<Integer> contacts, boolean hasOwnDisk) {
    List<String> command =
        conversion != null && conversion.usesMembers(node)
            ? conversion.staticCommand(node, jar)
            : joinCommand(node);
    Collections.addAll(
        command,
        "--data=" + data,
        "--redirect",
        "--client-port=" + addresses.clientPort(),
        "--admin-port=" + Addresses.words(addresses.admin(node)),
        "--lease-ms=" + settings.leaseMillis(),
        "--checkpoint-instances=" + settings.checkpointInstances(),
        "--kept-instances=" + settings.keptInstances(),
        "--digest-instances=" + settings.checkpointInstances(),
        ServerJar.STOP_AT_END_OF_INPUT);
    return command;
  }

  private List<String> joinCommand(int node) {
    String join =
        IntStream.rangeClosed(1, settings.nodes())
            .mapToObj(this::address)
            .collect(Collectors.joining(","));
    List<String> command =
        jar.command("server", "--join=" + join, "--address=" + address(node), "--groups=1");
    if (conversion != null && node > settings.nodes()) {
      command.add("--cluster=" + conversion.clusterName());
    }
    return command;
  }

  private void reshard(Clients clients) throws IOException, InterruptedException {
    if (conversion != null && !conversion.isComplete()) {
      throw new IOException("a server still runs with --members");
    }
    reshards.proceed(clients);
  }

  @Override
  public Path libraryDirectory(Path data) {
    return data.resolve("paxos");
  }

  @Override
  public int diskMebibytes() {
    return DISK_MEBIBYTES;
  }

  @Override
  public Connection connect(int node, int answerMillis) throws IOException {
    return new ClusterClient(addresses, tags, node, answerMillis, redirections);
  }

  /** Groups come and go, so several of them can share a number. Members are not reported. */
  @Override
  public List<GroupStatus> status(int node, int answerMillis) throws IOException {
    try (RedisClient client = new RedisClient(addresses, node, answerMillis)) {
      return Fields.ask(client, "REPORT").stream()
          .map(report -> {
            boolean isMaster = report.text("isMaster").equals("true");
            return new GroupStatus(
                (int) (report.number("group") % settings.groups()),
                0,
                List.of(),
                isMaster ? node : 0,
                isMaster,
                report.number("appliedUpTo"),
                (int) report.number("pending"),
                report.text("halted"));
          })
          .toList();
    }
  }

  @Override
  public String change(int member, GroupStatus group, int out, int in, int answerMillis) {
    return "a managed cluster changes its members itself";
  }

  @Override
  public void retire(int master, int group, int successor, int answerMillis) throws IOException {
    throw new IOException("the groups of this service have no fixed numbers");
  }

  /** Ends the resharding, and describes a flaw of the slots as the servers report them. */
  @Override
  public String difference(SortedSet<Integer> nodes) throws IOException {
    Set<List<ClusterClient.Range>> views = new HashSet<>();
    for (int node : nodes) {
      try (RedisClient client = new RedisClient(addresses, node, Clients.PATIENT_MILLIS)) {
        if (!reshards.finish(client)) {
          return "the resharding has not ended";
        }
        views.add(ClusterClient.slots(client));
      }
    }
    List<ClusterClient.Range> ranges = views.iterator().next();
    Set<Integer> holders =
        ranges.stream().flatMap(range -> range.nodes().stream()).collect(Collectors.toSet());
    if (views.size() > 1) {
      return "CLUSTER SLOTS differs: " + views;
    }
    boolean needsAll = settings.groups() * REPLICAS >= 2 * nodes.size();
    boolean hasReplicas =
        ranges.stream()
            .allMatch(range -> range.nodes().size() == Math.min(REPLICAS, settings.nodes()));
    return hasReplicas && (!needsAll || holders.equals(nodes)) ? "" : "CLUSTER SLOTS is " + ranges;
  }

  @Override
  public Resources measure(int node, long pid, Path data) throws IOException {
    return ServerJar.measure(pid, data);
  }

  @Override
  public Background background(Cluster cluster, Results results) {
    Clients clients = new Clients(cluster, addresses);
    MovingData data =
        new MovingData(
            settings,
            results,
            random ->
                new ClusterClient(
                    addresses, tags, cluster.anyNode(random), Clients.ANSWER_MILLIS, redirections));
    return new Background() {
      @Override
      public void prepare() throws IOException, InterruptedException {
        if (conversion != null) {
          conversion.awaitSlots();
        }
        data.write();
      }

      @Override
      public List<Activity> activities() {
        return List.of(() -> reshard(clients), data::change);
      }

      @Override
      public void check() throws IOException, InterruptedException {
        data.check();
        results.note(
            cluster.nodes().size()
                + " servers and "
                + settings.groups()
                + " groups; "
                + reshards.count()
                + " reshardings have ended during the faults; clients have followed "
                + redirections.sum()
                + " redirections");
      }
    };
  }
}
