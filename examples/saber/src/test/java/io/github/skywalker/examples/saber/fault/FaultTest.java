package io.github.skywalker.examples.saber.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster.Fault;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.torture.history.HistoryCheck;
import io.github.skywalker.examples.torture.history.Linearizability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs ZooKeeper's client and Curator against three processes, while one of them fails.
 *
 * <p>The master is killed, paused or disconnected. The checker of the torture test judges the
 * history of ZooKeeper's client. {@code -Drounds=N} runs more rounds, and also causes faults on the
 * other servers.
 */
@Tag("extended")
@Tag("real-time")
class FaultTest {

  private static final int SESSION_MILLIS = 10_000;
  private static final int ROUNDS =
      Integer.getInteger("rounds", Boolean.getBoolean("long") ? 20 : 1);

  private static ProcessCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    // With so short a log, a server that returns often needs a checkpoint of another one.
    cluster = ProcessCluster.withRelays(directory, "snapCount=300");
    assertTrue(cluster.log(1).contains("no effect in saber: initLimit, syncLimit"));
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private static CuratorFramework curatorAt(int server) throws Exception {
    while (true) {
      CuratorFramework client =
          CuratorFrameworkFactory.builder()
              .connectString(cluster.connectString())
              .sessionTimeoutMs(SESSION_MILLIS)
              .retryPolicy(new RetryForever(50))
              .connectionStateErrorPolicy(new SessionConnectionStateErrorPolicy())
              .build();
      client.start();
      client.blockUntilConnected();
      if (cluster.hasSession(server, client.getZookeeperClient().getZooKeeper().getSessionId())) {
        return client;
      }
      client.close();
    }
  }

  /** Even rounds hit the master, and odd rounds another server. */
  @ParameterizedTest
  @EnumSource(Fault.class)
  void recipesKeepTheirPromisesAndTheHistoryIsLinearizable(Fault fault) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      try (Closer closer = Closer.create()) {
        run(fault, round, closer);
      }
    }
  }

  private static void run(Fault fault, int round, Closer closer) throws Exception {
    List<CuratorFramework> curators = new ArrayList<>();
    List<ZooKeeper> sessions = new ArrayList<>();
    String namespace = fault + "-" + round;
    for (int server = 1; server <= 3; server++) {
      CuratorFramework curator = closer.register(curatorAt(server));
      curators.add(curator);
      sessions.add(curator.getZookeeperClient().getZooKeeper());
      curator.create().withMode(CreateMode.EPHEMERAL).forPath("/member-" + namespace + server);
    }
    for (String path : Registers.PATHS) {
      curators.get(0).create().orSetData().forPath(path, new byte[0]);
    }
    Workers workers = new Workers();
    Recipes recipes = closer.register(new Recipes());
    Registers registers = new Registers();
    for (int i = 0; i < 3; i++) {
      ZooKeeper session = sessions.get(i);
      recipes.start(
          workers,
          curators.get(i).usingNamespace(namespace),
          curators.get((i + 1) % 3).usingNamespace(namespace));
      workers.repeat("registers", () -> registers.use(session));
      workers.repeat("registers", () -> registers.use(session));
    }

    workers.awaitProgress();
    int victim = round % 2 == 0 ? cluster.master() : cluster.after(cluster.master());
    cluster.begin(fault, victim);
    try {
      workers.awaitProgress();
    } finally {
      cluster.end(fault, victim);
    }
    workers.awaitProgress();
    workers.stop();
    recipes.awaitMessages();

    HistoryCheck.Verdict verdict =
        HistoryCheck.judge(registers.history(), Linearizability.MAX_REMEMBERED);
    assertEquals(List.of(), verdict.wrong());
    assertEquals(List.of(), verdict.undecided());
    assertTrue(verdict.operations() > 100, verdict.toString());
    for (ZooKeeper session : sessions) {
      assertEquals(1, Await.connected(() -> session.getEphemerals("/member-")).size());
    }
  }

  @Test
  void whenTheMasterDiesOnlyTheSessionsOfDeadClientsEnd() throws Exception {
    int master = cluster.master();
    ZooKeeper alive = cluster.connectTo(master, 6000);
    alive.create("/alive", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    List<String> deleted = new CopyOnWriteArrayList<>();
    alive.addWatch(
        "/",
        event -> {
          if (event.getType() == EventType.NodeDeleted
              && Set.of("/alive", "/dead").contains(event.getPath())) {
            deleted.add(event.getPath());
          }
        },
        AddWatchMode.PERSISTENT_RECURSIVE);
    try (RawClient dead = RawClient.open(cluster.address(master), 6000)) {
      dead.succeed(Call.ephemeral("/dead"));
      cluster.begin(Fault.KILL, master);
    }
    cluster.end(Fault.KILL, master);
    Await.until("a session has ended", () -> !deleted.isEmpty());
    assertEquals(List.of("/alive"), Await.connected(alive::getEphemerals));
    assertEquals(List.of("/dead"), deleted);
    alive.close();
  }
}
