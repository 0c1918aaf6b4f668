package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operations of a managed cluster that must not rely on the care of the operator. */
@Tag("extended")
@VirtualTime
final class OperatorSafetyTest {
  @TempDir Path directory;

  private ManagedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  private List<Integer> placesOf(Layout.Group group) {
    return group.replicas().stream().map(replica -> cluster.placeOf(replica.nodeId())).toList();
  }

  private static String refusalOf(CompletableFuture<?> call) {
    return assertThrows(CompletionException.class, call::join).getMessage();
  }

  @Test
  void anOperatorFoundsTheClusterOnceWhenAllJoinNodesRun() throws IOException {
    cluster = new ManagedCluster(directory, 4);
    cluster.managedOptions = managed -> managed.mayFound(false);
    cluster.start(0);
    cluster.start(1);
    String refusal = refusalOf(cluster.catalog(0).foundCluster());
    assertTrue(refusal.contains(cluster.address(2)), refusal);

    long expired = TestBed.current().clock().nanos() + SECONDS.toNanos(4);
    Wait.seconds(30).until(() -> TestBed.current().clock().nanos() > expired);
    cluster.start(2);
    cluster.start(3);
    Wait.seconds(30).until(() -> cluster.node(3).health().toString().contains("skywalker init"));
    CompletableFuture<String> ofOutsider = cluster.catalog(3).foundCluster();
    String id = cluster.catalog(1).foundCluster().join();
    assertEquals(id, ofOutsider.join());
    assertEquals(id, cluster.catalog(0).foundCluster().join());
    cluster.catalog(0).createGroup("first", ManagedCluster.TYPE, 3).join();
  }

  @Test
  void aDeletionWaitsForMembersThatRefuseConnectionsUntilTheyAreNamedAsStopped()
      throws IOException {
    cluster = new ManagedCluster(directory, 3).startFirst(3);
    cluster.catalog(0).createGroup("single", ManagedCluster.TYPE, 1).join();
    int member =
        placesOf(
                cluster
                    .awaitSettled(0, all -> all.group("single").isPresent())
                    .group("single")
                    .orElseThrow())
            .get(0);
    int id = cluster.id(member);
    Catalog catalog = cluster.catalog((member + 1) % 3);
    cluster.stop(member);
    Wait.seconds(30).until(() -> !catalog.outages().join().isEmpty());
    String refusal = refusalOf(catalog.deleteGroup("single"));
    assertTrue(refusal.contains("delete-lost-group"), refusal);

    catalog.drain(id).join();
    assertEquals(refusal, refusalOf(catalog.deleteGroup("single")));
    catalog.deleteLostGroup("single", Set.of(id)).join();
    refusal = refusalOf(catalog.findGroup("single"));
    assertTrue(refusal.contains("it was deleted"), refusal);
  }

  @Test
  void aMajorityThatIsCutOffIsNeitherRecoveredNorDeletedWithoutAConfirmation() throws IOException {
    cluster = new ManagedCluster(directory, 5);
    IntStream.range(0, 5).forEach(place -> cluster.worlds.put(place, new HookedWorld()));
    int group = cluster.startFirst(5).catalog(0).createGroup("g", ManagedCluster.TYPE, 3).join();
    Layout layout =
        cluster.awaitSettled(
            0, all -> all.groups().get(0).replicas().size() == 5 && all.group("g").isPresent());
    List<Integer> places = placesOf(layout.group("g").orElseThrow());
    Catalog catalog = cluster.catalog(places.get(0));
    catalog.pauseMoves().join();
    int first = cluster.id(places.get(1));
    int second = cluster.id(places.get(2));
    Set<Integer> cutOff = Set.of(first, second);
    cluster.worlds.forEach((place, world) -> {
      boolean isCutOff = cutOff.contains(cluster.id(place));
      world.losesTo = node -> cutOff.contains(node) != isCutOff;
    });
    Wait.seconds(60)
        .until(() -> !catalog.outages().exceptionally(noMaster -> List.of()).join().isEmpty());
    cutOff.forEach(node -> catalog.drain(node).join());

    assertTrue(refusalOf(catalog.recoverGroup(group)).contains("--stopped"));
    String refusal = refusalOf(catalog.recoverGroup(group, Set.of(first)));
    assertTrue(refusal.contains(cluster.address(places.get(2))), refusal);
    assertTrue(refusalOf(catalog.deleteGroup("g")).contains("may still serve it"));
    assertTrue(
        refusalOf(catalog.deleteLostGroup("g", Set.of(first))).contains("may still serve it"));
    assertEquals(
        Status.OK, cluster.node(places.get(1)).propose(group, new byte[1]).join().status());

    cluster.stop(places.get(1));
    cluster.stop(places.get(2));
    assertTrue(catalog.recoverGroup(group, cutOff).join() > group);
  }

