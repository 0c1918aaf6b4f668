package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedManagedWriter.BACKUP;
import static io.github.skywalker.paxos.ReleasedManagedWriter.BACKUP_CONTENT;
import static io.github.skywalker.paxos.ReleasedManagedWriter.CONTENT;
import static io.github.skywalker.paxos.ReleasedManagedWriter.NODES;
import static io.github.skywalker.paxos.ReleasedManagedWriter.PLACEMENT;
import static io.github.skywalker.paxos.ReleasedManagedWriter.data;
import static io.github.skywalker.paxos.ReleasedNodes.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.CatalogRecovery;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build opens the managed clusters of released versions, and restores their
 * backups. {@link ReleasedManagedWriter} describes and writes the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedManagedTest {

  @TempDir Path directory;

  /** New addresses, because the stored ones may be in use. */
  private final List<String> addresses = new ArrayList<>();

  private final List<Node> nodes = new ArrayList<>();

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-managed");
  }

  @BeforeEach
  void findAddresses() throws IOException {
    for (int place = 0; place < NODES; place++) {
      addresses.add("127.0.0.1:" + FreePorts.find());
    }
  }

  @AfterEach
  void stopAll() {
    nodes.parallelStream().forEach(Node::close);
    nodes.clear();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theClusterHoldsItsCatalogAndEveryValueBeforeAndAfterTheUpgradeIsFinalized(Path release)
      throws Exception {
    Releases.unpack(release, directory);
    start(directory, NODES);
    assertAllHoldThePlacement();
    assertEquals(lines(CONTENT), ReleasedNodes.content(nodes.get(0)));
    assertEveryGroupAcceptsAValue();
    nodes.forEach(node -> assertEquals(Releases.LAST_FORMAT, node.formats().enabled()));
    List<String> changed = ReleasedNodes.content(nodes.get(1));
    nodes.get(0).shards("shards").create(ReleasedNodes.TYPE, 2, 1).get(30, SECONDS);
    nodes.get(0).control().catalog().deleteGroup("shards").get(30, SECONDS);

    assertTrue(nodes.get(0).control().finalizeUpgrade().get(30, SECONDS).isFinalized());
    stopAll();
    start(directory, NODES);

    assertAllHoldThePlacement();
    assertEquals(changed, ReleasedNodes.content(nodes.get(2)));
    Await.slowly(60, "the reports of the disks").until(() -> reportedDisks() == NODES);
    assertANewGroupGetsAnUnusedId();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRestoredBackupHoldsEveryValue(Path release) throws Exception {
    Releases.unpack(release, directory);

    Node restored = restore(directory.resolve(BACKUP));

    assertEquals(lines(BACKUP_CONTENT), ReleasedNodes.content(restored));
    assertEveryGroupAcceptsAValue();
    assertANewGroupGetsAnUnusedId();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theCatalogIsRecoveredAndTheClusterIsBackedUpBeforeTheUpgradeIsFinalized(Path release)
      throws Exception {
    Releases.unpack(release, directory);
    List<Path> exports = new ArrayList<>();
    for (int place = 0; place < NODES; place++) {
      exports.add(directory.resolve(place + ".catalog"));
      CatalogRecovery.export(data(directory, place), exports.get(place));
    }
    CatalogRecovery recovery = CatalogRecovery.of(exports);
    for (int place = 0; place < NODES; place++) {
      recovery.applyTo(data(directory, place));
    }

    Node recovered = start(directory, NODES);
    assertEquals(recovery.clusterId(), recovered.control().catalog().layout().clusterId());
    assertEquals(lines(CONTENT), ReleasedNodes.content(recovered));
    ClusterBackup.of(recovered).writeTo(directory.resolve("new-backup"));
    assertEquals(Releases.LAST_FORMAT, recovered.formats().used());
    stopAll();

    assertEquals(lines(CONTENT), ReleasedNodes.content(restore(directory.resolve("new-backup"))));
  }

  private long reportedDisks() {
    return nodes.get(0).control().catalog().layout().nodes().stream()
        .filter(host -> host.volume().isPresent())
        .count();
  }

  private void assertAllHoldThePlacement() throws IOException {
    List<String> expected = lines(PLACEMENT);
    for (Node node : nodes) {
      Await.slowly(60, "the placement")
          .untilAsserted(() ->
              assertEquals(expected, ReleasedNodes.placement(node.control().catalog().layout())));
    }
  }

  private void assertEveryGroupAcceptsAValue() {
    Node node = nodes.get(nodes.size() - 1);
    for (Layout.Group group : ReleasedNodes.groups(node.control().catalog().layout()).toList()) {
      ProposeResult result = node.propose(group.id(), bytes("a value of this build")).join();
      assertEquals(Status.OK, result.status(), result::toString);
    }
  }

  private void assertANewGroupGetsAnUnusedId() {
    Catalog catalog = nodes.get(0).control().catalog();
    int highest = catalog.layout().groups().stream().mapToInt(Layout.Group::id).max().orElseThrow();
    assertTrue(catalog.createGroup("deleted-1", ReleasedNodes.TYPE, 1).join() > highest);
  }

  private List<String> lines(String file) throws IOException {
    List<String> lines = Files.readAllLines(directory.resolve(file));
    assertTrue(lines.size() > 10, file);
    return lines;
  }

  /** Makes a cluster of one node from a backup, and starts it. */
  private Node restore(Path backup) throws Exception {
    ManagedRestore.Host host =
        ManagedRestore.Host.parse(addresses.get(0) + "=" + ReleasedNodes.zone(0));
    Path restored = directory.resolve("restored");
    ManagedRestore.of(backup, List.of(host)).createNode(host.address(), data(restored, 0));
    return start(restored, 1);
  }

  /** Starts the nodes of a cluster, and returns the first one when all are ready. */
  private Node start(Path cluster, int count) throws Exception {
    List<NodeOptions> all = new ArrayList<>();
    Map<Integer, Member> places = new TreeMap<>();
    for (int place = 0; place < count; place++) {
      NodeOptions given =
          ReleasedNodes.options(
              addresses.subList(0, count), place, data(cluster, place), new ConcurrentHashMap<>());
      NodeOptions identified = PaxosNode.withNodeId(given, new HookedWorld());
      all.add(identified);
      places.put(identified.self().nodeId(), identified.self());
    }
    for (NodeOptions options : all) {
      HookedWorld world = new HookedWorld();
      world.places = places;
      nodes.add(new PaxosNode(options, world, StepObserver.NONE));
    }
    for (Node node : nodes) {
      node.ready().get(60, SECONDS);
    }
    return nodes.get(0);
  }
}
