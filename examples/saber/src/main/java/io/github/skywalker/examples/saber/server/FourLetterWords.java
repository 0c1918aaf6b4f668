package io.github.skywalker.examples.saber.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.paxos.PaxosNode;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** Answers the monitoring commands, in the formats that tools for ZooKeeper parse. */
final class FourLetterWords {

  /**
   * The version in ZooKeeper's format. Tools select features by the version number, and some
   * require the build date.
   */
  private static final String VERSION =
      "3.9.0-saber-" + PaxosNode.version() + ", built on 01/01/1970 00:00 GMT";

  private final Shared server;

  FourLetterWords(Shared server) {
    this.server = server;
  }

  String answer(String word) {
    return switch (word) {
      case "ruok" -> server.roster().obstacle().orElse("imok");
      case "isro" -> server.heartbeat().hasLease() ? "rw" : server.isReadOnly() ? "ro" : "null";
      case "srvr" -> ifServing(() -> "Zookeeper version: " + VERSION + "\n" + summary());
      case "stat" ->
          ifServing(
              () ->
                  "Zookeeper version: "
                      + VERSION
                      + "\nClients:\n"
                      + connections(false)
                      + summary());
      case "cons" -> ifServing(() -> connections(true));
      case "mntr" -> ifServing(this::metrics);
      case "conf" -> ifServing(this::configuration);
      case "envi" ->
          "Environment:\nzookeeper.version="
              + VERSION
              + "\njava.version="
              + Runtime.version()
              + "\n";
      default -> word + " is not executed because it is not in the whitelist.\n";
    };
  }

  private String ifServing(Supplier<String> report) {
    if (!server.heartbeat().hasLease() && !server.isReadOnly()) {
      return "This ZooKeeper instance is not currently serving requests\n";
    }
    synchronized (server.machine()) {
      return report.get();
    }
  }

  private String mode() {
    if (server.isReadOnly()) {
      return "read-only";
    }
    if (!server.node().membership(Shared.GROUP).contains(server.node().self().nodeId())) {
      return "observer";
    }
    if (server.node().membership(Shared.GROUP).members().size() == 1) {
      return "standalone";
    }
    return server.node().isMaster(Shared.GROUP) ? "leader" : "follower";
  }

  private int outstanding() {
    return server.clients().all().stream().mapToInt(Client::openRequests).sum();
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
        traffic.minMillis(),
        traffic.averageMillis(),
        traffic.maxMillis(),
        traffic.received(),
        traffic.sent(),
        server.clients().all().size(),
        outstanding(),
        tree.zxid(),
        mode(),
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

  private String metrics() {
    Traffic traffic = server.clients().traffic();
    Tree tree = server.machine().tree();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("version", VERSION);
    values.put("server_state", mode());
    values.put("avg_latency", traffic.averageMillis());
    values.put("max_latency", traffic.maxMillis());
    values.put("min_latency", traffic.minMillis());
    values.put("packets_received", traffic.received());
    values.put("packets_sent", traffic.sent());
    values.put("num_alive_connections", server.clients().all().size());
    values.put("outstanding_requests", outstanding());
    values.put("znode_count", tree.size());
    values.put("watch_count", server.clients().watches().count());
    values.put("ephemerals_count", tree.ephemeralCount());
    values.put("approximate_data_size", tree.bytes());
    values.put("global_sessions", server.machine().sessions().size());
    values.put("uptime", System.currentTimeMillis() - traffic.since());
    int members = server.node().membership(Shared.GROUP).members().size();
    values.put("quorum_size", members);
    if (mode().equals("leader")) {
      int serving = Math.min(members, server.machine().sessions().liveLeases());
      values.put("followers", serving - 1);
      values.put("synced_followers", serving - 1);
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      values.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
      values.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
    }
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> text.append("zk_" + name + "\t" + value + "\n"));
    return text.toString();
  }

  private String configuration() {
    Settings settings = server.settings();
    return String.format(
        Locale.ROOT,
        """
        clientPort=%d
        maxClientCnxns=%d
        minSessionTimeout=%d
        maxSessionTimeout=%d
        serverId=%d
        """,
        settings.clientAddresses().port(),
        settings.maxConnectionsPerHost(),
        settings.minSessionTimeout(),
        settings.maxSessionTimeout(),
        settings.self().id());
  }
}
