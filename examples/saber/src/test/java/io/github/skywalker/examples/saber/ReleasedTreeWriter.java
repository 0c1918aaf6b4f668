package io.github.skywalker.examples.saber;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;

import io.github.skywalker.examples.saber.testing.TreeDump;
import io.github.skywalker.examples.saber.wire.Probe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Writes the test data for {@link ReleasedTreeTest}: the data directory of a server that is alone
 * in its cluster, and a {@link TreeDump} of {@link #ROOT}. The server runs as a process and is used
 * through its client port, so that {@code .ci/released-data} can run this program with a released
 * version.
 *
 * <p>The nodes are written in two rounds, each with its own session. The first round is in a
 * checkpoint, and the second one only in the log. The server is killed while both sessions are
 * open.
 */
@SuppressWarnings("try") // The close method of ZooKeeper can throw InterruptedException.
final class ReleasedTreeWriter {

  static final String DATA = "data";
  static final String DUMP = "tree.txt";
  static final String ROOT = "/tree";

  /** The parent of an ephemeral node of each session. */
  static final String EPHEMERALS = "/ephemerals";

  /** The line of the only member. Its address is stored in the log. */
  static final String MEMBER = "127.0.0.1:27221";

  static final String CREDENTIALS = "user:password";

  private static final int CLIENT_PORT = 28_221;
  private static final int SESSION_MILLIS = 3000;
  private static final long LONGEST_TTL_MILLIS = (1L << 40) - 1;

  private ReleasedTreeWriter() {}

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Process server = start(directory.resolve(DATA));
    try {
      awaitServing(server);
      try (ZooKeeper first = connect();
          ZooKeeper second = connect()) {
        create(first, ROOT, CreateMode.PERSISTENT);
        create(first, EPHEMERALS, CreateMode.PERSISTENT);
        write(first, 1);
        while (!hasCheckpoint(directory)) {
          first.setData(ROOT, new byte[1], -1);
        }
        write(second, 2);
        Files.write(directory.resolve(DUMP), TreeDump.of(second, ROOT));
        server.destroyForcibly().waitFor();
      }
    } finally {
      server.destroyForcibly();
    }
  }

  /** Starts the server from the class path of this program. */
  private static Process start(Path data) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of("server", "--id", "1", "--members", "1=" + MEMBER));
    command.addAll(List.of("--data", data.toString(), "--client-port", "" + CLIENT_PORT));
    command.addAll(List.of("--set", "clientPortAddress=127.0.0.1", "--set", "snapCount=500"));
    command.addAll(List.of("--set", "minSessionTimeout=" + SESSION_MILLIS));
    return new ProcessBuilder(command).inheritIO().start();
  }

  private static void awaitServing(Process server) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!Probe.isServing(new InetSocketAddress(InetAddress.getLoopbackAddress(), CLIENT_PORT))) {
      if (!server.isAlive() || System.nanoTime() - end > 0) {
        throw new IOException("The server has not started");
      }
      Thread.sleep(20);
    }
  }

  private static ZooKeeper connect() throws IOException {
    ZooKeeper client = new ZooKeeper("127.0.0.1:" + CLIENT_PORT, SESSION_MILLIS, event -> {});
    client.addAuthInfo("digest", CREDENTIALS.getBytes(UTF_8));
    return client;
  }

  private static boolean hasCheckpoint(Path directory) {
    String[] names = directory.resolve(DATA).resolve("saber/groups/0").toFile().list();
    return names != null
        && List.of(names).stream().anyMatch(name -> name.startsWith("checkpoint-"));
  }

  private static void write(ZooKeeper client, int round)
      throws KeeperException, InterruptedException {
    String top = create(client, ROOT + "/" + round, CreateMode.PERSISTENT);
    client.create(top + "/null", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create(top + "/empty", new byte[0], READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create(top + "/protected", new byte[] {0, -1}, CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    byte[] large = "a large value ".repeat(20_000).getBytes(UTF_8);
    client.create(top + "/large \u00e4\u20ac", large, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create(
        top + "/ttl",
        new byte[1],
        OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT_WITH_TTL,
        new Stat(),
        LONGEST_TTL_MILLIS);
    create(client, top + "/container", CreateMode.CONTAINER);
    create(client, top + "/container/child", CreateMode.PERSISTENT);
    create(client, top + "/queue", CreateMode.PERSISTENT);
    for (int i = 0; i < 30; i++) {
      create(client, top + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
    }
    client.setACL(top + "/queue/item-0000000020", CREATOR_ALL_ACL, 0);
    client.multi(
        List.of(
            Op.check(top, 0),
            Op.setData(ROOT + "/1/null", null, -1),
            Op.setData(ROOT + "/1/protected", ("round " + round).getBytes(UTF_8), -1),
            Op.delete(ROOT + "/1/queue/item-000000000" + round, 0)));
    create(client, EPHEMERALS + "/" + round, CreateMode.EPHEMERAL);
  }

  private static String create(ZooKeeper client, String path, CreateMode mode)
      throws KeeperException, InterruptedException {
    return client.create(path, path.getBytes(UTF_8), OPEN_ACL_UNSAFE, mode);
  }
}
