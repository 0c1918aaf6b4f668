package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedRepairWriter.DAMAGED;
import static io.github.skywalker.paxos.ReleasedRepairWriter.DIFFERENT;
import static io.github.skywalker.paxos.ReleasedRepairWriter.FAULTY;
import static io.github.skywalker.paxos.ReleasedRepairWriter.VALUES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build opens the incomplete repairs, the disputes and the request ids of released
 * versions. {@link ReleasedRepairWriter} describes and writes the data.
 */
@VirtualTime
@Tag("extended")
final class ReleasedRepairTest {

  @TempDir Path directory;

  /** The newest machine of each group on the faulty node. */
  private final Map<Integer, ReleasedRepairWriter.Compared> machines = new HashMap<>();

  private ManagedCluster cluster;
  private long millis;

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-repair");
  }

  static Stream<Path> releasesWithDisputes() throws IOException {
    return releases().filter(ReleasedRepairTest::hasDispute);
  }

  private static boolean hasDispute(Path release) {
    return Releases.formatOf(release) >= 6;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theRepairOfADamagedFileEnds(Path release) throws IOException {
    startIntactNodes(release);
    int group = cluster.catalog(0).findGroup(DAMAGED).join();
    assertEquals("DAMAGED_FILE", Files.readString(mark(group)));

    startFaultyNode(group);

    Wait.seconds(30).until(() -> machines.get(group).values().equals(values(DAMAGED, VALUES)));
    assertFalse(Files.exists(mark(group)));
    cluster.stop(1);
    assertServes(FAULTY, DAMAGED);
    assertEquals(Releases.LAST_FORMAT, cluster.node(FAULTY).formats().used());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aReplicaWithADifferentStateOpensAndItsGroupServesAllValues(Path release) throws IOException {
    startIntactNodes(release);
    int group = cluster.catalog(0).findGroup(DIFFERENT).join();
    if (hasDispute(release)) {
      assertFalse(Files.exists(mark(group)));
    } else {
      assertEquals("DIFFERENT_STATE", Files.readString(mark(group)));
    }

    startFaultyNode(group);

    assertServes(0, DIFFERENT);
    assertEquals(values(DIFFERENT, VALUES + 1), read(1, DIFFERENT));
  }

  @ParameterizedTest
  @MethodSource("releasesWithDisputes")
  void aDisputeKeepsItsDigestsAndEndsWithADecision(Path release) throws IOException {
    startIntactNodes(release);
    int group = cluster.catalog(0).findGroup(DIFFERENT).join();
    Dispute dispute = cluster.node(0).control().dispute(group).join().orElseThrow();
    startFaultyNode(group);

    assertEquals(3, dispute.replicas().size());
    assertEquals(
        List.of(cluster.node(FAULTY).self().nodeId()),
        dispute.replicas().stream()
            .filter(Dispute.Replica::isInMinority)
            .map(Dispute.Replica::nodeId)
            .toList());
    Wait.seconds(30)
        .until(() ->
            LocalReplica.of(cluster.node(FAULTY), group).report().state()
                == GroupReport.State.DISPUTED);

    int right = cluster.node(0).self().nodeId();
    ControlResult early = cluster.node(0).control().resolveDispute(group, right).join();
    assertEquals(Status.CONFLICT, early.status());
    assertTrue(early.detail().contains("finalize-upgrade"), early.detail());
    cluster.node(0).control().finalizeUpgrade().join();
    assertEquals(Status.OK, cluster.node(0).control().resolveDispute(group, right).join().status());

    Wait.seconds(30).until(() -> cluster.node(FAULTY).control().dispute(group).join().isEmpty());
    Wait.seconds(30).until(() -> machines.get(group).values().equals(values(DIFFERENT, VALUES)));
    cluster.stop(1);
    assertServes(FAULTY, DIFFERENT);
  }

  /** The dispute keeps the lost node in the group, and the decision needs the finalization. */
  @ParameterizedTest
  @MethodSource("releasesWithDisputes")
  void aDisputeCanBeEndedAfterTheLossOfAMember(Path release) throws IOException {
    startIntactNodes(release);
    int group = cluster.catalog(0).findGroup(DIFFERENT).join();
    startFaultyNode(group);
    cluster.loseDisk(FAULTY);
    start(FAULTY, machines);
    Wait.seconds(30).until(() -> cluster.catalog(0).layout().nodes().size() == 4);

    cluster.node(0).control().finalizeUpgrade().join();

    int right = cluster.node(0).self().nodeId();
    assertEquals(Status.OK, cluster.node(0).control().resolveDispute(group, right).join().status());
    cluster.node(FAULTY).ready().join();
    assertServes(FAULTY, DIFFERENT);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void repeatedRequestsGetTheirFirstOutputsFromTheCheckpointAndTheLog(Path release)
      throws IOException {
    startIntactNodes(release);

    for (int number = 1; number <= VALUES; number++) {
      assertOutput(1, DAMAGED, number);
    }

    assertServes(1, DAMAGED);
  }

  private void assertServes(int place, String group) {
    assertOutput(place, group, VALUES + 1);
    assertEquals(values(group, VALUES + 1), read(place, group));
  }

  private void assertOutput(int place, String group, int number) {
    assertEquals(
        Integer.toString(number),
        ReleasedRepairWriter.propose(cluster.node(place), group, millis, number));
  }

  private List<String> read(int place, String group) {
    byte[] question = ReleasedNodes.bytes(ReleasedNodes.ALL);
    return ReleasedNodes.text(cluster.node(place).group(group).query(question).join())
        .lines()
        .toList();
  }

  private static List<String> values(String group, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> ReleasedRepairWriter.value(group, number))
        .toList();
  }

  private Path mark(int group) {
    return cluster.dataDirectory(FAULTY).resolve("groups/" + group + "/damaged");
  }

  private void startIntactNodes(Path release) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    Releases.unpack(release, directory);
    millis = Long.parseLong(Files.readString(directory.resolve(ReleasedRepairWriter.TIME)));
    cluster.setClocks(Instant.ofEpochMilli(millis).plusSeconds(120));
    start(0, new HashMap<>());
    start(1, new HashMap<>());
    cluster.node(0).ready().join();
    cluster.node(1).ready().join();
  }

  private void startFaultyNode(int group) throws IOException {
    start(FAULTY, machines);
    Wait.seconds(30).until(() -> cluster.node(FAULTY).groups().contains(group));
  }

  private void start(int place, Map<Integer, ReleasedRepairWriter.Compared> created)
      throws IOException {
    GroupType type =
        group -> {
          created.put(group.id(), new ReleasedRepairWriter.Compared());
          created.get(group.id()).addTo(group);
        };
    cluster.managedOptions = managed -> managed.groupType(ReleasedRepairWriter.TYPE, type);
    cluster.start(place);
  }
}
