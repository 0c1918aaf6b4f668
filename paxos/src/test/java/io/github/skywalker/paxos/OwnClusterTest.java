package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ephemeral nodes with outdated names, and with clusters that end. Rules J11, J12. */
@VirtualTime
final class OwnClusterTest {
  /** All deployments use this name, as they do in separate namespaces. */
  private static final String NAME = "peers:7001";

  private final Deployment production = new Deployment();
  private final Deployment staging = new Deployment();
  private ManagedCluster cluster;

  private final class Deployment {
    /** The places to which the name leads. */
    final Set<Integer> records = new TreeSet<>();

    UnaryOperator<ManagedOptions.Builder> options = managed -> managed;

    void start(int... places) throws IOException {
      IntStream.of(places).forEach(records::add);
      cluster.managedOptions = managed -> options.apply(managed.ephemeral(true).join(NAME));
      for (int place : places) {
        world(place).resolves =
            name -> records.stream().map(each -> Address.parse(cluster.address(each))).toList();
        cluster.start(place);
      }
    }

    /** Returns the id of the cluster, when all these nodes are ready in it. */
    String startReady(int... places) throws IOException {
      start(places);
      return awaitReady(places);
    }
  }

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    cluster = new ManagedCluster(directory, 7);
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private HookedWorld world(int place) {
    return cluster.worlds.computeIfAbsent(place, none -> new HookedWorld());
  }

  private String clusterOf(int place) {
    return cluster.catalog(place).layout().clusterId();
  }

  private String awaitReady(int... places) {
    for (int place : places) {
      awaitHealth(place, "");
      assertEquals(clusterOf(places[0]), clusterOf(place));
    }
    return clusterOf(places[0]);
  }

  /** Waits until a node is unready for a reason, or ready if the reason is empty. */
  private void awaitHealth(int place, String reason) {
    Wait.slowly(30, "the health of place " + place)
        .until(
            cluster.node(place)::health,
            health -> health.isReady() == reason.isEmpty() && health.toString().contains(reason));
  }

  private void requireNoCluster(int... places) {
    Wait.slowly(3, "nodes without a cluster")
        .throughout(() -> IntStream.of(places).allMatch(place -> clusterOf(place).isEmpty()));
  }

  private int createGroupWithAValue() {
    int group = cluster.catalog(0).createGroup("g", ManagedCluster.TYPE, 3).join();
    assertEquals(Status.OK, cluster.node(0).propose(group, TestCluster.bytes("a")).join().status());
    return group;
  }

  private String read(int place, int group) {
    return ManagedCluster.text(
        cluster.node(place).query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  private void beginClose(int... places) {
    for (int place : places) {
      var _ = TestBed.current().inside(cluster.node(place)).closeAsync();
    }
  }

  private void delete(Deployment owner, int... places) {
    beginClose(places);
    IntStream.of(places).forEach(cluster::stop);
    IntStream.of(places).forEach(owner.records::remove);
  }

  @Test
  void nodesThatAnotherClusterCallsFoundTheirOwnWhenTheCallsEnd() throws IOException {
    String other = production.startReady(0, 1, 2);
    production.records.add(3);
    staging.start(3, 4, 5);
    requireNoCluster(3, 4, 5);
    awaitHealth(3, "calls it");

    production.records.remove(3);
    assertNotEquals(other, awaitReady(3, 4, 5));
  }

  @Test
  void nodesWithFixedAddressesDoNotJoinAnEphemeralCaller() throws IOException {
    String other = production.startReady(3, 4, 5);
    production.records.add(0);
    cluster.managedOptions = managed -> managed;
    for (int place = 0; place < 3; place++) {
      cluster.start(place);
    }
    requireNoCluster(0, 1, 2);

    production.records.remove(0);
    assertNotEquals(other, awaitReady(0, 1, 2));
  }

  @Test
  void aNodeWhoseNameLeadsToTwoClustersWaitsUntilOneIsLeft() throws IOException {
    staging.options = managed -> managed.foundingNodes(1);
    staging.startReady(0);
    String own = production.startReady(1, 2, 3);
    production.records.add(0);
    production.start(4);
    requireNoCluster(4);
    awaitHealth(4, "several clusters");

    production.records.remove(0);
    assertEquals(own, awaitReady(4));
  }

  @Test
  void newNodesDoNotJoinAClusterOfWhichTheirNameListsOneNode() throws IOException {
    String other = production.startReady(0, 1, 2);
    staging.records.add(0);
    staging.start(3, 4, 5);
    requireNoCluster(3, 4, 5);
    awaitHealth(3, "1 of the 3 running nodes");

    staging.records.remove(0);
    assertNotEquals(other, awaitReady(3, 4, 5));
  }

  @Test
  @Tag("extended")
  void aNameThatKeepsLeadingToOneNodeOfAClusterSuffices() throws IOException {
    production.options = managed -> managed.foundingNodes(2);
    String own = production.startReady(0, 1);
    Deployment seeded = new Deployment();
    seeded.start(2);
    seeded.records.clear();
    seeded.records.add(0);

    Wait.slowly(150, "a cluster").until(() -> !clusterOf(2).isEmpty());
    assertEquals(own, awaitReady(2));
  }

  @Test
  void anOrderToFoundDoesNotReachTheNodesOfAnotherName() throws IOException {
    production.options = managed -> managed.mayFound(false);
    staging.options = managed -> managed.mayFound(false);
    staging.start(0);
    production.records.add(0);
    production.start(1);
    CompletableFuture<String> order = cluster.catalog(1).foundCluster();
    requireNoCluster(0, 1);

    production.records.remove(0);
    assertEquals(order.join(), awaitReady(1));
    assertEquals("", clusterOf(0));
  }

  @Test
  void nodesThatAllCloseWaitForANodeThatHasJustJoinedThem() throws IOException {
    String own = production.startReady(0, 1, 2);
    int group = createGroupWithAValue();
    world(3).loses = Envelope::hasRequests;
    production.start(3);
    Wait.seconds(10).until(() -> !clusterOf(3).isEmpty());
    beginClose(0, 1, 2);
    Wait.slowly(1, "an unready node").throughout(() -> !cluster.node(3).health().isReady());
    world(3).loses = message -> false;
    delete(production, 0, 1, 2);

    production.start(4, 5);
    assertEquals(own, awaitReady(3, 4, 5));
    assertEquals("a", read(5, group));
  }

  /** The new nodes take the data over, or found an empty cluster. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 20})
  void aNodeThatStartsWhileAllOthersCloseBecomesReady(int millis) throws IOException {
    production.startReady(0, 1, 2);
    beginClose(0, 1, 2);
    var clock = TestBed.current().clock();
    long startAt = clock.nanos() + Duration.ofMillis(millis).toNanos();
    Wait.seconds(1).until(() -> clock.nanos() >= startAt);
    production.start(3);
    delete(production, 0, 1, 2);

    production.start(4, 5);
    awaitReady(3, 4, 5);
  }

  @Test
  void aNodeThatHasOutlivedItsClusterDoesNotPassItOn() throws IOException {
    String lost = production.startReady(0, 1, 2);
    world(3).loses = Envelope::hasRequests;
    production.start(3);
    Wait.seconds(10).until(() -> !clusterOf(3).isEmpty());
    delete(production, 0, 1, 2);
    production.start(4, 5, 6);
    requireNoCluster(4, 5, 6);
    awaitHealth(4, cluster.address(3) + ": its cluster");

    delete(production, 3);
    assertNotEquals(lost, awaitReady(4, 5, 6));
  }
}
