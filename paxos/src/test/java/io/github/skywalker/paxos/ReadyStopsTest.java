package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the readiness of whole nodes with the approval of their stops. Rule I8. */
@VirtualTime
@Tag("extended")
final class ReadyStopsTest {
  private ManagedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    for (int place = 0; place < 3; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    cluster.startFirst(3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private boolean mayStop(int place) {
    return cluster.node(place).control().checkStop(cluster.id(place)).join().isSafe();
  }

  @Test
  void aNodeWithoutOtherGroupsIsUnreadyWhileTheCatalogMissesItsVote() throws IOException {
    HookedWorld world = cluster.worlds.get(0);
    Node full = cluster.node(0);
    VirtualBed.pass(Duration.ofSeconds(15)); // The faults of a new group are expected.
    world.full = true;
    Wait.seconds(10)
        .until(() -> {
          cluster.catalog(1).pauseMoves().join();
          cluster.catalog(1).resumeMoves().join();
          return stateOfCatalog(full) == State.PAUSED;
        });

    assertFalse(full.health().isReady());
    assertTrue(cluster.node(1).health().isReady());
    world.full = false;
    Wait.seconds(30).until(full::health, Health::isReady);
    Wait.seconds(10).until(() -> mayStop(1));
  }

  private static State stateOfCatalog(Node node) {
    return node.replica(Catalog.GROUP).orElseThrow().report().state();
  }

  @Test
  void aMemberThatHasMissedTheCreationOfItsOnlyGroupIsReadyOnlyWithThatGroup() throws IOException {
    ClusterControl control = cluster.node(1).control();
    Wait.seconds(30).until(() -> control.moveMaster(Catalog.GROUP, cluster.id(1)).join().isOk());
    cluster.worlds.get(0).drops = message -> message.getGroup() == Catalog.GROUP;
    int group = cluster.catalog(1).createGroup("g", ManagedCluster.TYPE, 3).join();
    cluster.stop(0);
    VirtualBed.pass(Duration.ofSeconds(15)); // The faults of a new group are expected.
    assertEquals(3, cluster.node(1).replica(group).orElseThrow().membership().members().size());

    cluster.worlds.put(0, new HookedWorld());
    cluster.start(0).ready().join();

    assertTrue(cluster.node(0).groups().contains(group));
  }

  /** One of the exceptions in the manual. */
  @Test
  void besideACutLinkAllNodesAreReadyAndOnlyCheckStopRefuses() {
    cluster.catalog(0).createGroup("g", ManagedCluster.TYPE, 3).join();
    int first = cluster.id(0);
    int second = cluster.id(1);
    cluster.worlds.get(0).losesTo = node -> node == second;
    cluster.worlds.get(1).losesTo = node -> node == first;

    Wait.slowly(60, "a refusal").until(() -> !mayStop(2));
    Wait.slowly(60, "ready nodes")
        .until(() -> cluster.runningNodes().stream().allMatch(node -> node.health().isReady()));
    assertFalse(mayStop(2));
  }
}
