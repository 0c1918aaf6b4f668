package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing a node ends the calls of an operator that wait for other nodes. */
@VirtualTime
final class OpenCallsTest {

  @TempDir Path directory;

  private static void assertIsUnavailable(CompletableFuture<?> call) {
    assertTrue(call.isCompletedExceptionally(), "the call is open");
    Throwable failure = Throwables.getRootCause(call.handle((result, thrown) -> thrown).join());
    assertEquals(Status.UNAVAILABLE, assertInstanceOf(NodeException.class, failure).status());
  }

  @Test
  void callsEndWhenTheNodeCloses() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 2).startFounders()) {
      PaxosNode node = cluster.inside(1);
      await(() -> node.peers.admission.startOf(2) != null);
      cluster.world(2).drops = message -> message.hasControlRequest() || message.hasUpgrade();
      NodeControl other = node.control().on(2);
      List<CompletableFuture<?>> calls =
          List.of(other.checkpoint(0), node.control().finalizeUpgrade());

      cluster.stop(1);
      calls.forEach(OpenCallsTest::assertIsUnavailable);
      assertIsUnavailable(other.checkpoint(0));
    }
  }
}
