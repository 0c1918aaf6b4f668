package io.github.skywalker.examples.saber;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.TreeDump;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Releases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs servers of the last release and of this build in one cluster. */
@Tag("upgrade")
@SuppressWarnings("try") // The close method of ZooKeeper can throw InterruptedException.
@Tag("real-time")
class UpgradeTest {

  /** A build of saber. */
  private record Program(String classPath, String version) {}

  private static final Program PRESENT =
      new Program(System.getProperty("java.class.path"), PaxosNode.version());

  private static final List<String> JAVA_OPTIONS = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");
  private static final String FINALIZED =
      "The upgrade to format " + NodeDirectory.NEWEST_FORMAT + " is finalized";
  private static final String ROOT = "/load";

  /** Without a new format, the finalization changes nothing, and the release can always return. */
  private static final boolean HAS_NEW_FORMAT = NodeDirectory.NEWEST_FORMAT > Releases.LAST_FORMAT;

  @TempDir Path directory;

  @Test
  void threeServersGoForwardBackAndForwardAgainUnderLoadAndStayEqual() throws Exception {
    Program released = new Program(Releases.jar("--saber"), Releases.LAST_VERSION);
    try (ProcessCluster cluster =
        ProcessCluster.saberFrom(
            released.classPath(), directory, JAVA_OPTIONS, "snapCount=200\n")) {
      try (Load load = new Load(cluster.connect())) {
        for (Program program : List.of(PRESENT, released)) {
          for (int server = 1; server <= 3; server++) {
            restart(cluster, load, server, program);
          }
        }

        // Server 1 asks for the finalization too early, and must wait for the other two.
        Files.writeString(cluster.home(1).resolve("zoo.cfg"), "finalizeUpgrade=true\n", APPEND);
        restart(cluster, load, 1, PRESENT);
        if (HAS_NEW_FORMAT) {
          Await.until("it is refused", () -> cluster.log(1).contains("upgrade that node first"));
        }
        restart(cluster, load, 2, PRESENT);
        if (HAS_NEW_FORMAT) {
          assertFalse(cluster.log(1).contains(FINALIZED));
        }
        restart(cluster, load, 3, PRESENT);
        awaitFinalization(cluster, 1);
        restart(cluster, load, 2, HAS_NEW_FORMAT ? PRESENT : released);
      }

      if (HAS_NEW_FORMAT) {
        stop(cluster, 3);
        cluster.launch(3, released.classPath());
        assertNotEquals(0, cluster.process(3).waitFor());
        assertTrue(
            cluster.log(3).contains("has format " + NodeDirectory.NEWEST_FORMAT), cluster.log(3));
      }
    }
  }

  @Test
  void anEmptiedServerRejoinsWhileTheOthersRunTheRelease() throws Exception {
    Program released = new Program(Releases.jar("--saber"), Releases.LAST_VERSION);
    try (ProcessCluster cluster =
            ProcessCluster.saberFrom(
                released.classPath(), directory, JAVA_OPTIONS, "snapCount=200\n");
        Load load = new Load(cluster.connect())) {
      load.awaitRounds();
      stop(cluster, 3);
      MoreFiles.deleteRecursively(
          cluster.home(3).resolve("saber"), RecursiveDeleteOption.ALLOW_INSECURE);
      cluster.launch(3, PRESENT.classPath());
      cluster.awaitServing();

      restart(cluster, load, 1, PRESENT);
      Files.writeString(cluster.home(2).resolve("zoo.cfg"), "finalizeUpgrade=true\n", APPEND);
      restart(cluster, load, 2, PRESENT);
      awaitFinalization(cluster, 2);
      restart(cluster, load, 1, PRESENT);
    }
  }

  private static void awaitFinalization(ProcessCluster cluster, int server) throws Exception {
    if (HAS_NEW_FORMAT) {
      Await.until("the upgrade is finalized", () -> cluster.log(server).contains(FINALIZED));
    }
  }

