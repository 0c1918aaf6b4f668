package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.ManagedGroupsTest.statusOf;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managed clusters with witnesses. Rules W6 to W9. */
@VirtualTime
final class ManagedWitnessTest {
  private static final int WITNESS = 2;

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
  void aClientOfTheWitnessWritesWhileEachFullZoneIsLostInTurn() throws IOException {
    cluster.witnesses = Set.of(WITNESS);
    cluster.startFirst(3);
    int group = cluster.catalog(0).createGroup("list", TYPE, 3).join();
    Layout layout = cluster.awaitSettled(WITNESS, each -> each.group("list").isPresent());
    assertTrue(layout.isWitness(cluster.id(WITNESS)));
    assertFalse(layout.isWitness(cluster.id(0)));

    try (VirtualClient client =
        VirtualClient.connect(Duration.ofSeconds(60), cluster.address(WITNESS))) {
      VirtualClient.Group list = client.group("list");
      for (int lost = 0; lost < WITNESS; lost++) {
        cluster.stop(lost);
        assertEquals(Status.OK, list.propose(bytes("without " + lost)).join().status());
        if (lost == 0) {
          // The witness now holds the only second copy of the value.
          cluster.stop(1);
          cluster.start(0);
          assertEquals("without 0", text(list.query(new byte[0]).join()));
          cluster.start(1);
        } else {
          cluster.start(lost);
        }
        cluster.awaitSettled(lost, each -> each.group("list").isPresent());
      }
    }

    assertEquals(
        "without 0,without 1",
        text(cluster.node(WITNESS).query(group, new byte[0], ReadConsistency.LINEARIZABLE).join()));
  }

  /** It has the state of the catalog, but gets no digests of the full members. Rule I10. */
  @Test
  void aWitnessMayStopWithoutAComparison() throws IOException {
    cluster.witnesses = Set.of(WITNESS);
    cluster.startFirst(3);
    cluster.catalog(0).createGroup("list", TYPE, 3).join();
    cluster.awaitSettled(WITNESS, each -> each.group("list").isPresent());

    Wait.seconds(10)
        .until(
            () -> cluster.node(WITNESS).control().checkStop(cluster.id(WITNESS)).join(),
            StopCheck::isSafe);
  }

  @Test
  void witnessesDoNotTakeThePlacesOfTheFirstTwoFullNodes() throws IOException {
    cluster.witnesses = Set.of(1, WITNESS);
    cluster.startFirst(3);
    Catalog catalog = cluster.catalog(0);
    assertEquals(1, catalog.layout().group("").orElseThrow().replicas().size());
    assertEquals(Status.UNAVAILABLE, statusOf(catalog.createGroup("pair", TYPE, 2)));

    cluster.start(3);
    cluster.awaitSettled(0, layout -> layout.group("").orElseThrow().replicas().size() == 3);
    catalog.createGroup("pair", TYPE, 2).join();
    cluster.awaitSettled(0, layout -> layout.group("pair").isPresent());
    // A late heartbeat makes the call fail with UNAVAILABLE.
    Wait.slowly(45, "the refusal of the move")
        .until(
            () -> statusOf(catalog.moveReplica("pair", cluster.id(3), cluster.id(WITNESS))),
            Status.CONFLICT::equals);
    assertEquals(Status.INVALID_NODE, statusOf(catalog.preferZone("pair", Optional.of("zone-2"))));
  }

  @Test
  void witnessesAloneFoundNoCluster() throws IOException {
    cluster.witnesses = new TreeSet<>(List.of(0, 1, WITNESS));
    for (int place : cluster.witnesses) {
      cluster.start(place);
    }
    for (int place : cluster.witnesses) {
      cluster.awaitLayout(
          place, layout -> layout.notes().toString().contains("all of them are witnesses"));
    }
  }
}
