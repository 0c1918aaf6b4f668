package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.replicasOn;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of a managed cluster, as its users see it. */
@VirtualTime
final class ManagedGroupsTest {
  @TempDir Path directory;
  private ManagedCluster cluster;

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory, 5);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private String valuesOf(int place, int group) {
    return text(cluster.node(place).query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  static Status statusOf(CompletableFuture<?> call) {
    return ((NodeException) assertThrows(CompletionException.class, call::join).getCause())
        .status();
  }

  /**
   * Proposes numbers without a pause. Each result must be OK, with the next number as its output.
   */
  private static final class Load implements AutoCloseable {
    private final Function<byte[], CompletableFuture<ProposeResult>> propose;
    private final Queue<CompletableFuture<ProposeResult>> open = new ArrayDeque<>();
    private final CompletableFuture<Void> ended = TestBed.future();
    private int answered;
    private boolean ends;

    Load(Function<byte[], CompletableFuture<ProposeResult>> propose) {
      this.propose = propose;
      proceed();
    }

    private void proceed() {
      while (!ends && open.size() < 8) {
        open.add(propose.apply(bytes("x")));
      }
      if (open.isEmpty()) {
        ended.complete(null);
      } else {
        var _ = open.remove().thenAccept(this::check).whenComplete(this::checked);
      }
    }

    private void check(ProposeResult result) {
      assertEquals(Status.OK, result.status(), result.detail());
      assertEquals(Integer.toString(++answered), text(result.output()));
    }

    private void checked(Void nothing, Throwable failure) {
      if (failure == null) {
        proceed();
      } else {
        ended.completeExceptionally(failure);
      }
    }

    void awaitProgress() {
      int before = answered;
      await(() -> answered > before + 20 || ended.isDone());
    }

    @Override
    public void close() {
      ends = true;
      ended.join();
    }
  }

  @Test
  void aGroupIsCreatedUsedAndDeletedOnEveryNode() throws IOException {
    cluster.startFirst(4);
    int group = cluster.catalog(3).createGroup("tenant 7", TYPE, 1).join();
    assertEquals(group, cluster.catalog(0).createGroup("tenant 7", TYPE, 1).join());
    assertEquals(group, cluster.catalog(1).findGroup("tenant 7").join());

    for (int place = 0; place < 4; place++) {
      assertEquals(
          "" + (place + 1),
          text(cluster.node(place).propose(group, bytes("v" + place)).join().output()));
    }
    int asked = 0;
    for (ReadConsistency consistency : ReadConsistency.values()) {
      assertEquals(
          "v0,v1,v2,v3", text(cluster.node(asked++).query(group, new byte[0], consistency).join()));
    }
    assertEquals(
        Status.CONFLICT, statusOf(cluster.node(2).query(group, bytes("?"), ReadConsistency.LOCAL)));
    assertEquals(
        Status.TOO_LARGE, cluster.node(2).propose(group, new byte[(1 << 20) + 1]).join().status());
    assertEquals(
        Status.CONFLICT,
        cluster
            .node(2)
            .propose(group, bytes("?"), ProposeOptions.DEFAULT.withMachine(7))
            .join()
            .status());
    assertEquals(
        Status.INVALID_NODE, cluster.node(2).propose(group + 1, bytes("?")).join().status());
    assertEquals(Status.UNAVAILABLE, statusOf(cluster.catalog(0).createGroup("large", TYPE, 5)));

    cluster.catalog(1).deleteGroup("tenant 7").join();
    for (int place = 0; place < 4; place++) {
      Node node = cluster.node(place);
      await(() -> !node.groups().contains(group));
    }
    assertEquals(Status.INVALID_NODE, statusOf(cluster.catalog(1).findGroup("tenant 7")));
    assertNotEquals(Status.OK, cluster.node(1).propose(group, bytes("late")).join().status());
    assertNotEquals(group, cluster.catalog(2).createGroup("tenant 7", TYPE, 3).join());
  }

  @Test
  void groupsLeaveANodeAndReturnWithoutAFailedRequest() throws IOException {
    cluster.groupOptions =
        group -> group.checkpointInstances(200).keptInstances(10).keptCheckpoints(1);
    cluster.startFirst(3);
    int first = cluster.catalog(0).createGroup("a", TYPE, 3).join();
    cluster.catalog(0).createGroup("b", TYPE, 3).join();
    int drained = cluster.id(0);
    Node node = cluster.node(0);
    try (VirtualClient client = VirtualClient.connect(cluster.address(0));
        Load ofNode = new Load(value -> node.propose(first, value));
        Load ofClient = new Load(client.group("b")::propose)) {
      int added = cluster.start(3).self().nodeId();
      cluster.awaitSettled(1, layout -> replicasOn(layout, added) == 1);

      cluster.catalog(1).drain(drained).join();
      cluster.awaitSettled(1, layout -> replicasOn(layout, drained) == 0);
      await(() -> node.groups().size() == 1);
      ofNode.awaitProgress();

      cluster.catalog(1).undrain(drained).join();
      cluster.catalog(1).drain(added).join();
      cluster.awaitSettled(1, layout -> replicasOn(layout, drained) == 2);
      cluster.stop(2); // The replicas that have returned are needed now.
      ofNode.awaitProgress();
      ofClient.awaitProgress();
    }
  }

  @Test
  void anEmptyNodeTakesOverTheReplicasAtItsAddress() throws IOException {
    cluster.startFirst(4);
    int group = cluster.catalog(0).createGroup("a", TYPE, 4).join();
    cluster.node(0).propose(group, bytes("kept")).join();
    int lost = cluster.id(1);

    cluster.loseDisk(1);
    int successor = cluster.start(1).self().nodeId();

    assertNotEquals(lost, successor);
    cluster.awaitSettled(
        0, layout -> replicasOn(layout, successor) == 1 && layout.nodes().size() == 4);
    assertEquals("kept", valuesOf(1, group));
  }

  @Test
  void aNodeReopensAndServesItsGroupsWithoutAMajorityOfTheCatalog() throws IOException {
    cluster.startFirst(3);
    int group = cluster.catalog(0).createGroup("a", TYPE, 1).join();
    cluster.node(0).propose(group, bytes("kept")).join();
    int host =
        cluster.placeOf(cluster.awaitSettled(0, layout -> true).group("a").orElseThrow().master());
    cluster
        .catalog(host)
        .resumeMoves()
        .join(); // A later command, by which the creation is known as chosen.
    cluster.close();

    Node node = cluster.start(host);
    node.ready().join();

    assertEquals("kept", valuesOf(host, group));
    assertTrue(node.health().warnings().toString().contains("the catalog is not available"));
  }

  @Test
  void aNodeThatStaysDownIsReplacedAndLaterGetsItsShareAgain() throws IOException {
    cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofMillis(1500));
    cluster.startFirst(4);
    for (int i = 0; i < 4; i++) {
      cluster.catalog(0).createGroup("g" + i, TYPE, 3).join();
    }
    int away = cluster.id(3);
    cluster.awaitSettled(0, layout -> replicasOn(layout, away) == 2);

    cluster.stop(3);
    cluster.awaitSettled(0, layout -> layout.nodes().size() == 3);
    cluster.catalog(0).deleteGroup("g0").join();
    cluster.catalog(0).deleteGroup("g1").join();

    assertEquals(away, cluster.start(3).self().nodeId());
    cluster.awaitSettled(0, layout -> replicasOn(layout, away) == 1);
    await(() -> cluster.node(3).groups().size() == 2);
  }

  @Test
  void theNumberOfReplicasChangesUnlessMovesArePaused() throws IOException {
    cluster.startFirst(3);
    int group = cluster.catalog(0).createGroup("a", TYPE, 1).join();
    Node node = cluster.node(0);
    try (Load load = new Load(value -> node.propose(group, value))) {
      cluster.catalog(0).pauseMoves().join();
      cluster.catalog(0).setReplicas("a", 3).join();
      load.awaitProgress();
      Layout paused = cluster.catalog(0).layout();
      assertTrue(paused.isPaused() && paused.group("a").orElseThrow().move().isEmpty());

      cluster.catalog(0).resumeMoves().join();
      cluster.awaitSettled(0, layout -> layout.group("a").orElseThrow().replicas().size() == 3);
      cluster.catalog(0).setReplicas("a", 1).join();
      cluster.awaitSettled(0, layout -> layout.group("a").orElseThrow().replicas().size() == 1);
    }
  }

  /** The promise that the node has kept belongs to a master that now leaves the group. */
  @Test
  void aReplicaThatReturnsIsNeededForTheNextElection() throws IOException {
    cluster.groupOptions = group -> group.balanceMaster(false);
    cluster.startFirst(3);
    int group = cluster.catalog(0).createGroup("a", TYPE, 2).join();
    Layout.Group first = cluster.awaitSettled(0, layout -> true).group("a").orElseThrow();
    int master = first.master();
    int other =
        first.replicas().stream()
            .map(Layout.Replica::nodeId)
            .filter(node -> node != master)
            .findFirst()
            .orElseThrow();
    cluster.node(0).propose(group, bytes("kept")).join();
    cluster.catalog(0).drain(other).join();
    cluster.awaitSettled(0, layout -> replicasOn(layout, other) == 0);
    await(() -> !cluster.node(cluster.placeOf(other)).groups().contains(group));

    cluster.catalog(0).undrain(other).join();
    cluster.catalog(0).drain(master).join();

    cluster.awaitSettled(0, layout -> replicasOn(layout, master) == 0);
    assertEquals("kept", valuesOf(0, group));
  }

  @Test
  void aMoveToANodeThatCannotOpenTheGroupGoesElsewhere() throws IOException {
    AtomicBoolean isMoving = new AtomicBoolean();
    AtomicReference<Object> broken = new AtomicReference<>();
    cluster.managedOptions =
        managed -> {
          Object node = new Object();
          GroupType type =
              group -> {
                if (isMoving.get()
                    && (broken.compareAndSet(null, node) || node.equals(broken.get()))) {
                  throw new IllegalStateException("The storage of the machine is not mounted");
                }
                group.machine(new ManagedCluster.ListMachine());
              };
          return managed.moveTimeout(Duration.ofSeconds(1)).groupType("mounted", type);
        };
    cluster.startFirst(3);
    cluster.catalog(0).createGroup("a", "mounted", 1).join();
    int host = cluster.awaitSettled(0, layout -> true).group("a").orElseThrow().master();
    isMoving.set(true);

    cluster.catalog(0).drain(host).join();

    cluster.awaitSettled(0, layout -> replicasOn(layout, host) == 0);
    assertNotNull(broken.get());
  }

  @Test
  void theCatalogFitsIntoTheSmallestSegments() throws IOException {
    cluster.nodeOptions = node -> node.segmentBytes(1 << 20);
    cluster.groupOptions = group -> group.maxProposalBytes(1 << 10);
    int group = cluster.startFirst(3).catalog(0).createGroup("small", TYPE, 3).join();
    assertEquals("", valuesOf(0, group));
  }

  /** The node may have stopped between the removal of the replica and this call. */
  @Test
  void theTypeIsToldAgainAfterARestartThatAGroupWasRemoved() throws IOException {
    Set<Integer> removed = ConcurrentHashMap.newKeySet();
    GroupType watched =
        new GroupType() {
          @Override
          public void configure(GroupOptions.Builder group) {
            group.machine(new ManagedCluster.ListMachine());
          }

          @Override
          public void removed(int group) {
            removed.add(group);
          }
        };
    cluster.close();
    cluster = new ManagedCluster(directory, 1);
    cluster.managedOptions = managed -> managed.groupType("watched", watched);
    Catalog catalog = cluster.startFirst(1).catalog(0);
    int kept = catalog.createGroup("kept", "watched", 1).join();
    int deleted = catalog.createGroup("deleted", "watched", 1).join();
    cluster.node(0).propose(kept, bytes("x")).join();
    cluster.node(0).propose(deleted, bytes("x")).join();
    catalog.deleteGroup("deleted").join();
    await(() -> removed.contains(deleted));
    catalog.createGroup("later", TYPE, 1).join();
    cluster.stop(0);

    removed.clear();
    cluster.start(0).ready().join();
    await(() -> removed.contains(deleted));
    assertEquals(Set.of(deleted), removed);
    assertEquals("x", valuesOf(0, kept));
  }
}
