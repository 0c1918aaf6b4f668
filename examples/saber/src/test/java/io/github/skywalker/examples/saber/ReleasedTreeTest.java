package io.github.skywalker.examples.saber;

import static io.github.skywalker.examples.saber.ReleasedTreeWriter.EPHEMERALS;
import static io.github.skywalker.examples.saber.ReleasedTreeWriter.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.server.Server;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.testing.TreeDump;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this version reads the data directories of released versions. {@link
 * ReleasedTreeWriter} describes and writes the data.
 */
@SuppressWarnings("try") // The close method of ZooKeeper can throw InterruptedException.
@Tag("extended")
@Tag("real-time")
class ReleasedTreeTest {

  @TempDir Path directory;

  private final ConfigFile file = new ConfigFile();

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-tree");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyNodeIsThereAndKeepsItsMode(Path release) throws Exception {
    Releases.unpack(release, directory);
    try (Server server = start(false);
        ZooKeeper client = connect(server)) {
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.getData(ROOT + "/1/protected", false, null));
      assertEveryNodeIsThere(client);

      for (String top : List.of(ROOT + "/1", ROOT + "/2")) {
        assertEquals(
            top + "/queue/item-0000000030",
            client.create(
                top + "/queue/item-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
        client.delete(top + "/container/child", 0);
        Await.until(
            "the container is deleted", () -> client.exists(top + "/container", false) == null);
      }
      Await.until(
          "the old sessions have expired", () -> client.getChildren(EPHEMERALS, false).isEmpty());
      assertEquals(4, client.exists(EPHEMERALS, false).getCversion(), "Two created, two deleted");
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyNodeIsThereAfterTheUpgradeIsFinalized(Path release) throws Exception {
    Releases.unpack(release, directory);
    try (Server server = start(true)) {
      Await.until("the upgrade is finalized", () -> server.node().formats().isFinalized());
    }

    try (Server server = start(false);
        ZooKeeper client = connect(server)) {
      assertTrue(server.node().formats().isFinalized());
      assertEveryNodeIsThere(client);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void newAclSchemesWorkAtOnce(Path release) throws Exception {
    Releases.unpack(release, directory);
    file.set("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
    try (Server server = start(false)) {
      Await.until("the server serves", () -> Probe.isServing(server.clientAddress()));
      try (RawClient client = RawClient.open(server.clientAddress())) {
        client.succeed(Call.createFor("/sasl", "sasl", "ann"));
      }
    }
  }

  private void assertEveryNodeIsThere(ZooKeeper client) throws Exception {
    List<String> expected = Files.readAllLines(directory.resolve(ReleasedTreeWriter.DUMP));
    assertTrue(expected.size() > 70, "nodes: " + expected.size());
    client.addAuthInfo("digest", ReleasedTreeWriter.CREDENTIALS.getBytes(UTF_8));
    assertIterableEquals(expected, TreeDump.of(client, ROOT));
  }

  /** Starts the server on free ports, because the stored ones may be in use. It has no peers. */
  private Server start(boolean finalizes) throws IOException {

    file.set("dataDir", directory.resolve(ReleasedTreeWriter.DATA).toString());
    file.set("myid", "1");
    file.set("server.1", ReleasedTreeWriter.MEMBER);
    file.set("quorumListenAddress", "127.0.0.1:" + FreePorts.find());
    file.set("clientPortAddress", "127.0.0.1");
    file.set("clientPort", Integer.toString(FreePorts.find()));
    file.set("znode.container.checkIntervalMs", "100");
    file.set("finalizeUpgrade", Boolean.toString(finalizes));
    return Server.start(Settings.of(file), false, null);
  }

  private static ZooKeeper connect(Server server) throws Exception {
    Await.until("the server serves", () -> Probe.isServing(server.clientAddress()));
    ZooKeeper client =
        new ZooKeeper("127.0.0.1:" + server.clientAddress().getPort(), 30_000, event -> {});
    Await.connected(client::whoAmI);
    return client;
  }
}
