package io.github.skywalker.examples.journey.server.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.groups.BlockedClients;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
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
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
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
    return groups.hasSlots() ? "cluster" : "standalone";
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
    Runtime java = Runtime.getRuntime();
    long keys = groups.databases().stream().mapToLong(Database::keyCount).sum();
    long expiring = groups.databases().stream().mapToLong(Database::expiringCount).sum();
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
            "used_memory:" + (java.totalMemory() - java.freeMemory()),
            "mem_clients_normal:" + clients.bufferBytes(),
            "maxmemory:0",
            "maxmemory_policy:noeviction"));
    sections.put("Persistence", List.of("loading:0"));
    sections.put(
        "Stats",
        List.of(
            "total_connections_received:" + clients.totalConnections(),
            "total_commands_processed:" + clients.totalCommands(),
            "evicted_clients:" + clients.evicted()));
    sections.put("Replication", List.of("role:master", "connected_slaves:0"));
    sections.put("Cluster", List.of("cluster_enabled:" + (groups.hasSlots() ? 1 : 0)));
    sections.put(
        "Keyspace",
        keys == 0
            ? List.of()
            : List.of("db0:keys=" + keys + ",expires=" + expiring + ",avg_ttl=0"));
    return sections;
  }

  /** Returns the settings for CONFIG GET: those that clients ask for and that apply here. */
  private Map<String, Object> settings() {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("appendfsync", "always");
    settings.put("appendonly", "yes");
    settings.put("cluster-enabled", groups.hasSlots() ? "yes" : "no");
    settings.put("cluster-require-full-coverage", "no");
    settings.put("databases", 1);
    settings.put("maxclients", clients.options().maxClients());
    settings.put("maxmemory", 0);
    settings.put("maxmemory-clients", clients.options().maxMemory());
    settings.put("maxmemory-policy", "noeviction");
    settings.put("notify-keyspace-events", "");
    settings.put("port", port);
    settings.put("proto-max-bulk-len", DataLimits.VALUE_BYTES);
    settings.put("save", "");
    settings.put("timeout", 0);
    return settings;
  }

  public Reply config(Request.Call call) {
    return switch (call.keyword(1)) {
      case "get" ->
          call.size() < 3 ? Reply.error(ErrorMessages.wrongArity("config|get")) : get(call);
      case "set" ->
          Reply.error(
              call.size() < 4 || call.size() % 2 == 1
                  ? ErrorMessages.wrongArity("config|set")
                  : cannotSet(call.keyword(2)));
      case "help" -> Reply.help("CONFIG", "GET <pattern> [<pattern> ...]");
      default -> Reply.error(ErrorMessages.unknownSubcommand("config", call.text(1)));
    };
  }

  private String cannotSet(String name) {
    return settings().containsKey(name)
        ? "ERR CONFIG SET failed (possibly related to argument '"
            + name
            + "') - can't set immutable config"
        : "ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'";
  }

  private Reply get(Request.Call call) {
    List<byte[]> patterns =
        IntStream.range(2, call.size()).mapToObj(i -> call.keyword(i).getBytes(UTF_8)).toList();
    Map<String, Object> found = settings();
    found
        .keySet()
        .removeIf(
            name -> patterns.stream().noneMatch(each -> Glob.matches(each, name.getBytes(UTF_8))));
    return to -> {
      to.map(found.size());
      found.forEach(
          (name, value) -> {
            to.bulk(name);
            to.bulk(value.toString());
          });
    };
  }
}
