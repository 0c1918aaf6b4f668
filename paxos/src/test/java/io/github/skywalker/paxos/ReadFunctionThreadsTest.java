package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Functions of reads beside machines that run or block on their own threads. */
@Tag("extended")
@Tag("real-time")
final class ReadFunctionThreadsTest {

  private static final String SHORT_TIMEOUT = "short-timeout";

  @TempDir Path directory;

  private TestCluster cluster;

  @BeforeEach
  void start(TestInfo test) throws Exception {
    cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions = node -> node.lease(Duration.ofMillis(400));
    if (test.getTags().contains(SHORT_TIMEOUT)) {
      cluster.groupOptions = group -> group.proposeTimeout(Duration.ofSeconds(2));
    }
    cluster.startFounders();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /**
   * Two numbers that differ only during an execution. Plain fields, as in a machine without locks.
   */
  private static final class Pair implements StateMachine {
    private int first;
    private int second;

    @Override
    public int machineId() {
      return 1002;
    }

    @Override
    public @Nullable Object execute(Execution execution) {
      first++;
      LockSupport.parkNanos(10_000); // Long enough for a read on a wrong thread.
      second++;
      return null;
    }
  }

  @Test
  void noExecutionRunsDuringARead() throws Exception {
    Pair pair = new Pair();
    cluster.stop(1);
    cluster.groupOptions = group -> group.machine(pair);
    cluster.start(1);
    cluster.catchUp(1);
    cluster.stop(2);
    cluster.groupOptions = group -> group.machine(new Pair());
    cluster.start(2);
    cluster.stop(3);
    cluster.start(3);
    for (int id = 1; id <= 3; id++) {
      cluster.node(id).ready().get(30, TimeUnit.SECONDS);
    }
    ProposeOptions toPair = ProposeOptions.DEFAULT.withMachine(1002);
    await(() -> cluster.node(1).propose(0, bytes("first"), toPair).join().status() == Status.OK);
    ReadConsistency[] kinds = ReadConsistency.values();
    CompletableFuture<ProposeResult> last = new CompletableFuture<>();
    for (int i = 0; i < 2_000; i++) {
      last = cluster.node(1).propose(0, bytes("next"), toPair);
      if (i % 10 == 0) {
        assertEquals(
            0,
            LocalReplica.of(cluster.node(1), 0)
                .read(kinds[i / 10 % kinds.length], () -> pair.first - pair.second)
                .get(30, TimeUnit.SECONDS));
      }
    }
    assertEquals(Status.OK, last.get(30, TimeUnit.SECONDS).status());
  }

  @Test
  @Tag(SHORT_TIMEOUT)
  void aReadBehindABlockedMachineTimesOut() throws Exception {
    int node = cluster.master();
    CompletableFuture<?> blocked = blockMachineAt(node, "blocks");
    CompletableFuture<String> answer =
        LocalReplica.of(cluster.node(node), 0)
            .read(ReadConsistency.LINEARIZABLE, () -> "too early");
    ExecutionException thrown =
        assertThrows(ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS));
    assertEquals(Status.TIMEOUT, assertInstanceOf(NodeException.class, thrown.getCause()).status());
    cluster.machine(node).release();
    blocked.get(30, TimeUnit.SECONDS);
  }

  /** Proposes a value, and waits until the machine of the node is blocked in its execution. */
  private CompletableFuture<?> blockMachineAt(int node, String value) {
    cluster.machine(node).hold();
    CompletableFuture<?> answer = cluster.node(node).propose(0, bytes(value));
    await(() -> cluster.machine(node).wasBlocked);
    return answer;
  }

  private long waitingReads() {
    return cluster.node(1).statistics().queues().stream()
        .filter(queue -> queue.name().equals("reads"))
        .mapToLong(NodeStatistics.Queue::size)
        .sum();
  }

  @Test
  void readsBehindAFaultyMachineFailAndFreeTheirPlaces() throws Exception {
    CompletableFuture<?> fails = blockMachineAt(1, "fail");
    CompletableFuture<String> answer =
        LocalReplica.of(cluster.node(1), 0)
            .read(ReadConsistency.LINEARIZABLE, () -> "half executed");
    await(() -> waitingReads() == 1);
    cluster.machine(1).release();
    fails.get(30, TimeUnit.SECONDS);
    assertThrows(ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS));
    await(() -> waitingReads() == 0);
  }
}
