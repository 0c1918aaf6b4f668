package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Application code that blocks, throws, or passes invalid arguments. */
@Tag("extended")
@Tag("real-time")
final class CallersTest {

  private static final int BLOCKED_GROUP = 1;

  @TempDir Path directory;

  private final CountDownLatch released = new CountDownLatch(1);
  private final Map<Integer, Integer> blocked = new ConcurrentHashMap<>();

  /** A machine that blocks until the test releases it. */
  private final class Stuck implements StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      try {
        released.await();
      } catch (InterruptedException end) {
        throw new IllegalStateException(end);
      }
      return "at last";
    }
  }

  @Test
  void nullArgumentsAreRefusedAtOnce() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      var node = cluster.node(1);
      assertThrows(NullPointerException.class, () -> node.propose(0, null));
      assertThrows(
          NullPointerException.class, () -> node.propose(0, bytes("x"), (ProposeCallback) null));
      assertThrows(
          NullPointerException.class, () -> node.propose(0, bytes("x"), null, result -> {}));
      assertThrows(
          NullPointerException.class,
          () -> node.propose(7, bytes("x"), ProposeOptions.DEFAULT, null));
      assertEquals(0, LocalReplica.of(node, 0).report().pendingProposals());
      assertEquals(Status.OK, cluster.propose(1, "x").status());
      assertEquals(1, cluster.machine(1).executed.size());
    }
  }

  /** The machine of one group on node 2 is blocked. The other nodes still get its votes. */
  @Test
  void aBlockedMachineDelaysNeitherVotesNorLearningNorOtherApplyLoops() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions =
        options -> {
          int id = options.build().self().nodeId();
          StateMachine machine = id == 2 ? new Stuck() : new TestCluster.Recorder();
          return options
              .applyLoops(2)
              .group(cluster.group(BLOCKED_GROUP, id, machine))
              .observer(
                  new NodeObserver() {
                    @Override
                    public void machineBlocked(int group, int machineId, Duration time) {
                      blocked.put(group, machineId);
                    }
                  });
        };
    try (cluster) {
      cluster.startFounders();
      othersGoOn(cluster);
    }
  }

  private void othersGoOn(TestCluster cluster) throws Exception {
    try {
      assertEquals(Status.OK, propose(cluster, 1, BLOCKED_GROUP).status());
      cluster.stop(3);
      long before = LocalReplica.of(cluster.node(2), BLOCKED_GROUP).report().chosenUpTo();
      for (int i = 0; i < 10; i++) {
        assertEquals(Status.OK, propose(cluster, 1, BLOCKED_GROUP).status());
      }
      await(() ->
          LocalReplica.of(cluster.node(2), BLOCKED_GROUP).report().chosenUpTo() >= before + 10);
      assertEquals(Status.OK, propose(cluster, 2, 0).status());

      await(() -> LocalReplica.of(cluster.node(2), BLOCKED_GROUP).report().blocked().isPresent());
      String says = LocalReplica.of(cluster.node(2), BLOCKED_GROUP).report().blocked().get();
      assertTrue(says.startsWith("machine " + StateMachine.FIRST_USER_MACHINE_ID), says);
      await(() -> blocked.equals(Map.of(BLOCKED_GROUP, StateMachine.FIRST_USER_MACHINE_ID)));
      assertTrue(LocalReplica.of(cluster.node(2), 0).report().blocked().isEmpty());
      assertTrue(LocalReplica.of(cluster.node(1), BLOCKED_GROUP).report().blocked().isEmpty());

      released.countDown();
      await(() -> LocalReplica.of(cluster.node(2), BLOCKED_GROUP).report().blocked().isEmpty());
    } finally {
      released.countDown(); // Before the nodes are closed, since closing waits for the machine.
    }
  }

  @Test
  void aBlockedCallbackDelaysOnlyOtherCallbacks() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      callbacksWait(cluster.node(1), cluster.machine(1));
    }
  }

  private void callbacksWait(Node node, TestCluster.Recorder machine) throws Exception {
    try {
      node.propose(
          0,
          bytes("first"),
          result -> {
            try {
              released.await();
            } catch (InterruptedException end) {
              throw new IllegalStateException(end);
            }
          });
      CompletableFuture<ProposeResult> second = node.propose(0, bytes("second"));
      await(() -> machine.executed.size() == 2);
      await(() -> LocalReplica.of(node, 0).report().blocked().isPresent());
      assertTrue(LocalReplica.of(node, 0).report().blocked().get().startsWith("a callback"));
      assertEquals(1, LocalReplica.of(node, 0).report().pendingProposals());
      released.countDown();
      assertEquals(Status.OK, second.get(20, TimeUnit.SECONDS).status());
      await(() -> LocalReplica.of(node, 0).report().blocked().isEmpty());
    } finally {
      released.countDown();
    }
  }

  @Test
  void aThrowingObserverChangesNothing() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions = options -> options.observer(failingObserver());
    try (cluster) {
      cluster.startFounders();
      proposeMany(cluster);
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        assertEquals(cluster.machine(1).executed, cluster.machine(id).executed);
        assertTrue(cluster.node(id).control().local().checkpoint(0).get(20, TimeUnit.SECONDS) > 0);
      }
    }
  }

  private static NodeObserver failingObserver() {
    return (NodeObserver)
        Proxy.newProxyInstance(
            NodeObserver.class.getClassLoader(),
            new Class<?>[] {NodeObserver.class},
            (proxy, method, arguments) -> {
              throw new IllegalStateException("an observer that throws");
            });
  }

  /** Proposes many values at once, so that one step decides several instances. */
  private static void proposeMany(TestCluster cluster) throws Exception {
    List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      results.add(cluster.node(1 + i % 3).propose(0, bytes("value " + i)));
    }
    for (CompletableFuture<ProposeResult> result : results) {
      assertEquals(Status.OK, result.get(20, TimeUnit.SECONDS).status());
    }
  }

  /** A bounded executor rejects tasks, and also one that was shut down before the node. */
  @Test
  void callbacksThatTheExecutorRejectsAreStillCalled() throws Exception {
    AtomicInteger handedOver = new AtomicInteger();
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions =
        options ->
            options.callbackExecutor(task -> {
              if (handedOver.incrementAndGet() % 2 == 0) {
                throw new RejectedExecutionException("no room");
              }
              ForkJoinPool.commonPool().execute(task);
            });
    try (cluster) {
      cluster.startFounders();
      proposeMany(cluster);
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        assertEquals(cluster.machine(1).executed, cluster.machine(id).executed);
        assertEquals(0, LocalReplica.of(cluster.node(id), 0).report().pendingProposals());
      }
    }
  }

  private static ProposeResult propose(TestCluster cluster, int node, int group) throws Exception {
    return cluster.node(node).propose(group, bytes("value")).get(30, TimeUnit.SECONDS);
  }
}
