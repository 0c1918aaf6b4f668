package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.AnyLibrary.AnyNode;
import io.github.skywalker.paxos.AnyLibrary.Sender;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs nodes and clients of the last release and of this build in one managed cluster. */
@Tag("upgrade")
@Tag("real-time")
class ManagedUpgradeTest {

  private static final AnyLibrary PRESENT = new LibraryAdapter();
  private static final List<String> LOADED = List.of("loaded-1", "loaded-2");

  /** The group that is deleted and created again. */
  private static final String REUSED = "reused";

  /** Without a new format, the finalization changes nothing, and the release can always return. */
  private static final boolean HAS_NEW_FORMAT = NodeDirectory.NEWEST_FORMAT > Releases.LAST_FORMAT;

  private static AnyLibrary released;

  private int shardCount;

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final List<UpgradeLoad> loads = new ArrayList<>();

  /** A client of each version. They stay connected during the whole test. */
  private final List<Sender> clients = new ArrayList<>();

  /** The values that each group must have, apart from the groups in {@link #LOADED}. */
  private final Map<String, List<String>> expected = new TreeMap<>();

  private MixedCluster cluster;
  private int writes;

  @BeforeAll
  static void loadRelease() throws Exception {
    released = AnyLibrary.in(Releases.jar("--ledger"));
    assertEquals(Releases.LAST_VERSION, released.version());
  }

  @BeforeEach
  void findAddresses() throws IOException {
    cluster = new MixedCluster(directory);
    closer.register(cluster::close);
  }

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  @Test
  void theNodesGoForwardBackAndForwardAgainUnderLoadAndLoseNothing() throws Exception {
    found(released, released, released, released);
    create(1, REUSED, 3);
    startLoads();
    assertShardsServe();

    restart(PRESENT, 1, 2);
    assertShardsServe();
    changeGroups(2, 3, 1);
    changeGroups(3, 2, 4);
    assertBackupIsComplete(2);
    assertBackupIsComplete(3);
    if (HAS_NEW_FORMAT) {
      assertRefused("upgrade that node first", cluster.node(1)::finalizeUpgrade);
    } else {
      cluster.node(1).finalizeUpgrade();
    }

    // The release must read the checkpoint and the log that this build writes on its own.
    restart(PRESENT, 3, 4);
    cluster.node(1).checkpointCatalog();
    changeGroups(2, 2, 1);
    cluster.node(2).checkpointCatalog();
    restart(released, 1, 2, 3, 4);
    assertGroupsHoldTheirValues();

    restart(PRESENT, 1, 2, 3, 4);
    cluster.node(4).finalizeUpgrade();
    cluster.assertAllUse(NodeDirectory.NEWEST_FORMAT);
    changeGroups(3, 1, 4);
    if (HAS_NEW_FORMAT) {
      cluster.stop(2);
      assertRefused(
          "reads formats up to " + Releases.LAST_FORMAT, () -> cluster.start(2, released));
      cluster.start(2, PRESENT);
      cluster.awaitSettled();
    } else {
      restart(released, 2);
    }

    assertNoValueOfTheLoadsIsLost();
    assertGroupsHoldTheirValues();
  }

  /** The founder with the lowest id creates the cluster. Each version has this role once. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewClusterOfBothVersionsKeepsTheFormatOfTheReleaseAndRecoversAGroup(boolean isFirstReleased)
      throws Exception {
    AnyLibrary first = isFirstReleased ? released : PRESENT;
    AnyLibrary other = isFirstReleased ? PRESENT : released;
    found(first, other, first);
    cluster.start(4, other);
    cluster.awaitSettled();
    cluster.assertAllUse(Releases.LAST_FORMAT);

    create(1, "pair", 2);
    cluster.awaitSettled();
    int lost = cluster.node(1).members("pair").get(1);
    cluster.awaitReplicas("pair", expected.get("pair"));
    cluster.stop(lost);
    cluster.await("the outage", () -> cluster.node(1).hasOutage("pair"));
    cluster.node(1).recoverGroup("pair");
    cluster.start(lost, lost % 2 == 1 ? first : other);
    cluster.awaitSettled();

    assertGroupsHoldTheirValues();
    cluster.assertAllUse(Releases.LAST_FORMAT);
  }

  /** Starts the nodes 1, 2, ... of a new cluster, and connects the clients. */
  private void found(AnyLibrary... libraries) throws IOException {
    for (int id = 1; id <= libraries.length; id++) {
      cluster.start(id, libraries[id - 1]);
    }
    cluster.awaitSettled();
    for (AnyLibrary library : List.of(released, PRESENT)) {
      Sender client = library.connect(cluster.addresses());
      closer.register(client::close);
      clients.add(client);
    }
  }

