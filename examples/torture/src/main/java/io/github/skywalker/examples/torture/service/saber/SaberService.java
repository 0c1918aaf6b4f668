package io.github.skywalker.examples.torture.service.saber;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Replicas;
import io.github.skywalker.examples.torture.service.ServerJar;
import io.github.skywalker.examples.torture.service.ServerService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** The servers of {@code saber server}. */
public final class SaberService implements ServerService {

  /** Room for the reserve of the library, and for a log that is damaged and keeps growing. */
  private static final int DISK_MEBIBYTES = 1024;

  private static final int READ_MILLIS = 30_000;

  private final RunSettings settings;
  private final Addresses addresses;
  private final ServerJar jar;
  private final Path tokenFile;

  /** The token of the admin pages, and the password of the user who may change the servers. */
  private final String secret = UUID.randomUUID().toString();

  public SaberService(RunSettings settings, Addresses addresses) throws IOException {
    this.settings = settings;
    this.addresses = addresses;
    this.jar = new ServerJar(settings);
    this.tokenFile = Files.createTempFile(settings.directory(), "admin-", ".token");
    Files.writeString(tokenFile, secret);
  }

  private String superUser() {
    return "super:" + secret;
  }

  private String superDigest() {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-1").digest(superUser().getBytes(UTF_8));
      return "super:" + Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public List<String> command(int node, Path data, List<Integer> contacts, boolean hasOwnDisk) {
    SortedSet<Integer> servers = new TreeSet<>(contacts);
    boolean joins = servers.add(node);
    List<String> command =
        jar.command(
            "server",
            "--id=" + node,
            "--data=" + data,
            "--members=" + addresses.members(List.copyOf(servers)),
            "--client-port=" + addresses.clientPort(),
            "--admin-port=" + Addresses.words(addresses.admin(node)),
            "--admin-token-file=" + tokenFile,
            "--set=clientPortAddress=" + addresses.clients(node).getHostString(),
            "--set=masterLease=" + settings.leaseMillis(),
            "--set=snapCount=" + settings.checkpointInstances(),
            "--set=digestCount=" + settings.checkpointInstances(),
            "--set=reconfigEnabled=true",
            "--set=DigestAuthenticationProvider.superDigest=" + superDigest(),
            ServerJar.STOP_AT_END_OF_INPUT);
    if (joins) {
      command.add("--join");
    }
    return command;
  }

  @Override
  public Path libraryDirectory(Path data) {
    return data.resolve("saber");
  }

  @Override
  public int diskMebibytes() {
    return DISK_MEBIBYTES;
  }

  @Override
  public Connection connect(int node, int answerMillis) throws IOException {
    return new SaberConnection(new ZooKeeperClient(addresses, node, answerMillis));
  }

  @Override
  public List<GroupStatus> status(int node, int answerMillis) throws IOException {
    return List.of(new AdminPage(addresses, node, answerMillis).status());
  }

  @Override
  public String change(int member, GroupStatus group, int out, int in, int answerMillis)
      throws IOException {
    String joining = in == 0 ? "" : "server." + addresses.member(in);
    try (ZooKeeperClient client = new ZooKeeperClient(addresses, member, answerMillis)) {
      int code = client.reconfig(superUser(), joining, out == 0 ? "" : Integer.toString(out));
      return code == ZooKeeperClient.OK ? "" : "reconfig has ended with error " + code;
    }
  }

  @Override
  public void retire(int master, int group, int successor, int answerMillis) throws IOException {
    new AdminPage(addresses, master, answerMillis).transfer(successor, secret);
  }

  @Override
  public String difference(SortedSet<Integer> nodes) throws IOException, InterruptedException {
    return Replicas.difference(nodes, this::readTree);
  }

  /** Returns the stat and a fingerprint of the data of each path on one server. */
  private SortedMap<String, String> readTree(int node) throws IOException {
    SortedMap<String, String> tree = new TreeMap<>();
    try (ZooKeeperClient client = new ZooKeeperClient(addresses, node, READ_MILLIS)) {
      client.sync();
      Deque<String> paths = new ArrayDeque<>(List.of("/"));
      while (!paths.isEmpty()) {
        String path = paths.remove();
        client
            .get(path)
            .ifPresent(
                found -> tree.put(path, Replicas.fingerprint(found.data()) + ", " + found.stat()));
        String prefix = path.equals("/") ? path : path + "/";
        client.children(path).forEach(child -> paths.add(prefix + child));
      }
    }
    return tree;
  }

  @Override
  public Resources measure(int node, long pid, Path data) throws IOException {
    return ServerJar.measure(pid, data);
  }

  @Override
  public Background background(Cluster cluster, Results results) {
    return new SaberBackground(settings, cluster, addresses, results);
  }
}
