package io.github.skywalker.examples.saber.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.WatcherEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks ZooKeeper's guarantees on three servers. {@code FaultTest} adds failures. */
@Tag("extended")
@Tag("real-time")
class GuaranteesTest {

  private static LocalCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = LocalCluster.start(directory, 3, LocalCluster.LONG_LEASE, "minSessionTimeout=500");
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private static RawClient at(int server) throws IOException {
    return RawClient.open(cluster.address(server));
  }

  private static int version(RawClient.Reply reply) throws IOException {
    return reply.data().getStat().getVersion();
  }

  /** Stops the execution on a server until the returned latch is opened. */
  private static CountDownLatch holdBack(int server) throws InterruptedException {
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    var _ =
        LocalReplica.of(cluster.node(server), 0)
            .read(
                ReadConsistency.LOCAL,
                () -> {
                  held.countDown();
                  return release.await(Await.LIMIT_SECONDS, SECONDS);
                });
    held.await();
    return release;
  }

  @Test
  void pipelinedReadsSeeExactlyTheWritesBeforeThem() throws Exception {
    try (RawClient client = at(cluster.after(cluster.master()))) {
      client.succeed(Call.create("/fifo", null));
      for (int i = 1; i <= 2000; i++) {
        client.send(Call.set("/fifo", new byte[] {(byte) i}));
        client.send(i % 100 == 0 ? Call.SYNC : Call.PING);
        client.send(Call.get("/fifo"));
      }
      for (int i = 1; i <= 2000; i++) {
        assertEquals(i, client.receive().body().read(new Stat()).getVersion());
        assertEquals(Code.OK, client.receive().code());
        assertArrayEquals(new byte[] {(byte) i}, client.receive().data().getData());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void everyServerSendsTheEventBeforeTheNewData(int server) throws Exception {
    String path = "/watched-" + server;
    try (RawClient reader = at(server);
        RawClient writer = at(cluster.after(server))) {
      reader.succeed(Call.create(path, null));
      for (int version = 0; version < 30; version++) {
        reader.succeed(Call.watch(path));
        writer.send(Call.set(path, null));
        writer.flush();
        for (var reply = reader.call(Call.get(path));
            !reply.isEvent();
            reply = reader.call(Call.get(path))) {
          assertEquals(version, version(reply));
        }
        assertEquals(version + 1, version(reader.receive()));
      }
    }
  }

  @Test
  void aReadAfterSyncSeesAllWritesOnAServerThatLags() throws Exception {
    int lagging = cluster.after(cluster.master());
    try (RawClient writer = at(cluster.master());
        RawClient reader = at(lagging)) {
      reader.succeed(Call.SYNC);
      CountDownLatch release = holdBack(lagging);
      writer.succeed(Call.create("/synced", null));
      reader.send(Call.get("/synced"));
      reader.send(Call.SYNC);
      reader.send(Call.get("/synced"));
      Code stale = reader.receive().code();
      release.countDown();
      assertEquals(Code.NONODE, stale);
      assertEquals(Code.OK, reader.receive().code());
      assertEquals(Code.OK, reader.receive().code());
    }
  }

  @Test
  void aClientThatMovesToAServerThatLagsSeesNoOlderData() throws Exception {
    int lagging = cluster.after(cluster.master());
    try (RawClient before = at(cluster.master());
        RawClient after = new RawClient(cluster.address(lagging))) {
      CountDownLatch release = holdBack(lagging);
      long zxid = before.succeed(Call.create("/seen", null)).header().getZxid();
      after.connect(
          new ConnectRequest(
              0,
              zxid,
              30_000,
              before.session().getSessionId(),
              before.session().getPasswd(),
              false));
      after.send(Call.get("/seen"));
      after.flush();
      before.expectEnd();
      release.countDown();
      assertEquals(Code.OK, after.awaitSession().receive().code());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"close", "disconnect", "silence"})
  void anEphemeralNodeDisappearsOnceWhenItsSessionEnds(String end) throws Exception {
    try (RawClient owner = at(1);
        RawClient watcher = at(2)) {
      owner.succeed(Call.ephemeral("/" + end));
      watcher.succeed(Call.SYNC);
      watcher.succeed(Call.watchAll("/" + end));
      owner.session().setTimeOut(end.equals("close") ? 30_000 : 500);
      RawClient last = RawClient.resume(cluster.address(3), owner.session(), 0);
      switch (end) {
        case "close" -> last.succeed(Call.CLOSE);
        case "disconnect" -> last.close();
        default -> last.expectEnd();
      }
      assertEquals(
          EventType.NodeDeleted.getIntValue(),
          watcher.receive().body().read(new WatcherEvent()).getType());
      last.close();
      try (RawClient late = RawClient.resume(cluster.address(1), owner.session(), 0)) {
        assertEquals(0, late.session().getTimeOut(), "the session has expired");
      }
      watcher.succeed(Call.SYNC); // Fails if a second event arrives.
    }
  }

  @Test
  void curatorLearnsAllServersFromTheConfigNode() throws Exception {
    try (CuratorFramework curator =
        CuratorFrameworkFactory.newClient(
            Addresses.show(cluster.address(1)), new RetryForever(50))) {
      curator.start();
      Await.until(
          "Curator knows all servers",
          () ->
              curator
                  .getZookeeperClient()
                  .getCurrentConnectionString()
                  .equals(cluster.connectString()));
    }
    assertEquals(2, cluster.metric(cluster.master(), "synced_followers"));
  }
}
