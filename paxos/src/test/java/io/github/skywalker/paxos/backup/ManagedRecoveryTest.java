package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.backup.ManagedCalls.append;
import static io.github.skywalker.paxos.backup.ManagedCalls.assertRefused;
import static io.github.skywalker.paxos.backup.ManagedCalls.bytes;
import static io.github.skywalker.paxos.backup.ManagedCalls.valuesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups and catalogs of managed clusters that have lost their majorities. */
@VirtualTime
final class ManagedRecoveryTest {

  @TempDir Path directory;

  private ManagedCluster cluster;

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory, 5);
    cluster.groupOptions = group -> group.keptInstances(0).keptCheckpoints(1);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private List<Integer> placesOf(Layout layout, String name) {
    return layout.group(name).orElseThrow().replicas().stream()
        .map(replica -> cluster.placeOf(replica.nodeId()))
        .toList();
  }

  @Test
  void aGroupIsRecoveredInARunningClusterAndItsLostMemberReturns() throws IOException {
    cluster.startFirst(3);
    // A new group avoids a node until that has reported its vote in the catalog.
    cluster.awaitLayout(
        0, all -> all.groups().get(0).replicas().stream().allMatch(Layout.Replica::isVoting));
    int former = cluster.catalog(0).createGroup("a", TYPE, 2).join();
    int single = cluster.catalog(0).createGroup("single", TYPE, 1).join();
    int wide = cluster.catalog(0).createGroup("wide", TYPE, 3).join();
    Layout before = cluster.awaitSettled(0, layout -> true);
    int survivor = placesOf(before, "a").get(0);
    int lost = placesOf(before, "a").get(1);
    int other = placesOf(before, "single").get(0);
    Node node = cluster.node(survivor);
    append(node, former, "old");
    node.control().local().checkpoint(former).join();
    append(node, former, "survivor's");
    append(cluster.node(lost), former, "lost's");
    assertRefused("has a majority", () -> cluster.catalog(other).recoverGroup(former).join());
    assertRefused(
        "no group with the id", () -> cluster.catalog(other).recoverGroup(Catalog.GROUP).join());

    try (VirtualClient client = VirtualClient.connect(cluster.address(other))) {
      assertEquals(Status.OK, client.group("a").propose(bytes("client's")).join().status());
      int lostId = cluster.id(lost);
      cluster.stop(lost);
      List<Catalog.Outage> outages =
          Wait.seconds(30)
              .until(() -> cluster.catalog(other).outages().join(), found -> !found.isEmpty());
      assertEquals(List.of("a"), outages.stream().map(Catalog.Outage::name).toList());
      assertEquals(node.self().nodeId(), outages.get(0).survivor());

      int recovered = cluster.catalog(other).recoverGroup(former).join();
      assertTrue(recovered > wide);
      append(node, recovered, "new");
      cluster.awaitLayout(other, layout -> !layout.group("a").orElseThrow().lacksReplicas());
      Wait.seconds(30).until(() -> !node.groups().contains(former));

      cluster.catalog(other).pauseMoves().join();
      cluster.start(lost).ready().join();
      Wait.seconds(30).until(() -> !cluster.node(lost).groups().contains(former));
      assertEquals(lostId, cluster.id(lost));
      assertEquals(
          Status.INVALID_NODE, cluster.node(lost).propose(former, bytes("late")).join().status());
      assertEquals(Status.OK, client.group("a").propose(bytes("again")).join().status());
    }

    // The copy is made only once.
    cluster.stop(survivor);
    cluster.start(survivor).ready().join();
    assertEquals("old,survivor's,lost's,client's,new,again", valuesOf(cluster.node(survivor), "a"));

    cluster.stop(other);
    Wait.seconds(30)
        .until(() ->
            cluster.catalog(lost).outages().join().stream()
                .anyMatch(outage -> outage.group() == single));
    assertRefused("no running node has", () -> cluster.catalog(lost).recoverGroup(single).join());
  }

  @Test
  void aGroupIsNotRecoveredWhileARunningMemberLacksItsReplica() throws IOException {
    cluster.startFirst(3);
    int pair = cluster.catalog(0).createGroup("pair", TYPE, 2).join();
    List<Integer> places = placesOf(cluster.awaitSettled(0, layout -> true), "pair");
    int asked = places.get(0);
    append(cluster.node(asked), pair, "old");
    cluster.stop(places.get(1));
    cluster.awaitLayout(asked, layout -> !layout.nodes().stream().allMatch(Layout.Host::isUp));
    cluster.groupOptions =
        group -> {
          throw new IllegalStateException("The storage of the machine is not mounted");
        };
    cluster.start(places.get(1));
    cluster.awaitLayout(asked, layout -> layout.nodes().stream().allMatch(Layout.Host::isUp));

    // Until the first heartbeat after the restart, the former replica counts as a vote.
    Wait.seconds(30)
        .untilAsserted(() ->
            assertRefused(
                "has not opened", () -> cluster.catalog(asked).recoverGroup(pair).join()));
  }

  private Path export(int place) throws IOException {
    Path file = Files.createTempDirectory(directory, "export").resolve("catalog");
    CatalogRecovery.export(cluster.dataDirectory(place), file);
    return file;
  }

  @Test
  void aCatalogIsRecoveredFromItsFollowerAndLostNodesAreRefused() throws IOException {
    cluster.startFirst(4);
    cluster.catalog(0).pauseMoves().join();
    int living = cluster.catalog(0).createGroup("living", TYPE, 1).join();
    for (int place = 0; place < 4; place++) {
      cluster.node(place).control().catalog().checkpoint(Catalog.GROUP).join();
    }
    int wide = cluster.catalog(0).createGroup("wide", TYPE, 4).join();
    append(cluster.node(0), living, "living");
    append(cluster.node(3), wide, "wide");
    Layout before = cluster.awaitSettled(0, layout -> true);

    // Two of the three members of the catalog are lost, and one of them learns more than the
    // others.
    List<Integer> lost =
        placesOf(before, "").stream()
            .filter(place -> !placesOf(before, "living").contains(place))
            .limit(2)
            .toList();
    List<Integer> remaining =
        IntStream.range(0, 4).filter(place -> !lost.contains(place)).boxed().toList();
    List<Integer> remainingIds = remaining.stream().map(cluster::id).sorted().toList();
    assertRefused("lock", () -> export(remaining.get(0)));
    cluster.stop(remaining.get(0));
    cluster.catalog(remaining.get(1)).createGroup("known to one", TYPE, 1).join();
    cluster.stop(remaining.get(1));
    int missed = cluster.catalog(lost.get(0)).createGroup("missed", TYPE, 1).join();
    cluster.close();

    List<Path> exports = List.of(export(remaining.get(0)), export(remaining.get(1)));
    CatalogRecovery recovery = CatalogRecovery.of(exports);
    assertEquals(remainingIds, recovery.remainingNodes());
    assertEquals(2, recovery.lostNodes().size());
    assertFalse(recovery.catalogHasMajority());
    assertTrue(recovery.groupsWithoutMajority().contains("wide"));
    assertFalse(recovery.groupsWithoutMajority().contains("living"));
    assertRefused("None of the files", () -> recovery.applyTo(cluster.dataDirectory(lost.get(0))));
    assertRefused("second file", () -> CatalogRecovery.of(List.of(exports.get(0), exports.get(0))));
    assertRefused(
        "not an exported catalog",
        () ->
            CatalogRecovery.of(List.of(Files.writeString(directory.resolve("text"), "some text"))));
    assertRefused(
        "recover-catalog", () -> Restore.fromSurvivors(List.of(cluster.dataDirectory(0))).close());
    recovery.applyTo(cluster.dataDirectory(remaining.get(0)));
    CatalogRecovery.of(List.of(exports.get(1), exports.get(0)))
        .applyTo(cluster.dataDirectory(remaining.get(1)));

    for (int place = 0; place < 4; place++) {
      cluster.start(place);
    }
    Node node = cluster.node(remaining.get(0));
    Catalog catalog = node.control().catalog();
    Layout after =
        cluster.awaitLayout(
            remaining.get(0),
            layout -> layout.group("living").filter(group -> group.master() != 0).isPresent());
    assertEquals(recovery.clusterId(), after.clusterId());
    assertNotEquals(before.clusterId(), after.clusterId());
    assertTrue(after.group("known to one").isPresent());
    assertEquals("living", valuesOf(node, "living"));
    assertTrue(catalog.createGroup("later", TYPE, 2).join() > missed);
    assertRefused("no group with the name", () -> catalog.findGroup("missed").join());

    // The lost nodes have a majority of the former catalog, and remain a cluster of their own.
    cluster.catalog(lost.get(0)).deleteLostGroup("living", Set.copyOf(remainingIds)).join();
    cluster.awaitLayout(lost.get(0), layout -> layout.group("living").isEmpty());
    assertEquals(2, catalog.layout().nodes().stream().filter(Layout.Host::isUp).count());
    cluster.loseDisk(lost.get(0));
    cluster.loseDisk(lost.get(1));
    assertEquals("living", valuesOf(node, "living"));

    Wait.seconds(30)
        .until(() ->
            catalog.outages().join().stream()
                .anyMatch(outage -> outage.group() == wide && outage.survivor() != 0));
    cluster.awaitLayout(
        remaining.get(0),
        layout ->
            layout.group("wide").orElseThrow().replicas().stream()
                    .filter(Layout.Replica::isVoting)
                    .count()
                == 2);
    catalog.recoverGroup(wide, cluster.stoppedNodes(remaining.get(0))).join();
    catalog.resumeMoves().join();
    cluster.start(lost.get(0));
    cluster.awaitLayout(
        remaining.get(0), layout -> layout.group("").orElseThrow().replicas().size() == 3);
    cluster.node(lost.get(0)).ready().join();
    assertEquals("wide", valuesOf(cluster.node(lost.get(0)), "wide"));
    assertEquals("living", valuesOf(cluster.node(lost.get(0)), "living"));

    cluster.close();
    assertRefused(
        "was started after", () -> recovery.applyTo(cluster.dataDirectory(remaining.get(0))));
  }
}
