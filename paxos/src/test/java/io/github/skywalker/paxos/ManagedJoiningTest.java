package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.replicasOn;
import static io.github.skywalker.paxos.ManagedGroupsTest.statusOf;
import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that join and leave a managed cluster. */
@Tag("extended")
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

  @Test
  void aFounderThatHasLeftTheCatalogIsNotDialled() throws IOException {
    cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofMillis(300));
    cluster.startFirst(4);
    int group = cluster.catalog(0).createGroup("a", TYPE, 4).join();
    cluster.catalog(0).setReplicas("a", 2).join();
    int founder = cluster.id(3);
    cluster.catalog(0).drain(founder).join();
    cluster.awaitSettled(
        0,
        layout ->
            replicasOn(layout, founder) == 0
                && layout.group("a").orElseThrow().replicas().size() == 2);
    cluster.stop(3);
    for (int place = 0; place < 3; place++) {
      cluster.awaitLayout(place, layout -> layout.nodes().size() == 3);
    }
    await(
        () ->
            IntStream.range(0, 3)
                    .filter(place -> cluster.node(place).groups().contains(group))
                    .count()
                == 2);
    // Each node has checked the catalog since the removal when it has opened a later group.
    cluster.catalog(0).createGroup("later", TYPE, 3).join();
    cluster.awaitSettled(0, layout -> true);

    try (ServerSocketChannel formerAddress = ServerSocketChannel.open()) {
      formerAddress.bind(
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), Address.parse(cluster.address(3)).port()));
      formerAddress.configureBlocking(false);
      cluster.catalog(0).setReplicas("a", 3).join();
      cluster.awaitSettled(0, layout -> layout.group("a").orElseThrow().replicas().size() == 3);
      assertNull(formerAddress.accept());
    }

    cluster.start(3);
    cluster.awaitLayout(
        0, layout -> layout.nodes().stream().filter(Layout.Host::isUp).count() == 4);
  }
}
