package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.node.NodeShutdown;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that a node closes in time although code of the application does not return. */
@Timeout(120)
@Tag("extended")
@Tag("real-time")
final class NodeCloseTest {

  private static final Duration TIMEOUT = Duration.ofMillis(200);

  @TempDir Path directory;

  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch returned = new CountDownLatch(1);

  /** The operations of the closed node on its disk. */
  private final List<String> operationsAfterClose = new CopyOnWriteArrayList<>();

  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void listen() {
    logged.start();
    log().addAppender(logged);
  }

  @AfterEach
  void release() {
    released.countDown();
    log().detachAppender(logged);
  }

  private static Logger log() {
    return (Logger) LoggerFactory.getLogger(NodeShutdown.class);
  }

  /** Blocks until the test releases it. */
  private void block() {
    entered.countDown();
    try {
      released.await();
    } catch (InterruptedException end) {
      throw new IllegalStateException(end);
    }
    returned.countDown();
  }

  /**
   * Closes the node while a call of the application blocks. The next process of the node gets a new
   * {@link HookedWorld}.
   */
  private void closeWhileBlocked(TestCluster cluster) throws Exception {
    assertTrue(entered.await(30, TimeUnit.SECONDS));
    long began = System.nanoTime();
    assertFalse(cluster.node(1).close(TIMEOUT));
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    assertTrue(millis < 30_000, millis + " ms");
    cluster.world(1).faults =
        (operation, file) -> {
          operationsAfterClose.add(operation + " " + file);
          return null;
        };
    cluster.freshWorld(1);
  }

  /** The message that the node has logged about the code that does not return. */
  private String report() {
    return logged.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.contains("has not returned"))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Starts the node again on the same directory, in the same process. Then lets the blocked code
   * return, which must have no effect on the new node.
   */
  private void startAgain(TestCluster cluster) throws Exception {
    cluster.start(1);
    assertEquals(Status.OK, cluster.propose(1, "in the next life").status());
    released.countDown();
    assertTrue(returned.await(30, TimeUnit.SECONDS));
    await(() -> threadsOf(NodeCloseTest.class).isEmpty());
    assertEquals(Status.OK, cluster.propose(1, "and again").status());
    assertEquals(List.of(), operationsAfterClose);
  }

  /** The threads that are executing code of a class. */
  private static List<Thread> threadsOf(Class<?> code) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(entry -> entry.getKey() != Thread.currentThread())
        .filter(entry ->
            Arrays.stream(entry.getValue())
                .anyMatch(frame -> frame.getClassName().startsWith(code.getName())))
        .map(Map.Entry::getKey)
        .toList();
  }

  @Test
  void closeGivesUpAMachineThatDoesNotReturnAndCallsItNoMore() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      cluster.master();
      TestCluster.Recorder blocked = cluster.machine(1);
      blocked.hold();
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        long before = LocalReplica.of(cluster.node(1), 0).report().chosenUpTo();
        results.add(cluster.node(1).propose(0, bytes("value " + i)));
        await(() -> LocalReplica.of(cluster.node(1), 0).report().chosenUpTo() > before);
      }
      await(() ->
          ((PaxosNode) cluster.node(1)).groups.find(0).applier().machines().calls().blockedNanos()
              > 0);
      entered.countDown();
      closeWhileBlocked(cluster);
      for (CompletableFuture<ProposeResult> result : results) {
        assertEquals(Status.STOPPED, result.get(1, TimeUnit.SECONDS).status());
      }
      assertTrue(report().contains("Recorder.execute"), report());

      cluster.start(1);
      assertEquals(Status.OK, cluster.propose(1, "next").status());
      assertEquals(11, cluster.machine(1).executed.size());
      blocked.release();
      await(() -> threadsOf(blocked.getClass()).isEmpty());
      assertEquals(List.of("value 0"), blocked.executed);
      assertEquals(Status.OK, cluster.propose(1, "and next").status());
      assertEquals(List.of(), operationsAfterClose);
    }
  }

  @Test
  void closeGivesUpACallbackThatDoesNotReturnAndCallsTheOthers() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      cluster.node(1).propose(0, bytes("first"), result -> block());
      for (int i = 0; i < 10; i++) {
        results.add(cluster.node(1).propose(0, bytes("value " + i)));
      }
      await(() -> cluster.machine(1).executed.size() == 11);
      closeWhileBlocked(cluster);
      for (CompletableFuture<ProposeResult> result : results) {
        assertEquals(Status.OK, result.get(1, TimeUnit.SECONDS).status());
      }
      assertTrue(report().contains("NodeCloseTest.block"), report());
      startAgain(cluster);
    }
  }

  @Test
  void closeGivesUpAListenerThatDoesNotReturn() throws Exception {
    TestCluster cluster = new TestCluster(directory, 1, 1);
    cluster.groupOptions = group -> group.onHalt((id, reason) -> block());
    try (cluster) {
      cluster.startFounders();
      assertEquals(Status.HALTED, cluster.propose(1, "fail").status());
      closeWhileBlocked(cluster);
      assertTrue(report().contains("NodeCloseTest.block"), report());
      released.countDown();
      assertTrue(returned.await(30, TimeUnit.SECONDS));
    }
  }

  /** A state machine that blocks while it writes a checkpoint. */
  private final class SlowWriter implements StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID + 1;
    }

    @Override
    public Object execute(Execution execution) {
      return "executed";
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              return new Snapshot() {
                @Override
                public void writeTo(Path to) {
                  block();
                }

                @Override
                public void close() {}
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // The test blocks the checkpoint loop.
            }

            @Override
            public void restore(long instance, Path from) {}
          });
    }
  }

  @Test
  void theDirectoryStaysLockedWhileAMachineWritesACheckpoint() throws Exception {
    TestCluster cluster = new TestCluster(directory, 1, 1);
    cluster.groupOptions = group -> group.machine(new SlowWriter());
    try (cluster) {
      cluster.startFounders();
      cluster.master(); // A master entry was executed, so a checkpoint can be taken.
      var _ = cluster.node(1).control().local().checkpoint(0);
      closeWhileBlocked(cluster);
      assertTrue(report().contains("SlowWriter"), report());
      IOException locked = assertThrows(IOException.class, () -> cluster.start(1));
      assertTrue(
          locked.getMessage().contains("already uses the data directory"), locked.getMessage());

      released.countDown();
      assertTrue(returned.await(30, TimeUnit.SECONDS));
      cluster.groupOptions = group -> group;
      await(() -> cluster.starts(1));
      assertEquals(Status.OK, cluster.propose(1, "in the next life").status());
    }
  }

  @Test
  void closeWaitsForCodeThatReturnsInTime() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1).startFounders()) {
      CompletableFuture<ProposeResult> result = new CompletableFuture<>();
      cluster
          .node(1)
          .propose(
              0,
              bytes("first"),
              answer -> {
                released.countDown();
                block();
                result.complete(answer);
              });
      assertTrue(entered.await(30, TimeUnit.SECONDS));
      assertTrue(cluster.node(1).close(Duration.ofMinutes(1)));
      assertEquals(Status.OK, result.join().status());
      assertEquals(List.of(), logged.list);
    }
  }
}