  @Test
  void aDeletionWithoutAMajorityOfTheCatalogIsRefusedAndDeletesNothing() throws IOException {
    cluster = new ManagedCluster(directory, 3).startFirst(3);
    int id = cluster.catalog(0).createGroup("kept", ManagedCluster.TYPE, 3).join();
    cluster.stop(1);
    cluster.stop(2);
    Throwable refusal =
        assertThrows(CompletionException.class, cluster.catalog(0).deleteGroup("kept")::join)
            .getCause();
    assertEquals(Status.UNAVAILABLE, ((NodeException) refusal).status());
    assertTrue(
        refusal.getMessage().contains("has not deleted the group \"kept\""), refusal::toString);

    cluster.start(1);
    cluster.start(2);
    assertEquals(id, cluster.catalog(0).createGroup("kept", ManagedCluster.TYPE, 3).join());
  }

  /** Both survivors know the same instances to be chosen, so either may be the copied one. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aRecoveryHasAnAcknowledgedValueForWhichOneSurvivorHasVoted(int voter) throws IOException {
    cluster = new ManagedCluster(directory, 5);
    IntStream.range(0, 5).forEach(place -> cluster.worlds.put(place, new HookedWorld()));
    cluster.startFirst(5);
    int former = cluster.catalog(0).createGroup("four", ManagedCluster.TYPE, 4).join();
    Layout.Group group =
        cluster
            .awaitSettled(
                0,
                all -> all.groups().get(0).replicas().size() == 5 && all.group("four").isPresent())
            .group("four")
            .orElseThrow();
    cluster.catalog(0).pauseMoves().join();
    int master = cluster.placeOf(group.master());
    List<Integer> others = placesOf(group).stream().filter(place -> place != master).toList();
    assertEquals(
        Status.OK, cluster.node(master).propose(former, "old".getBytes(UTF_8)).join().status());
    others.forEach(place ->
        LocalReplica.of(cluster.node(place), former)
            .readBarrier(ReadConsistency.LINEARIZABLE)
            .join());

    byte[] last = new byte[1000];
    cluster.worlds.get(others.get(voter)).drops =
        message ->
            message.getGroup() == former
                && !(message.hasAccept() && message.getSerializedSize() > last.length);
    cluster.worlds.get(others.get(1 - voter)).drops = message -> message.getGroup() == former;
    assertEquals(Status.OK, cluster.node(master).propose(former, last).join().status());
    cluster.stop(others.get(2));
    cluster.stop(master);

    Node survivor = cluster.node(others.get(0));
    Catalog catalog = survivor.control().catalog();
    Wait.seconds(60)
        .until(() -> !catalog.outages().exceptionally(noMaster -> List.of()).join().isEmpty());
    int recovered = catalog.recoverGroup(former).join();
    ProposeResult next = survivor.propose(recovered, "new".getBytes(UTF_8)).join();
    assertEquals("3", ManagedCluster.text(next.output()), next.detail());
  }
}
