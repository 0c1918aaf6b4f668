package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managed clusters in which code of the application or nodes fail. */
@VirtualTime
final class ManagedFaultsTest {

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

  private static void append(Node node, int group, String value) {
    ProposeResult result = node.propose(group, bytes(value)).join();
    assertEquals(Status.OK, result.status(), result.detail());
  }

  private int holderOf(String name) {
    return cluster.placeOf(
        cluster
            .awaitSettled(0, layout -> true)
            .group(name)
            .orElseThrow()
            .replicas()
            .get(0)
            .nodeId());
  }

  @Test
  void aNodeThatStartsDuringAnOutageKnowsThatItHasMissedTheBeginning() throws IOException {
    cluster.startFirst(4).awaitSettled(0, layout -> layout.nodes().size() == 4);
    int down = cluster.id(3);
    cluster.stop(3);
    assertFalse(awaitAbsence(0, down).mayBeOlder());

    cluster.stop(0);
    cluster.start(0).ready().join();

    assertTrue(awaitAbsence(0, down).mayBeOlder());
    assertFalse(awaitAbsence(1, down).mayBeOlder());
  }

  private Layout.Absence awaitAbsence(int place, int node) {
    Function<Layout, Optional<Layout.Absence>> absence =
        layout ->
            layout.nodes().stream()
                .filter(host -> host.member().nodeId() == node)
                .flatMap(host -> host.absence().stream())
                .findFirst();
    return absence
        .apply(cluster.awaitLayout(place, layout -> absence.apply(layout).isPresent()))
        .orElseThrow();
  }

  @Test
  void aClientNeverReachesTheDeletedGroupOfAName() throws IOException {
    Catalog catalog = cluster.startFirst(4).catalog(0);
    try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      VirtualClient.Group group = client.group("a");
      for (int round = 0; round < 8; round++) {
        int id = catalog.createGroup("a", TYPE, 1).join();
        String value = "value " + round;
        // The first proposal may belong to the session with the deleted group.
        Wait.seconds(30).until(() -> group.propose(bytes(value)).join().status() == Status.OK);
        assertEquals(
            value,
            text(cluster.node(0).query(id, new byte[0], ReadConsistency.LINEARIZABLE).join()));
        catalog.deleteGroup("a").join();
        List<CompletableFuture<byte[]>> reads =
            IntStream.range(0, 4)
                .mapToObj(place ->
                    cluster.node(place).query(id, new byte[0], ReadConsistency.LINEARIZABLE))
                .toList();
        reads.forEach(read -> assertThrows(CompletionException.class, read::join));
      }
    }
  }

  @Test
  void aGroupIsDeletedWhileItsOnlyNodeIsStoppedAndDrained() throws IOException {
    int group = cluster.startFirst(3).catalog(0).createGroup("a", TYPE, 1).join();
    append(cluster.node(0), group, "old");
    int holder = holderOf("a");
    int id = cluster.id(holder);
    cluster.stop(holder);
    Catalog catalog = cluster.catalog((holder + 1) % 3);
    catalog.deleteLostGroup("a", Set.of(id)).join();

    assertNotEquals(Status.OK, cluster.start(holder).propose(group, bytes("late")).join().status());
  }

  @Test
  void aReplacedReplicaThatHasHaltedCanBeOpenedAsANodeOfItsOwn() throws IOException {
    AtomicInteger faulty = new AtomicInteger(-1);
    cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofSeconds(3));
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int id, Replica replica, Event event, Ready ready) {
            if (faulty.compareAndSet(id, -1)) {
              throw new IllegalStateException("A step fails on one node");
            }
          }
        };
    IntStream.range(0, 4).forEach(place -> cluster.worlds.put(place, new HookedWorld()));
    int group = cluster.startFirst(4).catalog(0).createGroup("a", TYPE, 3).join();
    append(cluster.node(0), group, "old");
    append(cluster.node(0), group, "last");
    Node victim = cluster.node(holderOf("a"));
    LocalReplica.of(victim, group).readBarrier(ReadConsistency.LINEARIZABLE).join();
    faulty.set(group);
    var _ = victim.control().local().retireMaster(group);

    int sick =
        Wait.seconds(60)
            .until(
                () ->
                    IntStream.range(0, 4)
                        .filter(place -> Files.exists(setAside(place, group)))
                        .findAny(),
                OptionalInt::isPresent)
            .getAsInt();
    cluster.awaitSettled(sick, layout -> ManagedCluster.replicasOn(layout, cluster.id(sick)) == 0);
    Wait.seconds(30)
        .until(() -> cluster.node(sick).health().warnings().toString().contains("set aside in"));

    Member only = new Member(1, "127.0.0.1", TestBed.current().freePort());
    NodeOptions options =
        NodeOptions.builder()
            .self(only)
            .dataDirectory(setAside(sick, group))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .group(
                GroupOptions.builder(group)
                    .foundingMembers(List.of(only))
                    .machine(new ManagedCluster.ListMachine())
                    .build())
            .build();
    try (Node node = TestBed.current().start(options)) {
      node.ready().join();
      assertEquals(
          "old,last", text(node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join()));
    }
  }

  private Path setAside(int place, int group) {
    return cluster.dataDirectory(place).resolve("set-aside/" + group);
  }

  @Test
  void aNewClusterUsesTheNewestFormatAlsoOnNodesThatJoinLater() throws IOException {
    cluster.startFirst(3).start(3).ready().join();
    IntStream.range(0, 4).forEach(place -> assertTrue(cluster.node(place).formats().isFinalized()));
  }
}
