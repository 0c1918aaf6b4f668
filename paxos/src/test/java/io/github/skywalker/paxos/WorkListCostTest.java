package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.Probe;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the groups that the controllers with a work list visit on three nodes. */
@VirtualTime
@Tag("extended")
final class WorkListCostTest {
  private final Set<Integer> visited = new HashSet<>();
  private final List<String> missed = new ArrayList<>();

  @Test
  void onlyTheCatalogAndTheChangedGroupAreVisited(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.probe =
          new Probe() {
            @Override
            public void visited(String list, int group) {
              visited.add(group);
            }

            @Override
            public void missed(String list, int group) {
              missed.add(list + " " + group);
            }
          };
      for (int place = 0; place < 3; place++) {
        cluster.worlds.put(place, new HookedWorld());
      }
      cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
      Catalog catalog = cluster.startFirst(3).catalog(0);
      for (int i = 0; i < 100; i++) {
        catalog.createGroup("g" + i, ManagedCluster.TYPE, 3).join();
      }
      VirtualBed.pass(Duration.ofSeconds(30)); // The masters are balanced meanwhile.

      visited.clear();
      VirtualBed.pass(Duration.ofMinutes(1));
      try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
        assertEquals(Status.OK, client.group("g7").propose(new byte[1]).join().status());
      }
      VirtualBed.pass(Duration.ofSeconds(1));
      assertEquals(Set.of(Catalog.GROUP), visited);

      int created = catalog.createGroup("new", ManagedCluster.TYPE, 1).join();
      VirtualBed.pass(Duration.ofMillis(400)); // Ends before the balancer reacts.
      assertEquals(Set.of(Catalog.GROUP, created), visited);
      assertEquals(List.of(), missed);
    }
  }
}
