package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.FreePorts;
import java.io.EOFException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces servers, restarts them, and protects them with TLS. */
@Tag("extended")
@Tag("real-time")
class OperationsTest {

  @TempDir Path directory;

  @Test
  void theSuperUserReplacesAServerWithReconfig() throws Exception {
    byte[] credentials = "super:secret".getBytes(UTF_8);
    try (LocalCluster cluster =
        LocalCluster.start(
            directory,
            3,
            "masterLease=3000",
            "snapCount=20",
            "reconfigEnabled=true",
            "DigestAuthenticationProvider.superDigest=" + Acl.user(credentials).getId())) {
      // Server 3 must miss the writes. It may count as caught up until its stop is noticed.
      cluster.stop(3);
      ZooKeeperAdmin client = cluster.connectTo(1, 30_000);
      for (int i = 0; i < 200; i++) {
        client.create("/" + i, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      }
      String line = cluster.addLine();
      cluster.launch(4);
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.reconfigure(line, "3", null, -1, null));
      client.addAuthInfo("digest", credentials);
      assertThrows(
          KeeperException.BadArgumentsException.class,
          () -> client.reconfigure("four", null, null, -1, null));
      assertThrows(
          KeeperException.BadArgumentsException.class,
          () -> client.reconfigure(null, "1,2,3", null, -1, null));
      assertThrows(
          KeeperException.NewConfigNoQuorum.class,
          () -> client.reconfigure(null, "2", null, -1, null));
      String config = new String(client.reconfigure(line, "3", null, -1, null), UTF_8);
      assertTrue(config.contains("server.4=") && !config.contains("server.3="), config);

      cluster.awaitServing(4);
      cluster.stop(2);
      try (RawClient atNew = RawClient.open(cluster.address(4))) {
        assertEquals(
            client.getSessionId(), atNew.call(Call.get("/0")).data().getStat().getEphemeralOwner());
      }
    }
  }

  @Test
  void sessionsAndWatchesSurviveARestartOfTheWholeCluster() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(directory, 1, "masterLease=4000")) {
      ZooKeeper client = cluster.connect();
      client.create("/in-checkpoint", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      cluster.node(1).control().local().checkpoint(0).get();
      client.create("/in-log", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      Set<EventType> events = ConcurrentHashMap.newKeySet();
      Stat before = client.exists("/in-log", event -> events.add(event.getType()));
      cluster.stop(1);
      cluster.launch(1);
      assertEquals(List.of("/in-checkpoint", "/in-log"), Await.connected(client::getEphemerals));
      assertEquals(before, client.exists("/in-log", false));
      client.delete("/in-log", -1);
      Await.until("the watch fires", () -> events.contains(EventType.NodeDeleted));
    }
  }

  @Test
  void aServerWithTlsServesOnlyClientsWithTls() throws Exception {
    TlsOptions tls = new TestAuthority("test").issueNode(directory, "saber", 1);
    ConfigFile file = new ConfigFile();
    file.set("dataDir", directory.toString());
    file.set("myid", "1");
    file.set("server.1", "127.0.0.1:" + FreePorts.find() + ";127.0.0.1:" + FreePorts.find());
    var sockets = TlsFiles.read(tls).context().getSocketFactory();
    try (Server server = Server.start(Settings.of(file), false, tls)) {
      InetSocketAddress address = server.clientAddress();
      Await.until(
          "a client with TLS is served",
          () -> {
            try (RawClient client =
                new RawClient(sockets.createSocket(address.getAddress(), address.getPort()))) {
              return client.requestSession(30_000).awaitSession().call(Call.get("/")).code()
                  == Code.OK;
            } catch (EOFException starting) {
              return false;
            }
          });
      assertFalse(Probe.isServing(address));
    }
  }
}
