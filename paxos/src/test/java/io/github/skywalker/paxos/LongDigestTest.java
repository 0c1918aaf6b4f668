package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.StateComparisonTest.propose;
import static io.github.skywalker.paxos.StateComparisonTest.start;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A digest that blocks its thread. */
@Tag("real-time")
final class LongDigestTest {

  @TempDir Path directory;

  @Test
  void aLongDigestDoesNotDelayACheckpoint() throws Exception {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    SecondMachine slow = new SecondMachine();
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      start(cluster, 1, slow);
      slow.whileDigesting =
          () -> {
            begun.complete(true);
            released.join();
          };
      start(cluster, 2, new SecondMachine());
      start(cluster, 3, new SecondMachine());
      try {
        while (!begun.isDone()) {
          propose(cluster, 10);
        }
        assertTrue(cluster.node(1).control().local().checkpoint(0).get(30, TimeUnit.SECONDS) >= 10);
      } finally {
        released.complete(true);
      }
    }
  }
}
