package io.github.skywalker.examples.saber.config;

import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.tool.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checked settings of a server. Times are in milliseconds.
 *
 * @param self the line of this server, with a name of this machine in place of a wildcard host
 * @param guessesOwnHost whether the line had such a host
 * @param servers the lines of all servers, including {@code self}
 * @param published the content of {@code /zookeeper/config} by this file; empty for a standalone
 *     server
 * @param listen the address on which the server listens for other servers
 * @param clientTls the stores for clients, if the secure port is open or {@code unifiesPort} is set
 * @param unifiesPort whether {@code clientPort} serves clients with and without TLS
 * @param quorumTls the stores for connections between servers, if {@code sslQuorum} is set
 * @param maxConnectionsPerHost 0 for no limit
 * @param readOnlyMode whether the server answers reads while it has no contact with a majority
 * @param finalizeUpgrade whether the server switches the cluster to the newest format
 * @param adminServer the address for the monitoring commands over HTTP, if that port is open
 * @param commandUrl the path below which those commands are, without a slash at its end
 */
public record Settings(
    ServerLine self,
    boolean guessesOwnHost,
    List<ServerLine> servers,
    String published,
    Path data,
    String clusterName,
    InetSocketAddress listen,
    ClientAddresses clientAddresses,
    Optional<KeyStores> clientTls,
    boolean unifiesPort,
    Optional<KeyStores> quorumTls,
    AccessRules access,
    NetworkTrust trust,
    int masterLease,
    int masterPriority,
    int minSessionTimeout,
    int maxSessionTimeout,
    int maxRequestBytes,
    int maxConnections,
    int maxConnectionsPerHost,
    int sweepInterval,
    int checkpointInstances,
    int digestInstances,
    long maxTreeBytes,
    boolean reconfigEnabled,
    boolean readOnlyMode,
    boolean finalizeUpgrade,
    Optional<InetSocketAddress> adminServer,
    String commandUrl) {

  /** The highest effective value of {@code jute.maxbuffer}. */
  public static final int MAX_REQUEST_BYTES = 15 << 20;

  /** The default of {@link #checkpointInstances}. */
  public static final int DEFAULT_SNAP_COUNT = 100_000;

  static final String DEFAULT_CLUSTER_NAME = "saber";
  static final String READ_ONLY_MODE = "readonlymode.enabled";

  private static final String PORT_UNIFICATION = "client.portUnification";
  private static final String MAX_BUFFER = "jute.maxbuffer";
  private static final int DEFAULT_REQUEST_BYTES = 0xfffff;

  /** The directory of the node within {@code dataDir}. */
  private static final String SUBDIRECTORY = "saber";

  private static final int DAY = 86_400_000;

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if a setting is missing or invalid
   */
  public static Settings of(ConfigFile file) throws IOException {
    Protections.check(file);
    Path data = dataDirectory(file);
    String clusterName = file.text("clusterName", DEFAULT_CLUSTER_NAME);
    List<ServerLine> lines = file.servers();
    ServerLine own = ServerLines.own(lines, file, data);
    if (own.isWitness()) {
      throw new IllegalArgumentException(
          "server."
              + own.id()
              + " is a witness, which saber does not run. Correct myid, or run: skywalker witness"
              + " --cluster "
              + clusterName
              + " --id "
              + own.member().nodeId()
              + " --members "
              + members(lines).stream().map(Member::toString).collect(Collectors.joining(","))
              + " --data DIRECTORY");
    }
    ServerLine self = ServerLines.reachable(own, lines);
    boolean isStandalone =
        file.flag("standaloneEnabled", true) ? lines.size() <= 1 : lines.isEmpty();
    file.text("peerType", ""); // As in ZooKeeper, the role in the server's line takes precedence.
    ClientAddresses clients = ClientAddresses.of(file, self);
    boolean hasSecurePort = clients.securePort() != 0;
    boolean unifiesPort = unifiesPort(file);
    Optional<KeyStores> clientTls =
        hasSecurePort || unifiesPort
            ? Optional.of(
                KeyStores.forClients(file, hasSecurePort ? "secureClientPort" : PORT_UNIFICATION))
            : Optional.empty();
    int tick = file.number("tickTime", 2000, 10, 600_000);
    int minTimeout = file.number("minSessionTimeout", 2 * tick, 1, DAY);
    int maxTimeout =
        file.number(
            "maxSessionTimeout", Math.max(minTimeout, 20 * tick), minTimeout, Integer.MAX_VALUE);
    int connections = file.number("maxCnxns", 0, 0, Integer.MAX_VALUE);
    return new Settings(
        self,
        own.hasWildcardHost(),
        lines.isEmpty()
            ? List.of(self)
            : lines.stream().map(line -> line.equals(own) ? self : line).toList(),
        isStandalone ? "" : ServerLines.published(lines, file),
        nodeDirectory(data),
        clusterName,
        listenAddress(file, own),
        clients,
        clientTls,
        unifiesPort,
        file.flag("sslQuorum") ? Optional.of(KeyStores.forServers(file)) : Optional.empty(),
        AccessRules.of(file, clientTls.isPresent()),
        NetworkTrust.of(file),
        file.number("masterLease", 1000, 200, 60_000),
        file.number("masterPriority", 0, -100, 100),
        minTimeout,
        maxTimeout,
        maxRequestBytes(file),
        connections == 0 ? Integer.MAX_VALUE : connections,
        file.number("maxClientCnxns", 0, 0, Integer.MAX_VALUE),
        file.number("znode.container.checkIntervalMs", 60_000, 1, DAY),
        file.number("snapCount", DEFAULT_SNAP_COUNT, 2, Integer.MAX_VALUE),
        file.number("digestCount", 100_000, 1, Integer.MAX_VALUE),
        file.longNumber(
            "maxTreeBytes", Runtime.getRuntime().maxMemory() / 8 * 3, 65_536, Long.MAX_VALUE),
        file.flag("reconfigEnabled"),
        file.flag(READ_ONLY_MODE),
        file.flag("finalizeUpgrade"),
        adminServer(file),
        file.text("admin.commandURL", "/commands")
            .replaceFirst("^/*", "/")
            .replaceFirst("/+$", ""));
  }

  /** Returns the directory of the node for a {@code dataDir}. */
  public static Path nodeDirectory(Path dataDir) throws IOException {
    return DataPaths.resolve(dataDir, SUBDIRECTORY + "/" + DataPaths.NODE_FILE)
        .resolve(SUBDIRECTORY);
  }

  private static Path dataDirectory(ConfigFile file) {
    String directory = file.text("dataDir", "");
    if (directory.isEmpty()) {
      throw new IllegalArgumentException(
          "The data directory is missing: set dataDir in zoo.cfg, or give --data");
    }
    Path data = Path.of(directory);
    if (!file.flag("datadir.autocreate", true) && !Files.isDirectory(data)) {
      throw new IllegalArgumentException(
          data + " does not exist, and datadir.autocreate is false. Create the directory");
    }
    if (Files.exists(data.resolve(DataPaths.NODE_FILE))) {
      throw new IllegalArgumentException(
          data
              + " is the directory of a node, which saber expects in "
              + data.resolve(SUBDIRECTORY)
              + ". Move its content there, or name its parent as dataDir");
    }
    return data;
  }

  private static InetSocketAddress listenAddress(ConfigFile file, ServerLine own) {
    String host = file.flag("quorumListenOnAllIPs") ? ServerLine.ALL_ADDRESSES : own.host();
    return ListenAddress.parse(file.text("quorumListenAddress", host), own.port());
  }

  private static boolean unifiesPort(ConfigFile file) {
    boolean isWanted = file.flag(PORT_UNIFICATION);
    if (isWanted && !KeyStores.hasKeyForClients(file)) {
      file.warn(PORT_UNIFICATION + " has no effect without ssl.keyStore.location.");
      return false;
    }
    return isWanted;
  }

  private static int maxRequestBytes(ConfigFile file) {
    String text = file.text(MAX_BUFFER, Integer.toString(DEFAULT_REQUEST_BYTES));
    try {
      file.set(MAX_BUFFER, Integer.decode(text).toString()); // As Integer.getInteger in ZooKeeper.
    } catch (NumberFormatException ignoredByZooKeeper) {
      file.warn(
          "jute.maxbuffer="
              + text
              + " has no effect, as in ZooKeeper: the limit stays at "
              + DEFAULT_REQUEST_BYTES
              + " bytes. Give a number of bytes without a unit, such as 4194304.");
      return DEFAULT_REQUEST_BYTES;
    }
    int wanted = file.number(MAX_BUFFER, DEFAULT_REQUEST_BYTES, 1024, Integer.MAX_VALUE);
    if (wanted > MAX_REQUEST_BYTES) {
      file.warn(
          "jute.maxbuffer is "
              + wanted
              + ", but saber accepts requests of at most "
              + MAX_REQUEST_BYTES
              + " bytes (15 MiB).");
    }
    return Math.min(wanted, MAX_REQUEST_BYTES);
  }

  private static Optional<InetSocketAddress> adminServer(ConfigFile file) {
    boolean isConfigured =
        Stream.of("admin.serverAddress", "admin.serverPort", "admin.commandURL")
            .anyMatch(key -> !file.text(key, "").isEmpty());
    if (!file.flag("admin.enableServer", isConfigured)) {
      return Optional.empty();
    }
    for (String key : List.of("admin.forceHttps", "admin.needClientAuth")) {
      Protections.refuseFlag(
          file, key, "admin.serverAddress=127.0.0.1 or admin.enableServer=false protects the port");
    }
    String host = file.text("admin.serverAddress", ServerLine.ALL_ADDRESSES);
    return Optional.of(
        new InetSocketAddress(host, file.number("admin.serverPort", 8080, 0, 65_535)));
  }

  /** Returns the founding nodes of the participants and witnesses. */
  public List<Member> members() {
    return members(servers);
  }

  private static List<Member> members(List<ServerLine> lines) {
    return lines.stream().filter(line -> !line.isObserver()).map(ServerLine::member).toList();
  }

  /** Whether the file lists a node as a witness. */
  public boolean isWitness(Member node) {
    return servers.stream()
        .anyMatch(line -> line.isWitness() && line.member().nodeId() == node.nodeId());
  }

  public boolean isObserver() {
    return self.isObserver();
  }

  /** Whether ZooKeeper would run this file as a single server without an ensemble. */
  public boolean isStandalone() {
    return published.isEmpty();
  }
}
