package io.github.skywalker.examples.saber.server;

import com.google.common.base.CaseFormat;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.service.net.Addresses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The commands of ZooKeeper's AdminServer. Their answers are maps for JSON. Thread: any. */
final class HttpCommands implements CommandPort.Commands {

  /**
   * A command.
   *
   * @param names its name, and then its other names
   * @param needsService whether it fails while the server does not serve clients
   */
  private record Command(
      List<String> names, boolean needsService, Supplier<Map<String, ?>> answer) {}

  private final Shared server;
  private final Monitor monitor;
  private final List<Command> commands = new ArrayList<>();

  HttpCommands(Shared server) {
    this.server = server;
    this.monitor = new Monitor(server);
    commands.add(new Command(List.of("environment", "env", "envi"), false, Monitor::environment));
    commands.add(new Command(List.of("dirs"), true, monitor::directorySizes));
    add(this::configuration, "configuration", "conf", "config");
    add(this::resetConnections, "connection_stat_reset", "crst");
    add(() -> connections(true), "connections", "cons");
    add(this::dump, "dump");
    add(() -> Map.of("read_only", server.isReadOnly()), "is_read_only", "isro");
    add(this::leader, "leader", "lead");
    add(monitor::values, "monitor", "mntr");
    commands.add(new Command(List.of("ruok"), false, Map::of));
    add(this::summary, "server_stats", "srvr");
    add(this::resetServer, "stat_reset", "srst");
    add(this::stats, "stats", "stat");
    add(this::watchSummary, "watch_summary", "wchs");
    add(() -> Map.of("session_id_to_watched_paths", watches().bySession()), "watches", "wchc");
    add(() -> Map.of("path_to_session_ids", watches().byPath()), "watches_by_path", "wchp");
  }

  /** Adds a command that runs with the monitor of the machine. */
  private void add(Supplier<Map<String, ?>> answer, String... names) {
    Supplier<Map<String, ?>> locked =
        () -> {
          synchronized (server.machine()) {
            return answer.get();
          }
        };
    commands.add(new Command(List.of(names), true, locked));
  }

  @Override
  public List<String> names() {
    return commands.stream().map(command -> command.names().get(0)).sorted().toList();
  }

  @Override
  public String word(String name) {
    return commands.stream()
        .map(Command::names)
        .filter(names -> names.contains(name))
        .flatMap(List::stream)
        .filter(each -> each.length() == 4)
        .findFirst()
        .orElse(name);
  }

  @Override
  public Optional<Map<String, @Nullable Object>> run(String name) {
    return commands.stream().filter(each -> each.names().contains(name)).findFirst().map(this::run);
  }

  private Map<String, @Nullable Object> run(Command command) {
    String name = command.names().get(0);
    if (name.equals("ruok")) {
      return answer(name, command.answer().get(), server.roster().obstacle().orElse(null));
    }
    return command.needsService() && !monitor.isServing()
        ? answer(name, Map.of(), Monitor.NOT_SERVING)
        : answer(name, command.answer().get(), null);
  }

  static Map<String, @Nullable Object> answer(
      String name, Map<String, ?> values, @Nullable String error) {
    Map<String, @Nullable Object> answer = new LinkedHashMap<>(values);
    answer.put("command", name);
    answer.put("error", error);
    return answer;
  }

  private Map<String, Object> configuration() {
    Map<String, Object> values = new LinkedHashMap<>();
    monitor
        .configuration()
        .forEach((name, value) ->
            values.put(CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, name), value));
    return values;
  }

  private Map<String, Object> resetConnections() {
    monitor.resetConnections();
    return Map.of();
  }

  private Map<String, Object> resetServer() {
    server.clients().traffic().reset();
    return Map.of();
  }

  private Map<String, Object> connections(boolean withSessions) {
    List<Map<String, Object>> all = new ArrayList<>();
    for (Client client : server.clients().all()) {
      Traffic traffic = client.traffic();
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("remote_socket_address", Addresses.show(client.address()));
      fields.put("interest_ops", client.session() == null ? 0 : 1);
      fields.put("outstanding_requests", client.openRequests());
      fields.put("packets_received", traffic.received());
      fields.put("packets_sent", traffic.sent());
      if (withSessions) {
        fields.putAll(traffic.fields(client.session()));
      }
      all.add(fields);
    }
    return Map.of("connections", all, "secure_connections", List.of());
  }

  private Map<String, Object> dump() {
    return Map.of(
        "expiry_time_to_session_ids", monitor.sessionsByExpiry(),
        "session_id_to_ephemeral_paths", monitor.ephemerals());
  }

  private Map<String, Object> leader() {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("is_leader", server.replica().isMaster());
    Optional<Member> master = server.replica().master().map(each -> each.member());
    values.put("leader_id", master.map(each -> ServerLine.idOf(each.nodeId())).orElse(-1));
    values.put("leader_ip", master.map(Member::host).orElse(""));
    return values;
  }

  private Map<String, Object> summary() {
    Traffic traffic = server.clients().traffic();
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put("packets_sent", traffic.sent());
    stats.put("packets_received", traffic.received());
    stats.put("server_state", monitor.mode());
    stats.put("last_processed_zxid", server.machine().tree().zxid());
    stats.put("outstanding_requests", monitor.outstanding());
    stats.put("num_alive_client_connections", server.clients().all().size());
    stats.put("min_latency", traffic.latency().min());
    stats.put("avg_latency", traffic.latency().average());
    stats.put("max_latency", traffic.latency().max());
    stats.put("uptime", System.currentTimeMillis() - traffic.since());
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("version", Monitor.VERSION);
    values.put("read_only", server.isReadOnly());
    values.put("server_stats", stats);
    values.put("node_count", server.machine().tree().size());
    return values;
  }

  private Map<String, Object> stats() {
    Map<String, Object> values = summary();
    values.putAll(connections(false));
    return values;
  }

  private WatchReport watches() {
    return server.clients().watches().report();
  }

  private Map<String, Object> watchSummary() {
    WatchReport watches = watches();
    return Map.of(
        "num_connections", watches.sessions(),
        "num_paths", watches.byPath().size(),
        "num_total_watches", watches.total());
  }
}
