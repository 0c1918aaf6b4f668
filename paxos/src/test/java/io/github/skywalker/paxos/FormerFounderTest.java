package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.replicasOn;
import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Layout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A socket at the address of a founder that has left the catalog. */
@Tag("extended")
@Tag("real-time")
final class FormerFounderTest {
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
    await(() ->
        IntStream.range(0, 3).filter(place -> cluster.node(place).groups().contains(group)).count()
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
