package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master that an operator has moved stays, or the answer says why not. */
@VirtualTime
final class MovedMasterTest {
  @TempDir Path directory;

  @Test
  void staticGroupsStayUntilTheMastersAreShared() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.groups = 3;
      cluster.startFounders();
      Wait.seconds(30).until(() -> leaders(cluster) == 3);
      for (int group = 0; group < 3; group++) {
        assertEquals(Status.OK, cluster.node(1).control().moveMaster(group, 2).join().status());
      }

      Wait.seconds(15)
          .throughout(() -> IntStream.range(0, 3).allMatch(group -> cluster.master(group) == 2));

      cluster.node(1).control().shareMasters().join();
      Wait.seconds(30).until(() -> leaders(cluster) == 3);
    }
  }

  @Test
  void managedGroupsStayUnlessTheyPreferAnotherZone() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      Catalog catalog = cluster.startFirst(3).catalog(0);
      int[] groups =
          IntStream.range(0, 3)
              .map(i -> catalog.createGroup("g" + i, ManagedCluster.TYPE, 3).join())
              .toArray();
      cluster.awaitSettled(0, all -> all.groups().size() == 4);
      for (int group : groups) {
        assertEquals(Status.OK, move(cluster, group).status());
      }
      Wait.seconds(5).until(() -> ledBy(catalog, cluster.id(1)) == 3);

      Wait.seconds(10).throughout(() -> ledBy(catalog, cluster.id(1)) == 3);

      catalog.preferZone("g0", Optional.of("zone-0")).join();
      Wait.seconds(30).until(() -> ledBy(catalog, cluster.id(1)) == 2);
      String detail = move(cluster, groups[0]).detail();
      assertTrue(detail.contains("the group will move again, because it prefers"), detail);
    }
  }

  private static long leaders(TestCluster cluster) {
    return IntStream.range(0, 3).map(cluster::master).distinct().count();
  }

  private static ControlResult move(ManagedCluster cluster, int group) {
    return cluster.node(2).control().moveMaster(group, cluster.id(1)).join();
  }

  private static long ledBy(Catalog catalog, int node) {
    return catalog.layout().groups().stream()
        .filter(group -> group.id() != Catalog.GROUP)
        .map(Layout.Group::master)
        .filter(master -> master == node)
        .count();
  }
}
