package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.replicasOn;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The conversion in api/docs/static.md, with real nodes. */
@Tag("extended")
@Tag("real-time")
final class ConversionTest {

  private static final int GROUP = 7;

  /** The options of a node in the stages of the conversion. */
  private enum Stage {
    STATIC,
    BOTH,
    MANAGED
  }

  @TempDir Path directory;

  private final List<Member> members = new ArrayList<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private boolean forwards = true;

  /** The number of values that were acknowledged. */
  private final AtomicInteger executed = new AtomicInteger();

  @BeforeEach
  void assignAddresses() throws IOException {
    for (int id = 1; id <= 4; id++) {
      members.add(new Member(id, "127.0.0.1", FreePorts.find()));
    }
  }

  @AfterEach
  void close() {
    nodes.values().parallelStream().forEach(Node::close);
  }

  private static GroupOptions.Builder configure(GroupOptions.Builder group) {
    return group
        .machine(new ManagedCluster.ListMachine())
        .maxElectionDelay(Duration.ofMillis(100))
        .checkpointInstances(200)
        .keptInstances(10)
        .keptCheckpoints(1);
  }

  private String address(int place) {
    return Address.of(members.get(place - 1)).toString();
  }

  private Node start(int place, Stage stage) throws IOException {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .dataDirectory(directory.resolve("node-" + place))
            .lease(Duration.ofSeconds(1))
            .heartbeatPeriod(Duration.ofMillis(50))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0);
    if (stage != Stage.MANAGED) {
      options
          .self(members.get(place - 1))
          .group(
              configure(GroupOptions.builder(GROUP))
                  .foundingMembers(members.subList(0, 3))
                  .forwardToMaster(forwards)
                  .build());
    }
    if (stage != Stage.STATIC) {
      options.managed(
          ManagedOptions.builder()
              .address(address(place))
              .zone("zone-" + place % 3)
              .join(address(1), address(2), address(3))
              .foundingDelay(Duration.ofMillis(300))
              .groupType(TYPE, ConversionTest::configure)
              .build());
    }
    nodes.put(place, PaxosNode.start(options.build()));
    return nodes.get(place);
  }

  private void restart(int place, Stage stage) throws IOException {
    Node node = nodes.get(place);
    Await.slowly(30, "a safe stop")
        .until(() -> node.control().checkStop(node.self().nodeId()).join(), StopCheck::isSafe);
    node.close();
    start(place, stage);
  }

  private void awaitReady() {
    nodes.forEach(
        (place, node) -> Await.slowly(30, "node " + place).until(node::health, Health::isReady));
  }

  private Catalog catalog(int place) {
    return nodes.get(place).control().catalog();
  }

  private void awaitLayout(Predicate<Layout> condition) {
    Await.slowly(45, "the layout")
        .until(
            catalog(2)::layout,
            layout ->
                condition.test(layout)
                    && layout.groups().stream()
                        .allMatch(group -> group.move().isEmpty() && !group.lacksReplicas()));
  }

  /**
   * Proposes and reads on a node without a pause. Each proposal must be executed once, in order.
   */
  private final class Load implements AutoCloseable {
    private final CompletableFuture<Void> ended;
    private volatile boolean ends;

    Load(int place) {
      Node node = nodes.get(place);
      ended = CompletableFuture.runAsync(() -> run(node), task -> new Thread(task, "load").start());
      awaitProgress();
    }

    private void run(Node node) {
      ArrayDeque<CompletableFuture<ProposeResult>> open = new ArrayDeque<>();
      while (!ends || !open.isEmpty()) {
        if (!ends && open.size() < 4) {
          open.add(node.propose(GROUP, bytes("x")));
          continue;
        }
        ProposeResult result = open.remove().join();
        assertEquals(Status.OK, result.status(), result.detail());
        assertEquals(Integer.toString(executed.incrementAndGet()), text(result.output()));
        if (executed.get() % 16 == 0) {
          assertTrue(valuesOn(node) >= executed.get());
        }
      }
    }

    private void awaitProgress() {
      int before = executed.get();
      Await.seconds(30).until(() -> executed.get() > before + 20 || ended.isDone());
    }

    @Override
    public void close() {
      awaitProgress();
      ends = true;
      ended.join();
    }
  }

  private static int valuesOn(Node node) {
    return (node.query(GROUP, new byte[0], ReadConsistency.LINEARIZABLE).join().length + 1) / 2;
  }

  @Test
  @SuppressWarnings("try") // The load runs for the time of each block.
  void aStaticClusterIsConvertedAndGrowsWithoutAFailedRequest() throws IOException {
    for (int place = 1; place <= 3; place++) {
      start(place, Stage.STATIC);
    }
    awaitReady();
    try (Load load = new Load(1)) {
      restart(2, Stage.BOTH);
      restart(3, Stage.BOTH);
    }
    assertTrue(
        nodes.get(2).health().isReady(),
        "a load balancer keeps the node: " + nodes.get(2).health());

    try (Load load = new Load(2)) {
      restart(1, Stage.BOTH);
      awaitLayout(layout -> layout.nodes().size() == 3);
      catalog(2).adoptGroup(GROUP, "orders", TYPE).join();
      catalog(3).adoptGroup(GROUP, "orders", TYPE).join();
      restart(3, Stage.BOTH);

      int added = start(4, Stage.MANAGED).self().nodeId();
      awaitLayout(layout -> layout.nodes().size() == 4);
      catalog(2).drain(1).join();
      awaitLayout(layout -> replicasOn(layout, 1) == 0 && replicasOn(layout, added) == 1);
      Await.seconds(30).until(() -> !nodes.get(1).groups().contains(GROUP));
      restart(1, Stage.BOTH);
      awaitReady();
      assertFalse(nodes.get(1).groups().contains(GROUP));
    }

    // The group returns to a node whose options still name it, and leaves the node with the load.
    try (Load load = new Load(2)) {
      catalog(2).undrain(1).join();
      catalog(2).drain(2).join();
      awaitLayout(layout -> replicasOn(layout, 2) == 0 && replicasOn(layout, 1) == 1);
      restart(1, Stage.BOTH);
      restart(3, Stage.MANAGED);
      restart(1, Stage.MANAGED);
    }
    restart(2, Stage.MANAGED);
    awaitReady();
    for (int place = 1; place <= 3; place++) {
      assertEquals(place, nodes.get(place).self().nodeId());
      assertEquals(GROUP, catalog(place).findGroup("orders").join());
      assertEquals(executed.get(), valuesOn(nodes.get(place)));
    }
  }

  @Test
  void aGroupThatIsConvertedDuringABackupIsRestoredAsAManagedOne() throws IOException {
    for (int place = 1; place <= 3; place++) {
      start(place, Stage.STATIC);
    }
    awaitReady();
    assertEquals(Status.OK, nodes.get(1).propose(GROUP, bytes("static")).join().status());
    close();
    for (int place = 1; place <= 3; place++) {
      start(place, Stage.BOTH);
    }
    awaitLayout(layout -> layout.nodes().size() == 3);
    catalog(1).createGroup("deleted", TYPE, 3).join();

    // The deletion makes the backup read the catalog again, which then names the converted group.
    Path backup = directory.resolve("backup");
    AtomicBoolean isConverted = new AtomicBoolean();
    ClusterBackup.of(nodes.get(1))
        .onProgress(progress -> {
          if (progress.groups() == 2 && !isConverted.getAndSet(true)) {
            catalog(1).adoptGroup(GROUP, "orders", TYPE).join();
            nodes.get(1).propose(GROUP, bytes("managed")).join();
            catalog(1).deleteGroup("deleted").join();
            Await.seconds(30).until(() -> nodes.get(1).groups().size() == 2);
          }
        })
        .writeTo(backup);
    close();
    nodes.clear();

    try (ManagedCluster restored = new ManagedCluster(directory.resolve("restored"), 2)) {
      List<ManagedRestore.Host> hosts =
          List.of(
              ManagedRestore.Host.parse(restored.address(0) + "=zone-0"),
              ManagedRestore.Host.parse(restored.address(1) + "=zone-1"));
      ManagedRestore restore = ManagedRestore.of(backup, hosts);
      assertEquals(List.of(), restore.staticGroups());
      for (int place = 0; place < 2; place++) {
        restore.createNode(hosts.get(place).address(), restored.dataDirectory(place));
      }
      Node node = restored.startFirst(2).node(1);

      assertEquals(GROUP, restored.catalog(1).findGroup("orders").join());
      assertEquals("3", text(node.propose(GROUP, bytes("restored")).join().output()));
      assertEquals(
          "static,managed,restored",
          text(node.query(GROUP, new byte[0], ReadConsistency.LINEARIZABLE).join()));
    }
  }

  private String refusal(CompletableFuture<?> call) {
    return assertThrows(CompletionException.class, call::join).getCause().getMessage();
  }

  @Test
  void aGroupThatCannotBeConvertedIsRefused() throws IOException {
    forwards = false;
    for (int place = 1; place <= 3; place++) {
      start(place, Stage.STATIC);
    }
    awaitReady();
    close();
    for (int place = 1; place <= 3; place++) {
      start(place, Stage.BOTH);
    }
    awaitLayout(layout -> layout.nodes().size() == 3);

    assertTrue(refusal(catalog(1).adoptGroup(GROUP, "orders", TYPE)).contains("forwardToMaster"));
    assertTrue(refusal(catalog(1).adoptGroup(GROUP + 1, "orders", TYPE)).contains("not a member"));
    nodes.remove(1).close();
    assertTrue(
        assertThrows(IOException.class, () -> start(1, Stage.STATIC))
            .getMessage()
            .contains("NodeOptions.managed"));
  }
}
