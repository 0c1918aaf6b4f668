package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The text of an operation states what has happened. */
@VirtualTime
final class OperationTextsTest {
  @TempDir Path directory;

  private static String run(Node door, String operation, String... words) {
    Request request = new Request(Operations.named(operation), List.of(words), 0);
    CompletableFuture<Report> report = request.runThrough(door);
    Wait.seconds(120).until(report::isDone, isDone -> isDone);
    return request.show(report.join()) + request.complaint(report.join());
  }

  @Test
  void moveMasterTellsAMoveFromAMemberThatLeadsAlready() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.groupOptions = group -> group.balanceMaster(false);
      cluster.startFirst(3).catalog(0).createGroup("orders", ManagedCluster.TYPE, 3).join();
      Layout.Group orders = cluster.awaitSettled(0, all -> true).group("orders").orElseThrow();
      String next = cluster.address((cluster.placeOf(orders.master()) + 1) % 3);

      assertEquals(
          "node " + next + " takes over group orders\n",
          run(cluster.node(0), "move-master", "orders", next));
      for (Node door : cluster.runningNodes()) {
        assertEquals(
            "node " + next + " is already the master of group orders\n",
            run(door, "move-master", "orders", next));
      }
    }
  }
}
