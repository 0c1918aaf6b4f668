package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedGroupsTest.statusOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that join and leave a managed cluster. */
@VirtualTime
final class ManagedJoiningTest {
  @TempDir Path directory;

  private ManagedCluster cluster;

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory, 4);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void emptyNodesAtAllJoinAddressesJoinTheLivingCluster() throws IOException {
    cluster.managedOptions = managed -> managed.foundingDelay(Duration.ofSeconds(2));
    cluster.startFirst(4);
    String id = cluster.catalog(3).layout().clusterId();
    for (int place = 0; place < 3; place++) {
      cluster.loseDisk(place);
    }
    for (int place = 0; place < 3; place++) {
      cluster.start(place);
    }
    for (int place = 0; place < 3; place++) {
      assertEquals(
          id, cluster.awaitLayout(place, layout -> !layout.clusterId().isEmpty()).clusterId());
    }
  }

  @Test
  void emptyNodesThatMayNotFoundWaitForAStoppedCluster() throws IOException {
    cluster.startFirst(4);
    String id = cluster.catalog(3).layout().clusterId();
    cluster.stop(3);
    cluster.managedOptions = managed -> managed.mayFound(false);
    for (int place = 0; place < 3; place++) {
      cluster.loseDisk(place);
    }
    for (int place = 0; place < 3; place++) {
      cluster.start(place);
    }
    cluster.awaitLayout(0, layout -> layout.notes().toString().contains("ManagedOptions.mayFound"));

    cluster.start(3);
    for (int place = 0; place < 3; place++) {
      assertEquals(
          id, cluster.awaitLayout(place, layout -> !layout.clusterId().isEmpty()).clusterId());
    }
  }

  @Test
  void aGroupIsFoundRightAfterAStart() throws IOException {
    cluster.start(3);
    CompletableFuture<Integer> neverJoined = cluster.catalog(3).findGroup("a");
    assertFalse(neverJoined.isDone());
    cluster.stop(3);
    assertEquals(Status.UNAVAILABLE, statusOf(neverJoined));

    int group = cluster.startFirst(3).catalog(0).createGroup("a", TYPE, 3).join();
    assertEquals(group, cluster.start(3).control().catalog().findGroup("a").join());
    cluster.stop(0);
    assertEquals(group, cluster.start(0).control().catalog().findGroup("a").join());
  }
}
