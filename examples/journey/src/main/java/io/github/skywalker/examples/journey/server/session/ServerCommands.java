package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.server.groups.BlockedClients;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.paxos.PaxosNode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Answers the commands that describe the server, as Redis does. Thread: any. */
public final class ServerCommands {

  /** The version of Redis whose replies this server gives. Clients choose their commands by it. */
  static final String REDIS_VERSION = "7.0.15";

  /** The reply to ROLE. Every server accepts writes. */
  public static final Reply ROLE =
      to -> {
        to.array(3);
        to.bulk("master");
        to.number(0);
        to.array(0);
      };

  private static final Set<String> ALL_SECTIONS = Set.of("default", "all", "everything");

  private final Groups groups;
  private final Clients clients;
  private final BlockedClients blocked;
  private final int port;
  private final long startedNanos = System.nanoTime();

  public ServerCommands(Groups groups, Clients clients, BlockedClients blocked, int port) {
    this.groups = groups;
    this.clients = clients;
    this.blocked = blocked;
    this.port = port;
  }

  public static Reply time() {
    Instant now = Instant.now();
    return Reply.lines(
        List.of(
            Long.toString(now.getEpochSecond()),
            Long.toString(TimeUnit.NANOSECONDS.toMicros(now.getNano()))));
  }

  static String mode(Groups groups) {
    return groups.reportsCluster() ? "cluster" : "standalone";
  }

  /** Answers {@code INFO}, with all sections or those that are named. */
  public Reply info(Request.Call call) {
    List<String> wanted = IntStream.range(1, call.size()).mapToObj(call::keyword).toList();
    boolean isAll = wanted.isEmpty() || wanted.stream().anyMatch(ALL_SECTIONS::contains);
    StringBuilder text = new StringBuilder();
    sections()
        .forEach(
            (name, lines) -> {
              if (isAll || wanted.contains(name.toLowerCase(Locale.ROOT))) {
                text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
                lines.forEach(line -> text.append(line).append("\r\n"));
              }
            });
    return to -> to.text(text.toString());
  }

  private Map<String, List<String>> sections() {
    Settings settings = groups.database(0).settings();
    Map<String, List<String>> sections = new LinkedHashMap<>();
    sections.put(
        "Server",
        List.of(
            "redis_version:" + REDIS_VERSION,
            "redis_mode:" + mode(groups),
            "os:" + System.getProperty("os.name") + " " + System.getProperty("os.arch"),
            "process_id:" + ProcessHandle.current().pid(),
            "tcp_port:" + port,
            "uptime_in_seconds:" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos),
            "journey_version:" + PaxosNode.version()));
    sections.put(
        "Clients",
        List.of(
            "connected_clients:" + clients.all().size(),
            "maxclients:" + clients.options().maxClients(),
            "blocked_clients:" + blocked.count()));
    sections.put(
        "Memory",
        List.of(
            "used_memory:" + total(Usage::usedBytes),
            "mem_clients_normal:" + clients.bufferBytes(),
            "maxmemory:" + settings.text(Setting.MAXMEMORY),
            "maxmemory_policy:" + settings.text(Setting.MAXMEMORY_POLICY)));
    sections.put("Persistence", List.of("loading:0"));
    sections.put(
        "Stats",
        List.of(
            "total_connections_received:" + clients.totalConnections(),
            "total_commands_processed:" + clients.totalCommands(),
            "evicted_keys:" + total(Usage::evictedKeys),
            "evicted_clients:" + clients.evicted()));
    sections.put("Replication", List.of("role:master", "connected_slaves:0"));
    sections.put("Cluster", List.of("cluster_enabled:" + (groups.reportsCluster() ? 1 : 0)));
    sections.put("Keyspace", keyspace());
    return sections;
  }

  private List<String> keyspace() {
    long[] keys = new long[Keyspace.DATABASES];
    long[] expiring = new long[Keyspace.DATABASES];
    for (Database group : groups.databases()) {
      for (Usage.Count used : group.usage().databases()) {
        keys[used.database()] += used.keys();
        expiring[used.database()] += used.expiringKeys();
      }
    }
    return IntStream.range(0, keys.length)
        .filter(i -> keys[i] > 0)
        .mapToObj(i -> "db" + i + ":keys=" + keys[i] + ",expires=" + expiring[i] + ",avg_ttl=0")
        .toList();
  }

  private long total(ToLongFunction<Usage> amount) {
    return groups.databases().stream().map(Database::usage).mapToLong(amount).sum();
  }
}