  /** Nodes of the release create and serve the shards of a present client. */
  private void assertShardsServe() throws IOException {
    try (Client client = Client.connect(cluster.addresses().toArray(String[]::new))) {
      Shards shards = client.shards("shards");
      shards.create(ReleasedNodes.TYPE, 2, 3).join();
      shardCount = shards.count().join();
      assertEquals(2, shardCount);
      assertEquals(Status.OK, shards.of("key").propose(ReleasedNodes.bytes("key")).join().status());
    }
  }

  private void startLoads() throws IOException {
    LOADED.forEach(group -> cluster.node(1).createGroup(group, 3));
    for (AnyLibrary library : List.of(released, PRESENT)) {
      UpgradeLoad load =
          new UpgradeLoad(library.connect(cluster.addresses()), library.version(), LOADED);
      closer.register(load::close);
      loads.add(load);
    }
    loads.forEach(UpgradeLoad::awaitRounds);
  }

  /** Restarts one node after the other, and checks that the cluster keeps the earlier format. */
  private void restart(AnyLibrary library, int... ids) throws IOException {
    for (int id : ids) {
      cluster.stop(id);
      cluster.start(id, library);
      cluster.awaitSettled();
      loads.forEach(UpgradeLoad::awaitRounds);
      cluster.assertAllUse(Releases.LAST_FORMAT);
    }
  }

  /**
   * Creates, deletes, resizes and moves groups.
   *
   * @param master the node that leads the catalog, and so plans the moves
   * @param caller the node that gets the operator's calls
   * @param drained node 1 or 4. Its replicas move to the other one.
   */
  private void changeGroups(int master, int caller, int drained) {
    cluster.await("the master of the catalog", cluster.node(master)::leadCatalog);
    AnyNode node = cluster.node(caller);
    String resized = "resized-" + expected.size();
    create(caller, resized, 1);
    node.setReplicas(resized, 3);
    node.deleteGroup(REUSED);
    create(caller, REUSED, 3);

    node.drain(drained);
    cluster.await("the drained node", () -> !cluster.node(drained).hasReplicas());
    node.undrain(drained);
    cluster.await("the return of a group", cluster.node(drained)::hasReplicas);
    cluster.awaitSettled();
    expected.keySet().forEach(this::writeOnEachNode);
    loads.forEach(UpgradeLoad::awaitRounds);
    assertGroupsHoldTheirValues();
  }

  private void create(int caller, String group, int replicas) {
    cluster.node(caller).createGroup(group, replicas);
    expected.put(group, new ArrayList<>());
    writeOnEachNode(group);
  }

  private void writeOnEachNode(String group) {
    for (AnyNode node : cluster.nodes()) {
      String value = "value " + ++writes;
      node.propose(group, value).join();
      expected.get(group).add(value);
    }
  }

  private void assertGroupsHoldTheirValues() {
    expected.forEach((group, values) -> {
      clients.forEach(client -> assertEquals(values, read(client, group), group));
      cluster.nodes().forEach(node -> assertEquals(values, read(node, group), node::toString));
      cluster.awaitReplicas(group, values);
    });
  }

  /** Stops the loads, and reads their values with a client of the release that connects now. */
  private void assertNoValueOfTheLoadsIsLost() throws IOException {
    loads.forEach(UpgradeLoad::awaitRounds);
    loads.forEach(UpgradeLoad::stop);
    try (Sender client = released.connect(cluster.addresses())) {
      for (String group : LOADED) {
        List<String> values = read(client, group);
        loads.forEach(load -> load.assertAllAreIn(values));
        cluster.awaitReplicas(group, values);
      }
    }
  }

  private void assertBackupIsComplete(int id) throws IOException {
    Path backup = Files.createTempDirectory(directory, "backup");
    assertEquals(LOADED.size() + expected.size() + shardCount, cluster.node(id).backUp(backup));
  }

  private static List<String> read(Sender sender, String group) {
    return sender.query(group, ReleasedNodes.ALL).lines().toList();
  }

  private static void assertRefused(String reason, Executable call) {
    String message = assertThrows(Exception.class, call).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
