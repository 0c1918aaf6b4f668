package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients and nodes as senders, with real sockets. Rules J5, Q9. */
@Tag("real-time")
final class SendersTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  @TempDir Path directory;
  private ManagedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Founds a cluster of one node with the group "a", and returns its id. */
  private String found() throws IOException {
    cluster.startFirst(1).catalog(0).createGroup("a", TYPE, 1).join();
    return cluster.catalog(0).layout().clusterId();
  }

  @Test
  void aClientUsesAnotherClusterAtItsAddressOnlyWhenItIsToldTo() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    String former = found();
    try (Client client = Client.builder(cluster.address(0)).timeout(PATIENT).connect()) {
      RemoteGroup group = client.group("a");
      assertEquals(Status.OK, group.propose(bytes("former")).join().status());
      assertEquals(former, client.clusterId());

      cluster.loseDisk(0);
      String next = found();
      CompletableFuture<ProposeResult> held = group.propose(bytes("held"));
      await(() -> client.otherClusters().equals(Map.of(Address.parse(cluster.address(0)), next)));

      assertThrows(IllegalArgumentException.class, () -> client.followCluster(" "));
      client.followCluster(next);
      assertEquals(Status.OK, group.propose(bytes("next")).join().status());
      assertNotEquals(Status.OK, held.join().status());
      assertEquals("next", text(group.query(new byte[0]).join()));
      assertEquals(Map.of(), client.otherClusters());
    }
    try (Client pinned = Client.builder(cluster.address(0)).clusterId(former).start()) {
      await(() -> !pinned.otherClusters().isEmpty());
      assertEquals(former, pinned.clusterId());
    }
  }

  private static long admitted(int count, Supplier<CompletableFuture<ProposeResult>> proposal) {
    return Stream.generate(proposal).limit(count).filter(result -> !result.isDone()).count();
  }

  @Test
  @Tag("extended")
  void aGroupWithoutAMajorityLeavesPlacesForOthers() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.groupOptions = group -> group.maxPendingProposals(100);
    cluster.startFirst(3).catalog(0).createGroup("healthy", TYPE, 3).join();
    int dead = cluster.catalog(0).createGroup("dead", TYPE, 2).join();
    int healthy = cluster.catalog(0).findGroup("healthy").join();
    int[] holders =
        cluster.awaitSettled(0, layout -> true).groups().stream()
            .filter(group -> group.id() == dead)
            .flatMap(group -> group.replicas().stream())
            .mapToInt(replica -> cluster.placeOf(replica.nodeId()))
            .toArray();
    Node node = cluster.node(holders[0]);
    ProposeOptions patient = ProposeOptions.DEFAULT.withTimeout(PATIENT);
    try (Client client = Client.builder(cluster.address(holders[0])).timeout(PATIENT).connect()) {
      assertEquals(Status.OK, client.group("dead").propose(bytes("opens")).join().status());
      cluster.stop(holders[1]);

      assertEquals(100, admitted(200, () -> node.propose(dead, new byte[1], patient)));
      assertEquals(1 << 16, admitted(70_000, () -> client.group("dead").propose(new byte[1])));
      assertEquals(Status.OK, node.propose(healthy, bytes("node"), patient).join().status());
      assertEquals(Status.OK, client.group("healthy").propose(bytes("client")).join().status());
      String refusal = client.group("dead").propose(new byte[1]).join().detail();
      assertTrue(refusal.contains("65536 proposals to group \"dead\" with"), refusal);
    }
  }
}
