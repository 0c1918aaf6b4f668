package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node proposes through a handle after another node has created its group again. The four nodes
 * are the master, two other members, and a node without a replica. Rule E16.
 */
@VirtualTime
@Tag("extended")
final class CreatedAgainTest {
  @TempDir Path directory;
  private ManagedCluster cluster;

  /** The place of the proposing node. */
  private int place;

  /** The place of the node that deletes and creates the group. */
  private int other;

  private void start(int proposer) throws IOException {
    cluster = new ManagedCluster(directory, 4);
    for (int each = 0; each < 4; each++) {
      cluster.worlds.put(each, new HookedWorld());
    }
    cluster.startFirst(4).catalog(0).createGroup("a", TYPE, 3).join();
    cluster.awaitSettled(0, layout -> true);
    place = proposer;
    other = (place + 1) % 4;
    assertEquals(Status.OK, handle().propose(bytes("old")).join().status());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private GroupHandle handle() {
    return cluster.node(place).group("a");
  }

  private CompletableFuture<Integer> createAgain() {
    Catalog catalog = cluster.catalog(other);
    return catalog.deleteGroup("a").thenCompose(deleted -> catalog.createGroup("a", TYPE, 3));
  }

  /** Proposes before, while and after the node learns of the new group. */
  private void assertProposalsReachTheNewGroupInOrder() {
    List<String> values = new ArrayList<>();
    List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      values.add("v" + i);
      results.add(handle().propose(bytes("v" + i)));
      VirtualBed.pass(Duration.ofMillis(5));
    }
    results.forEach(
        result -> assertEquals(Status.OK, result.join().status(), result.join().detail()));
    assertEquals(String.join(",", values), text(handle().query(new byte[0]).join()));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void theCopyOfTheCatalogIsLate(int proposer) throws IOException {
    start(proposer);
    long until = VirtualBed.current().clock().nanos() + Duration.ofMillis(400).toNanos();
    cluster.worlds.get(place).drops =
        message ->
            message.getGroup() == Catalog.GROUP && VirtualBed.current().clock().nanos() < until;

    createAgain().join();

    assertProposalsReachTheNewGroupInOrder();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void theNodeWasDown(int proposer) throws IOException {
    start(proposer);
    cluster.stop(place);
    VirtualBed.pass(Duration.ofSeconds(3));
    createAgain().join();

    cluster.start(place);

    assertProposalsReachTheNewGroupInOrder();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void theNodeWasCutOff(int proposer) throws IOException {
    start(proposer);
    HookedWorld cut = cluster.worlds.get(place);
    cut.drops = message -> true;
    cut.loses = message -> true;
    VirtualBed.pass(Duration.ofSeconds(3));
    createAgain().join();

    cut.drops = message -> false;
    cut.loses = message -> false;

    assertProposalsReachTheNewGroupInOrder();
  }
}