  private static void restart(ProcessCluster cluster, Load load, int server, Program program)
      throws Exception {
    stop(cluster, server);
    cluster.launch(server, program.classPath());
    cluster.awaitServing();
    assertTrue(cluster.ask(server, "envi").contains("saber-" + program.version()));
    load.awaitRounds();
    load.exclusively(() -> {
      List<String> first = dump(cluster, 1);
      assertIterableEquals(first, dump(cluster, 2));
      assertIterableEquals(first, dump(cluster, 3));
      return null;
    });
  }

  private static void stop(ProcessCluster cluster, int server) throws InterruptedException {
    cluster.process(server).destroy();
    cluster.process(server).waitFor();
  }

  /** Reads the tree of one server, after it has executed all earlier writes. */
  private static List<String> dump(ProcessCluster cluster, int server) throws Exception {
    try (ZooKeeper client =
        new ZooKeeper("127.0.0.1:" + cluster.address(server).getPort(), 30_000, event -> {})) {
      return Await.connected(() -> {
        client.sync(ROOT);
        return TreeDump.of(client, ROOT);
      });
    }
  }

  /**
   * A client that writes all the time, in one session. Each round is a transaction that expects the
   * version of the round before. So a write that is lost or executed twice ends the load.
   */
  private static final class Load implements AutoCloseable {
    private static final String COUNTER = ROOT + "/counter";

    /** The number of rounds whose nodes are kept. */
    private static final int KEPT = 20;

    private final ZooKeeper client;
    private final ReentrantLock turn = new ReentrantLock(true);
    private final FutureTask<Void> task = new FutureTask<>(this::run);
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile boolean closed;

    Load(ZooKeeper client) throws Exception {
      this.client = client;
      for (String path : List.of(ROOT, COUNTER, ROOT + "/queue")) {
        client.create(path, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      }
      client.create(ROOT + "/owned", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      new Thread(task, "load").start();
    }

    private Void run() throws Exception {
      while (!closed) {
        exclusively(this::write);
      }
      return null;
    }

    private Void write() throws Exception {
      int round = rounds.get();
      byte[] data = ("round " + round).getBytes(UTF_8);
      String path = ROOT + "/round-" + round;
      List<Op> operations = new ArrayList<>();
      operations.add(Op.setData(COUNTER, data, round));
      operations.add(Op.create(path, data, OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
      operations.add(Op.create(path + "/a", data, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
      operations.add(
          Op.create(ROOT + "/queue/", data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
      if (round >= KEPT) {
        String old = ROOT + "/round-" + (round - KEPT);
        operations.add(Op.delete(old + "/a", 0));
        operations.add(Op.delete(old, 0));
        operations.add(
            Op.delete(String.format(Locale.ROOT, "%s/queue/%010d", ROOT, round - KEPT), 0));
      }
      try {
        client.multi(operations);
        rounds.set(round + 1);
      } catch (KeeperException.ConnectionLossException unknown) {
        int version = Await.connected(this::version);
        assertTrue(version == round || version == round + 1, version + " after " + round);
        rounds.set(version);
      }
      return null;
    }

    private int version() throws KeeperException, InterruptedException {
      client.sync(COUNTER);
      return client.exists(COUNTER, false).getVersion();
    }

    /** Runs an action between two rounds. */
    void exclusively(Callable<Void> action) throws Exception {
      turn.lock();
      try {
        action.call();
      } finally {
        turn.unlock();
      }
    }

    /** Waits for more rounds. Throws the failure of the load if it has ended. */
    void awaitRounds() throws Exception {
      int goal = rounds.get() + 50;
      Await.until("the load continues", () -> rounds.get() >= goal || task.isDone());
      if (task.isDone()) {
        task.get();
      }
    }

    /** Stops the load, and checks that its last write and its session have survived. */
    @Override
    public void close() throws ExecutionException, KeeperException {
      closed = true;
      try {
        task.get();
        assertEquals(rounds.get(), version());
        assertEquals(
            client.getSessionId(), client.exists(ROOT + "/owned", false).getEphemeralOwner());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
