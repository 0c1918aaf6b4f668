package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedDataWriter.CHANGED;
import static io.github.skywalker.paxos.ReleasedDataWriter.CLEANED;
import static io.github.skywalker.paxos.ReleasedDataWriter.DAMAGED;
import static io.github.skywalker.paxos.ReleasedDataWriter.GROUPS;
import static io.github.skywalker.paxos.ReleasedDataWriter.RELEARNED;
import static io.github.skywalker.paxos.ReleasedDataWriter.REMOVED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.OriginTable;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.group.checkpoint.IntactCheckpoint;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build can open data directories that released versions have written, and finds
 * all values in them. {@link ReleasedDataWriter} describes and writes these directories.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedDataTest {

  @TempDir Path directory;

  private final Map<Integer, Member> members = new TreeMap<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<List<Integer>, ReleasedDataWriter.History> histories = new HashMap<>();
  private final Map<Integer, HookedWorld> worlds = new TreeMap<>();
  private final Properties facts = new Properties();

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-data");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyNodeFindsAllValuesAndExecutesNewOnes(Path release) throws Exception {
    unpack(release);
    try {
      startAll();
      for (int group = 0; group < GROUPS; group++) {
        List<String> values = Files.readAllLines(directory.resolve("values-" + group + ".txt"));
        assertFalse(values.isEmpty());
        assertAllHold(group, values);
        assertEquals(
            facts.getProperty("membership." + group),
            ReleasedDataWriter.text(LocalReplica.of(nodes.get(1), group).membership()));

        values.add("a value of this build");
        ProposeResult result =
            nodes
                .get(2)
                .propose(group, values.get(values.size() - 1).getBytes(StandardCharsets.UTF_8))
                .get(30, TimeUnit.SECONDS);
        assertEquals(Status.OK, result.status(), result::toString);
        assertAllHold(group, values);
      }
      assertNode3KeepsItsDamageAndItsRemoval();
      assertTheIndexWasNotRebuilt();
    } finally {
      nodes.values().forEach(Node::close);
    }
  }

  private void assertAllHold(int group, List<String> values) throws Exception {
    for (Node node : nodes.values()) {
      if (node.groups().contains(group)) {
        LocalReplica.of(node, group)
            .readBarrier(ReadConsistency.LINEARIZABLE)
            .get(30, TimeUnit.SECONDS);
        assertEquals(values, histories.get(List.of(node.self().nodeId(), group)).values);
      }
    }
  }

  /** Checks the groups whose logs are damaged on node 3, and the group that was removed from it. */
  private void assertNode3KeepsItsDamageAndItsRemoval() {
    Node node = nodes.get(3);
    GroupReport damaged = LocalReplica.of(node, DAMAGED).report();
    assertEquals(GroupReport.Phase.LEARNING, damaged.phase());
    assertTrue(damaged.haltReason().orElseThrow().contains("Votes may be lost"));
    TestCluster.await(
        () -> LocalReplica.of(node, RELEARNED).report().phase() != GroupReport.Phase.LEARNING);
    assertEquals("", LocalReplica.of(node, RELEARNED).report().haltReason().orElse(""));
    assertFalse(LocalReplica.of(node, CHANGED).membership().contains(3));
    GroupOptions removed = options(REMOVED, new ReleasedDataWriter.History(false));
    ExecutionException refused =
        assertThrows(
            ExecutionException.class,
            () -> node.control().createGroup(removed).get(30, TimeUnit.SECONDS));
    assertTrue(refused.getMessage().contains("was removed from node 3"), refused.getMessage());
  }

  /** The index of the log must be used as it is, because rebuilding it would delay each start. */
  private void assertTheIndexWasNotRebuilt() {
    worlds.forEach((id, world) -> {
      assertTrue(world.index.held.size() >= 4, () -> "Node " + id + ": " + world.index.held);
      assertEquals(Set.of(), world.index.heldAndPut, () -> "Node " + id);
    });
  }

  @ParameterizedTest
  @MethodSource("releases")
  void nodeMetaHoldsTheBootCountTheLeaseAndTheDataIdsOfPeers(Path release) throws Exception {
    unpack(release);
    Map<Integer, byte[]> dataIds = new TreeMap<>();
    for (int id : members.keySet()) {
      try (NodeDirectory opened = open(id)) {
        dataIds.put(id, opened.dataId());
      }
    }
    for (int id : members.keySet()) {
      try (NodeDirectory opened = open(id)) {
        assertEquals(number("starts." + id) + 2, opened.bootCount());
        assertTrue(opened.hasLog());
        assertTrue(opened.longestLeaseNanos() >= ReleasedDataWriter.LEASE.toNanos());
        for (int peer : members.keySet()) {
          assertTrue(peer == id || opened.peer(peer).hasDataId(dataIds.get(peer)));
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aCheckpointHoldsTheMembershipTheMasterAndTheLastProposalOfEachNode(Path release)
      throws Exception {
    unpack(release);
    for (int id : members.keySet()) {
      GroupCheckpoints kept =
          GroupCheckpoints.open(new FileDisk(), directory.resolve("node-" + id), CLEANED);
      GroupImage image =
          IntactCheckpoint.find(
                  kept, Skips.NONE, 0, instance -> IntactCheckpoint.Use.ALL, members -> false)
              .image();
      assertNotNull(image);
      assertEquals(number("checkpoint." + id), image.instance());
      assertEquals(
          facts.getProperty("membership." + CLEANED), ReleasedDataWriter.text(image.membership()));
      assertNotNull(image.master());
      for (int origin : members.keySet()) {
        OriginTable.Row row = image.origins().get(origin);
        assertEquals(facts.getProperty("origin." + origin), row.boot() + "=" + row.sequence());
      }
    }
  }

  private NodeDirectory open(int id) throws IOException {
    return NodeDirectory.open(
        new FileDisk(),
        directory.resolve("node-" + id),
        ReleasedDataWriter.CLUSTER,
        id,
        new byte[] {1});
  }

  private long number(String fact) {
    return Long.parseLong(facts.getProperty(fact));
  }

  private void unpack(Path release) throws IOException {
    Releases.unpack(release, directory);
    try (InputStream from = Files.newInputStream(directory.resolve(ReleasedDataWriter.FACTS))) {
      facts.load(from);
    }
    for (int id = 1; facts.containsKey("member." + id); id++) {
      members.put(id, Member.parse(facts.getProperty("member." + id)));
    }
  }

  /** Starts all nodes at new addresses, because the stored ones may be in use. */
  private void startAll() throws IOException {
    members.replaceAll((id, stored) -> new Member(id, "127.0.0.1", FreePorts.find()));
    for (Member member : members.values()) {
      int id = member.nodeId();
      NodeOptions.Builder options =
          NodeOptions.builder()
              .clusterName(ReleasedDataWriter.CLUSTER)
              .self(member)
              .dataDirectory(directory.resolve("node-" + id))
              .lease(ReleasedDataWriter.LEASE)
              .segmentBytes(1 << 20)
              .diskReserveBytes(0);
      for (int group = 0; group < GROUPS; group++) {
        if (id != 3 || group != REMOVED) {
          ReleasedDataWriter.History history = new ReleasedDataWriter.History(group == CLEANED);
          histories.put(List.of(id, group), history);
          options.group(options(group, history));
        }
      }
      worlds.put(id, new HookedWorld());
      worlds.get(id).places = members;
      nodes.put(id, new PaxosNode(options.build(), worlds.get(id), StepObserver.NONE));
    }
  }

  private GroupOptions options(int group, ReleasedDataWriter.History machine) {
    return ReleasedDataWriter.options(group, Membership.founding(members.values()), machine);
  }
}
