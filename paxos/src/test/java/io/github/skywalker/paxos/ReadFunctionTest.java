package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** A function that reads from a machine runs between two executions. */
@VirtualTime
final class ReadFunctionTest {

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

  @Test
  void theFunctionSeesAllAcknowledgedProposals() throws Exception {
    for (int i = 0; i < 20; i++) {
      int at = 1 + i % 3;
      int reader = 1 + (i + 1) % 3;
      assertEquals(Status.OK, cluster.propose(at, "value " + i).status());
      List<String> executed = cluster.machine(reader).executed;
      int seen =
          LocalReplica.of(cluster.node(reader), 0)
              .read(ReadConsistency.LINEARIZABLE, executed::size)
              .get(30, TimeUnit.SECONDS);
      assertEquals(i + 1, seen);
    }
  }

  @Test
  void anExceptionOfTheFunctionReachesTheCaller() throws Exception {
    IllegalStateException fault = new IllegalStateException("no such account");
    CompletableFuture<Object> answer =
        LocalReplica.of(cluster.node(2), 0)
            .read(
                ReadConsistency.LINEARIZABLE,
                () -> {
                  throw fault;
                });
    ExecutionException thrown =
        assertThrows(ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS));
    assertSame(fault, thrown.getCause());
    assertEquals(Status.OK, cluster.propose(2, "the group continues").status());
  }

  /** The groups that a node does not host are refused as for other calls. */
  @Test
  void aReadFromAnUnknownGroupFails() {
    CompletableFuture<String> answer =
        LocalReplica.of(cluster.node(1), 77).read(ReadConsistency.LOCAL, () -> "");
    ExecutionException thrown =
        assertThrows(ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS));
    assertEquals(
        Status.INVALID_NODE, assertInstanceOf(NodeException.class, thrown.getCause()).status());
  }
}
