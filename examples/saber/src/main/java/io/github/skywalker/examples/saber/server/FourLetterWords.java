package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.tree.Tree;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers the monitoring commands, in the formats that tools for ZooKeeper parse. */
final class FourLetterWords {

  private static final String VERSION_LINE = "Zookeeper version: " + Monitor.VERSION + "\n";

  private final Shared server;
  private final Monitor monitor;

  FourLetterWords(Shared server) {
    this.server = server;
    this.monitor = new Monitor(server);
  }

  String answer(String word) {
    return switch (word) {
      case "ruok" -> server.roster().obstacle().orElse("imok");
      case "isro" -> server.heartbeat().hasLease() ? "rw" : server.isReadOnly() ? "ro" : "null";
      case "envi" -> "Environment:\n" + lines("", Monitor.environment(), "=");
      case "srvr" -> locked(() -> VERSION_LINE + summary());
      case "stat" -> locked(() -> VERSION_LINE + "Clients:\n" + connections(false) + summary());
      case "cons" -> locked(() -> connections(true));
      case "mntr" -> locked(() -> lines("zk_", monitor.values(), "\t"));
      case "conf" -> locked(() -> lines("", monitor.configuration(), "="));
      case "dump" -> locked(this::dump);
      case "crst" -> locked(this::resetConnections);
      case "srst" -> locked(this::resetServer);
      case "dirs" -> ifServing(() -> lines("", monitor.directorySizes(), ": "));
      case "wchs" -> ifServing(() -> watchSummary(watches()));
      case "wchc" ->
          ifServing(() -> lists(watches().bySession(), id -> hex(id), path -> path) + "\n");
      case "wchp" -> ifServing(() -> lists(watches().byPath(), path -> path, id -> hex(id)) + "\n");
      default -> word + " is not executed because it is not in the whitelist.\n";
    };
  }

  private String ifServing(Supplier<String> report) {
    return monitor.isServing() ? report.get() : Monitor.NOT_SERVING + "\n";
  }

  private String locked(Supplier<String> report) {
    synchronized (server.machine()) {
      return ifServing(report);
    }
  }

  private WatchReport watches() {
    synchronized (server.machine()) {
      return server.clients().watches().report();
    }
  }

  private static String watchSummary(WatchReport watches) {
    return watches.sessions()
        + " connections watching "
        + watches.byPath().size()
        + " paths\nTotal watches:"
        + watches.total()
        + "\n";
  }

  private String resetConnections() {
    monitor.resetConnections();
    return "Connection stats reset.\n";
  }

  private String resetServer() {
    server.clients().traffic().reset();
    return "Server stats reset.\n";
  }

  private String summary() {
    Traffic traffic = server.clients().traffic();
    Tree tree = server.machine().tree();
    return String.format(
        Locale.ROOT,
        """
        Latency min/avg/max: %d/%s/%d
        Received: %d
        Sent: %d
        Connections: %d
        Outstanding: %d
        Zxid: 0x%x
        Mode: %s
        Node count: %d
        """,
        traffic.latency().min(),
        traffic.latency().average(),
        traffic.latency().max(),
        traffic.received(),
        traffic.sent(),
        server.clients().all().size(),
        monitor.outstanding(),
        tree.zxid(),
        monitor.mode(),
        tree.size());
  }

  private String connections(boolean withSessions) {
    StringBuilder text = new StringBuilder();
    for (Client client : server.clients().all()) {
      Traffic traffic = client.traffic();
      Session session = client.session();
      text.append(" " + client.address() + (session == null ? "[0]" : "[1]"));
      text.append("(queued=" + client.openRequests());
      text.append(",recved=" + traffic.received() + ",sent=" + traffic.sent());
      if (withSessions && session != null) {
        text.append(traffic.describe(session));
      }
      text.append(")\n");
    }
    return text.append("\n").toString();
  }

  private String dump() {
    Map<Long, List<Long>> sessions = monitor.sessionsByExpiry();
    Map<Long, List<String>> ephemerals = monitor.ephemerals();
    List<Client> clients = server.clients().all();
    StringBuilder text = new StringBuilder("SessionTracker dump:\n");
    text.append(
        "Session Sets (" + sessions.size() + ")/(" + server.machine().sessions().size() + "):\n");
    sessions.forEach((time, ids) -> {
      text.append(ids.size() + " expire at " + Instant.ofEpochMilli(time) + ":\n");
      ids.forEach(id -> text.append("\t" + hex(id) + "\n"));
    });
    text.append("ephemeral nodes dump:\nSessions with Ephemerals (" + ephemerals.size() + "):\n");
    text.append(lists(ephemerals, id -> hex(id) + ":", path -> path));
    text.append("Connections dump:\nConnections Sets (1)/(" + clients.size() + "):\n");
    for (Client client : clients) {
      Session session = client.session();
      text.append("\tip: " + client.address());
      text.append(" sessionId: " + hex(session == null ? 0 : session.id()) + "\n");
    }
    return text.toString();
  }

  private static String hex(long session) {
    return "0x" + Long.toHexString(session);
  }

  private static String lines(String prefix, Map<String, Object> values, String separator) {
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> text.append(prefix + name + separator + value + "\n"));
    return text.toString();
  }

  /** Returns a line for each key, followed by an indented line for each of its values. */
  private static <K, V> String lists(
      Map<K, ? extends Collection<V>> lists, Function<K, String> key, Function<V, String> value) {
    StringBuilder text = new StringBuilder();
    lists.forEach((head, values) -> {
      text.append(key.apply(head)).append('\n');
      values.forEach(each -> text.append('\t').append(value.apply(each)).append('\n'));
    });
    return text.toString();
  }
}
