package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The time that a node announces for the replacement of another one. Rule G5. */
@Tag("extended")
@VirtualTime
final class ReplacementTimeTest {
  @TempDir Path directory;

  @Test
  void theAnnouncedTimeHoldsIfTheMasterOfTheCatalogHasRestartedDuringTheOutage()
      throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 4)) {
      cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofSeconds(60));
      cluster.startFirst(4).catalog(0).createGroup("orders", ManagedCluster.TYPE, 3).join();
      Layout.Group orders = cluster.awaitSettled(0, all -> true).group("orders").orElseThrow();
      int place = orders.hasMember(cluster.id(3)) ? 3 : 2;
      int down = cluster.id(place);
      cluster.stop(place);
      VirtualBed.pass(Duration.ofSeconds(30));
      cluster.stop(1);
      VirtualBed.pass(Duration.ofSeconds(1));
      Node restarted = cluster.start(1);
      VirtualBed.pass(Duration.ofSeconds(5));
      ControlResult moved = restarted.control().moveMaster(Catalog.GROUP, cluster.id(1)).join();
      assertEquals(Status.OK, moved.status(), moved::detail);
      VirtualBed.pass(Duration.ofSeconds(2));

      Duration announced =
          cluster.catalog(0).layout().nodes().stream()
              .filter(host -> host.member().nodeId() == down)
              .flatMap(host -> host.absence().flatMap(Layout.Absence::untilReplacement).stream())
              .findFirst()
              .orElseThrow();

      long from = VirtualBed.current().clock().nanos();
      Predicate<Layout> isReplaced = all -> !all.group("orders").orElseThrow().hasMember(down);
      assertFalse(isReplaced.test(cluster.catalog(0).layout()));
      Wait.seconds(120).until(() -> cluster.catalog(0).layout(), isReplaced);
      long taken = VirtualBed.current().clock().nanos() - from;
      assertEquals(taken / 1e9, announced.toMillis() / 1e3, 5);
    }
  }
}
