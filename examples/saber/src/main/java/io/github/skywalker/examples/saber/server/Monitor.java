package io.github.skywalker.examples.saber.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.paxos.PaxosNode;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a server in ZooKeeper's terms, for {@link FourLetterWords} and {@link HttpCommands}.
 * The caller must hold the monitor of {@code SaberMachine}, unless a method says otherwise.
 */
record Monitor(Shared server) {

  /**
   * The version in ZooKeeper's format. Tools select features by the version number, and some
   * require the build date.
   */
  static final String VERSION =
      "3.9.0-saber-" + PaxosNode.version() + ", built on 01/01/1970 00:00 GMT";

  static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

  private static final List<String> PROPERTIES =
      List.of(
          "java.vendor", "java.home", "os.name", "os.arch", "os.version", "user.name", "user.dir");

  /** Thread: any. */
  boolean isServing() {
    return server.heartbeat().hasLease() || server.isReadOnly();
  }

  String mode() {
    Cluster cluster = server.replica().cluster();
    if (server.isReadOnly()) {
      return "read-only";
    } else if (!cluster.membership().contains(server.node().self().nodeId())) {
      return "observer";
    } else if (cluster.members().size() == 1 && cluster.followers().isEmpty()) {
      return "standalone";
    }
    return server.replica().isMaster() ? "leader" : "follower";
  }

  int outstanding() {
    return server.clients().all().stream().mapToInt(Client::openRequests).sum();
  }

  /** Returns the values of {@code mntr}, without their prefix. */
  Map<String, Object> values() {
    Tree tree = server.machine().tree();
    String mode = mode();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("version", VERSION);
    values.put("server_state", mode);
    if (!mode.equals("standalone")) {
      values.put("peer_state", peerState());
    }
    server.clients().traffic().report(values);
    values.put("num_alive_connections", server.clients().all().size());
    values.put("outstanding_requests", outstanding());
    values.put("znode_count", tree.size());
    values.put("watch_count", server.clients().watches().count());
    values.put("ephemerals_count", tree.ephemeralCount());
    values.put("approximate_data_size", tree.bytes());
    values.put("tree_bytes", tree.footprint());
    values.put("tree_limit_bytes", tree.limit());
    values.put("global_sessions", server.machine().sessions().size());
    values.put(
        "local_sessions", server.clients().all().stream().filter(Client::isReadOnly).count());
    values.put("quorum_size", server.replica().membership().members().size());
    if (mode.equals("leader")) {
      addLeaderValues(values);
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      values.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
      values.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
    }
    server.events().report(values);
    return values;
  }

  String peerState() {
    return switch (mode()) {
      case "leader" -> "leading - broadcast";
      case "observer" -> "observing - broadcast";
      case "read-only" -> "looking - election";
      default -> "following - broadcast";
    };
  }

  /** Every server that serves clients has a lease, and the node knows the connected observers. */
  private void addLeaderValues(Map<String, Object> values) {
    Cluster cluster = server.replica().cluster();
    ClusterControl control = server.node().control();
    int observers =
        (int)
            cluster.followers().stream().filter(node -> !control.isWitness(node.nodeId())).count();
    int serving = server.machine().sessions().liveLeases() - observers;
    int followers = Math.max(0, Math.min(cluster.members().size(), serving) - 1);
    values.put("learners", followers + observers);
    values.put("followers", followers);
    values.put("synced_followers", followers);
    values.put("synced_observers", observers);
    values.put(
        "pending_syncs",
        server.clients().all().stream().mapToInt(client -> client.traffic().openSyncs()).sum());
    values.put("leader_uptime", server.events().masterMillis());
  }

  /** Returns the settings under their names in {@code zoo.cfg}. Thread: any. */
  Map<String, Object> configuration() {
    Settings settings = server.settings();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("clientPort", settings.clientAddresses().port());
    int securePort = settings.clientAddresses().securePort();
    values.put("secureClientPort", securePort == 0 ? -1 : securePort);
    values.put("dataDir", settings.data().toString());
    values.put("dataLogDir", settings.data().toString());
    values.put("maxClientCnxns", settings.maxConnectionsPerHost());
    values.put("minSessionTimeout", settings.minSessionTimeout());
    values.put("maxSessionTimeout", settings.maxSessionTimeout());
    values.put("serverId", settings.self().id());
    return values;
  }

  /** Thread: any. */
  static Map<String, Object> environment() {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("zookeeper.version", VERSION);
    values.put("java.version", Runtime.version().toString());
    PROPERTIES.forEach(name -> values.put(name, System.getProperty(name, "")));
    return values;
  }

  /**
   * Returns the sizes of the newest checkpoint and of the log. Thread: any, without the monitor.
   */
  Map<String, Object> directorySizes() {
    NodeStatistics statistics = server.node().statistics();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("datadir_size", statistics.checkpoints().sizeBytes());
    values.put("logdir_size", statistics.log().sizeBytes());
    return values;
  }

  /**
   * Returns the sessions by the time at which they expire if their clients send nothing more. The
   * times are whole seconds, in milliseconds since 1970.
   */
  SortedMap<Long, List<Long>> sessionsByExpiry() {
    long now = System.currentTimeMillis();
    SortedMap<Long, List<Long>> sessions = new TreeMap<>();
    server
        .machine()
        .sessions()
        .remainingMillis()
        .forEach((id, left) ->
            sessions
                .computeIfAbsent((now + left) / 1000 * 1000, time -> new ArrayList<>())
                .add(id));
    return sessions;
  }

  /** Returns the paths of the ephemeral nodes of each session that has some. */
  SortedMap<Long, List<String>> ephemerals() {
    SortedMap<Long, List<String>> paths = new TreeMap<>();
    for (long session : server.machine().sessions().remainingMillis().keySet()) {
      paths.put(session, server.machine().tree().ephemerals(session));
    }
    paths.values().removeIf(List::isEmpty);
    return paths;
  }

  void resetConnections() {
    server.clients().all().forEach(client -> client.traffic().reset());
  }
}
