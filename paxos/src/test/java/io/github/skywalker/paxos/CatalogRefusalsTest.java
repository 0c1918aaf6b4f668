package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The catalog says why it refuses a call of an operator. */
@VirtualTime
final class CatalogRefusalsTest {
  @TempDir Path directory;

  private static void assertRefused(String reason, Supplier<CompletableFuture<?>> call) {
    String message = assertThrows(RuntimeException.class, () -> call.get().join()).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void invalidNumbersAndNames() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      Catalog catalog = cluster.startFirst(3).catalog(0);
      assertRefused("replicas; got 0", () -> catalog.createGroup("a", ManagedCluster.TYPE, 0));
      assertRefused("missing", () -> catalog.setReplicas("missing", 3));
    }
  }

  @Test
  void aMoveNeedsAWorkingTargetAndAMajority() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.startFirst(3).catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();
      TestCluster.await(() -> cluster.node(0).formats().isFinalized());
      Layout layout = cluster.awaitSettled(0, settled -> settled.group("a").isPresent());
      int holder = cluster.placeOf(layout.group("a").orElseThrow().replicas().get(0).nodeId());
      int target = (holder + 1) % 3;
      int from = cluster.id(holder);
      int to = cluster.id(target);
      Node operator = cluster.node((holder + 2) % 3);
      Catalog catalog = operator.control().catalog();

      cluster.stop(target);
      TestCluster.await(() -> !operator.control().hears(to));
      assertRefused("is down", () -> catalog.moveReplica("a", from, to));

      cluster.start(target).ready().join();
      cluster.stop(holder);
      TestCluster.await(() -> operator.control().hears(to) && !operator.control().hears(from));
      assertRefused("no majority", () -> catalog.moveReplica("a", from, to));
    }
  }
}
