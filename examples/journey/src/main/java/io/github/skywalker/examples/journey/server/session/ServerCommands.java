package io.github.skywalker.examples.journey.server.session;

import com.google.common.hash.Hashing;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.server.cluster.Role;
import io.github.skywalker.examples.journey.server.cluster.Topology;
import io.github.skywalker.examples.journey.server.groups.BlockedClients;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.pubsub.Subscriptions;
import io.github.skywalker.examples.journey.server.statistics.MemoryReport;
import io.github.skywalker.examples.journey.server.statistics.ProcessUsage;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.paxos.PaxosNode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Answers the commands that describe the server, as Redis does. Thread: any. */
public final class ServerCommands {

  /** The version of Redis whose replies this server gives. Clients choose their commands by it. */
  static final String REDIS_VERSION = "7.0.15";

  /** The sections that INFO shows only on request. */
  private static final Set<String> LONG_SECTIONS = Set.of("Commandstats", "Latencystats");

  /** Each acknowledged write is in the log, so no change waits for a save. */
  private static final List<String> PERSISTENCE =
      List.of(
          "loading:0",
          "async_loading:0",
          "rdb_changes_since_last_save:0",
          "rdb_bgsave_in_progress:0",
          "aof_enabled:0",
          "aof_rewrite_in_progress:0",
          "aof_rewrite_scheduled:0");

  private final Groups groups;
  private final Topology topology;
  private final Clients clients;
  private final BlockedClients blocked;
  private final Subscriptions subscriptions;
  private final Statistics statistics;
  private final MemoryReport memory;
  private final int port;
  private final long startedNanos = System.nanoTime();
  private final String runId =
      Hashing.sha256().hashUnencodedChars(UUID.randomUUID().toString()).toString().substring(0, 40);

  public ServerCommands(
      Groups groups,
      Topology topology,
      Clients clients,
      BlockedClients blocked,
      Subscriptions subscriptions,
      Statistics statistics,
      int port) {
    this.groups = groups;
    this.topology = topology;
    this.clients = clients;
    this.blocked = blocked;
    this.subscriptions = subscriptions;
    this.statistics = statistics;
    this.memory = new MemoryReport(groups::usages);
    this.port = port;
  }

  /** Updates the rates and the peak of the memory. Call it periodically, from one thread. */
  public void sample() {
    if (statistics.sample()) {
      memory.sample();
    }
  }

  public static Reply time() {
    Instant now = Instant.now();
    return Reply.lines(
        List.of(
            Long.toString(now.getEpochSecond()),
            Long.toString(TimeUnit.NANOSECONDS.toMicros(now.getNano()))));
  }

  static String mode(Groups groups, Role role) {
    if (role instanceof Role.Watcher) {
      return "sentinel";
    }
    return groups.reportsCluster() ? "cluster" : "standalone";
  }

  /** Answers {@code INFO}, with all sections or those that are named. */
  public Reply info(Request.Call call, Role role) {
    List<String> wanted = IntStream.range(1, call.size()).mapToObj(call::keyword).toList();
    boolean isAll = wanted.contains("all") || wanted.contains("everything");
    boolean isDefault = wanted.isEmpty() || wanted.contains("default");
    StringBuilder text = new StringBuilder();
    sections(role)
        .forEach((name, lines) -> {
          if (isAll
              || (isDefault && !LONG_SECTIONS.contains(name))
              || wanted.contains(name.toLowerCase(Locale.ROOT))) {
            text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
            lines.get().forEach(line -> text.append(line).append("\r\n"));
          }
        });
    return to -> to.text(text.toString());
  }

  private Map<String, Supplier<List<String>>> sections(Role role) {
    Map<String, Supplier<List<String>>> sections = new LinkedHashMap<>();
    sections.put("Server", () -> server(role));
    sections.put("Clients", this::connections);
    if (role instanceof Role.Watcher) {
      sections.put("Sentinel", role::lines);
      return sections;
    }
    sections.put("Memory", this::memory);
    sections.put("Persistence", () -> PERSISTENCE);
    sections.put("Stats", this::counters);
    sections.put("Replication", () -> replication(role));
    sections.put("CPU", ProcessUsage::describeProcessor);
    sections.put("Modules", List::of);
    sections.put("Commandstats", statistics::describeCalls);
    sections.put("Errorstats", statistics::describeErrors);
    sections.put("Latencystats", statistics::describeTimes);
    sections.put("Cluster", () -> List.of("cluster_enabled:" + (groups.reportsCluster() ? 1 : 0)));
    sections.put("Keyspace", this::keyspace);
    return sections;
  }

  private List<String> server(Role role) {
    Duration uptime = Duration.ofNanos(System.nanoTime() - startedNanos);
    return List.of(
        "redis_version:" + REDIS_VERSION,
        "redis_mode:" + mode(groups, role),
        "os:" + System.getProperty("os.name") + " " + System.getProperty("os.arch"),
        "arch_bits:64",
        "process_id:" + ProcessHandle.current().pid(),
        "run_id:" + runId,
        "tcp_port:"
            + (role instanceof Role.Watcher
                ? clients.options().discovery().sentinelPort(port)
                : port),
        "server_time_usec:" + ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
        "uptime_in_seconds:" + uptime.toSeconds(),
        "uptime_in_days:" + uptime.toDays(),
        "journey_version:" + PaxosNode.version());
  }

  private List<String> connections() {
    return List.of(
        "connected_clients:" + clients.all().size(),
        "maxclients:" + clients.options().maxClients(),
        "blocked_clients:" + blocked.count(),
        "tracking_clients:" + clients.tracking().clientCount());
  }

  private List<String> memory() {
    Settings settings = groups.settings();
    List<String> lines = new ArrayList<>(memory.describe(settings.number(Setting.MAXMEMORY)));
    lines.add("mem_clients_normal:" + clients.bufferBytes());
    lines.add("maxmemory_policy:" + settings.text(Setting.MAXMEMORY_POLICY));
    return lines;
  }

  private List<String> counters() {
    List<String> lines = new ArrayList<>(statistics.describeCounters());
    lines.add("evicted_keys:" + total(Usage::evictedKeys));
    lines.add("evicted_clients:" + clients.evicted());
    lines.addAll(subscriptions.describeCounts());
    lines.addAll(clients.tracking().describe());
    return lines;
  }

  private List<String> replication(Role role) {
    List<String> lines = new ArrayList<>(role.lines());
    lines.add("connected_slaves:0");
    lines.add("master_failover_state:no-failover");
    lines.add("master_repl_offset:" + topology.offset());
    return lines;
  }

  private List<String> keyspace() {
    long[] keys = new long[Keyspace.DATABASES];
    long[] expiring = new long[Keyspace.DATABASES];
    for (Usage group : groups.usages()) {
      for (Usage.Count used : group.databases()) {
        keys[used.database()] += used.keys();
        expiring[used.database()] += used.expiringKeys();
      }
    }
    return IntStream.range(0, keys.length)
        .filter(i -> keys[i] > 0)
        .mapToObj(i -> new Usage.Count(i, keys[i], expiring[i]).describe())
        .toList();
  }

  private long total(ToLongFunction<Usage> amount) {
    return groups.usages().stream().mapToLong(amount).sum();
  }
}
