package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The masters of many groups spread evenly over the nodes. {@code -DleaseMillis=2000} runs the test
 * with the default heartbeat period, and checks the longest wait of a proposal.
 */
@Tag("extended")
@Tag("real-time")
final class MasterBalancerTest {

  private static final int GROUPS = 30;
  private static final long LEASE_MILLIS = Long.getLong("leaseMillis", 2000);

  /**
   * Whether the longest wait has a limit. A build may run other tests at the same time, so only
   * runs with {@code -DleaseMillis} check it.
   */
  private static final boolean CHECKS_TIME = System.getProperty("leaseMillis") != null;

  private static final long LONGEST_WAIT_MILLIS = 600;

  @TempDir Path directory;

  private TestCluster cluster(int nodes) throws Exception {
    TestCluster cluster = new TestCluster(directory, nodes, nodes);
    cluster.groups = GROUPS;
    cluster.nodeOptions = MasterBalancerTest::withTimes;
    return cluster;
  }

  /** With frequent heartbeats, groups move sooner, and leases outlast longer pauses of the JVM. */
  private static NodeOptions.Builder withTimes(NodeOptions.Builder node) {
    node.lease(Duration.ofMillis(LEASE_MILLIS));
    return CHECKS_TIME ? node : node.heartbeatPeriod(Duration.ofMillis(120));
  }

  /**
   * Returns how many groups each node leads; empty if a group has no master, or if a node has not
   * learned of a master yet.
   */
  private static Optional<Map<Integer, Integer>> led(TestCluster cluster, List<Integer> nodes) {
    Map<Integer, Integer> led = new TreeMap<>();
    int masters = 0;
    for (int id : nodes) {
      int own =
          (int)
              cluster.node(id).groups().stream()
                  .filter(group -> LocalReplica.of(cluster.node(id), group).isMaster())
                  .count();
      led.put(id, own);
      masters += own;
    }
    boolean agree = nodes.stream().map(id -> masters(cluster.node(id))).distinct().count() == 1;
    return masters == GROUPS && agree ? Optional.of(led) : Optional.empty();
  }

  private static void awaitLed(TestCluster cluster, Map<Integer, Integer> expected) {
    List<Integer> nodes = List.copyOf(expected.keySet());
    await(() -> led(cluster, nodes).equals(Optional.of(expected)));
  }

  private static List<Optional<Master>> masters(Node node) {
    return node.groups().stream().map(its -> LocalReplica.of(node, its).master()).toList();
  }

  /** Proposes on one node after the other, except on the one that an operator restarts. */
  private static final class Clients implements AutoCloseable {
    private final TestCluster cluster;
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Long> waitMillis = new ConcurrentLinkedQueue<>();
    private final Map<Integer, AtomicInteger> pending =
        Map.of(1, new AtomicInteger(), 2, new AtomicInteger(), 3, new AtomicInteger());
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Thread thread = new Thread(this::run, "clients");
    private volatile boolean stopped;

    Clients(TestCluster cluster) {
      this.cluster = cluster;
      for (int id = 1; id <= 3; id++) {
        use(id);
      }
      thread.start();
    }

    synchronized void use(int id) {
      nodes.put(id, cluster.node(id));
    }

    /** Uses a node no more, and waits for its answers. */
    void leave(int id) {
      synchronized (this) {
        nodes.remove(id);
      }
      await(() -> pending.get(id).get() == 0);
    }

    private void run() {
      for (int i = 0; !stopped; i++) {
        proposeEverywhere(i);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      }
    }

    private synchronized void proposeEverywhere(int number) {
      nodes.forEach((id, node) -> {
        int group = (number + 10 * id) % GROUPS;
        long begun = System.nanoTime();
        pending.get(id).incrementAndGet();
        node.propose(
            group,
            bytes("x"),
            result -> {
              waitMillis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
              if (result.status() != Status.OK) {
                failures.add("node " + id + ", group " + group + ": " + result);
              }
              pending.get(id).decrementAndGet();
            });
      });
    }

    @Override
    public void close() {
      stopped = true;
      Uninterruptibles.joinUninterruptibly(thread);
      for (int id = 1; id <= 3; id++) {
        leave(id);
      }
    }
  }

  @Test
  void allNodesLeadEquallyManyGroupsAfterAStartAndAfterARollingRestart() throws Exception {
    Map<Integer, Integer> even = Map.of(1, 10, 2, 10, 3, 10);
    try (TestCluster cluster = cluster(3).startFounders()) {
      awaitLed(cluster, even);
      assertStable(cluster);
      Clients clients = new Clients(cluster);
      try (clients) {
        for (int id = 1; id <= 3; id++) {
          clients.leave(id);
          cluster.stop(id);
          cluster.start(id);
          int restarted = id;
          await(() ->
              cluster.node(restarted).groups().stream()
                  .allMatch(group ->
                      LocalReplica.of(cluster.node(restarted), group).master().isPresent()));
          clients.use(id);
        }
        awaitLed(cluster, even);
      }
      assertEquals(List.of(), List.copyOf(clients.failures));
      assertStable(cluster);
      List<Long> waits = new ArrayList<>(clients.waitMillis);
      Collections.sort(waits);
      long longest = waits.get(waits.size() - 1);
      System.out.printf(
          Locale.ROOT,
          "Rolling restart of three nodes with %d groups, lease %d ms: %d proposals, none failed;"
              + " median %d ms, 99th percentile %d ms, longest %d ms%n",
          GROUPS,
          LEASE_MILLIS,
          waits.size(),
          waits.get(waits.size() / 2),
          waits.get((int) Math.ceil(0.99 * waits.size()) - 1),
          longest);
      assertTrue(!CHECKS_TIME || longest <= LONGEST_WAIT_MILLIS, () -> longest + " ms");
    }
  }

  /**
   * Checks that no group changes its master for three leases. The pause before a hand-over lasts
   * two.
   */
  private static void assertStable(TestCluster cluster) {
    List<Optional<Master>> masters = masters(cluster.node(1));
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3 * LEASE_MILLIS);
    while (System.nanoTime() - end < 0) {
      assertEquals(masters, masters(cluster.node(1)));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  @Test
  void theNodesWithTheHighestPriorityLeadAllGroups() throws Exception {
    TestCluster cluster = cluster(3);
    cluster.nodeOptions =
        node -> {
          int id = node.build().self().nodeId();
          return withTimes(node).masterPriority(id == 1 ? -1 : 0);
        };
    try (cluster) {
      cluster.startFounders();
      awaitLed(cluster, Map.of(1, 0, 2, 15, 3, 15));
      cluster.stop(2);
      awaitLed(cluster, Map.of(1, 0, 3, 30));
    }
  }

  @Test
  void groupsThatDoNotForwardKeepTheirMasters() throws Exception {
    TestCluster cluster = cluster(2);
    cluster.groupOptions = group -> group.forwardToMaster(false);
    try (cluster) {
      cluster.startFounders();
      for (int group = 0; group < GROUPS; group++) {
        int master = cluster.master(group);
        if (master != 1) {
          assertEquals(
              Status.OK,
              cluster
                  .node(master)
                  .control()
                  .local()
                  .moveMaster(group, 1)
                  .get(20, TimeUnit.SECONDS)
                  .status());
        }
      }
      awaitLed(cluster, Map.of(1, GROUPS, 2, 0));
      assertStable(cluster);
    }
  }
}
