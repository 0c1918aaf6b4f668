package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedBackupWriter.BACKUP;
import static io.github.skywalker.paxos.ReleasedBackupWriter.CLUSTER;
import static io.github.skywalker.paxos.ReleasedBackupWriter.GROUPS;
import static io.github.skywalker.paxos.ReleasedBackupWriter.MEMBER;
import static io.github.skywalker.paxos.ReleasedBackupWriter.NODE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ReleasedBackupWriter.TimedHistory;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build restores the backups of released versions, and reads their values with
 * times and request ids. {@link ReleasedBackupWriter} has written the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedBackupTest {

  @TempDir Path directory;

  private final List<TimedHistory> histories = List.of(new TimedHistory(), new TimedHistory());

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-backup");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRestoredBackupHoldsEveryValueWithItsTime(Path release) throws Exception {
    Releases.unpack(release, directory);
    try (Restore restore = Restore.fromBackup(directory.resolve(BACKUP))) {
      assertEquals(CLUSTER, restore.formerClusterName());
      restore.createNode("new", List.of(MEMBER), 1, directory.resolve("new"));
    }

    try (Node node = start("new", "new")) {
      assertHoldsAndContinues(node, BACKUP);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aClusterThatIsMadeFromTheDirectoryHoldsEveryValueWithItsTime(Path release) throws Exception {
    Releases.unpack(release, directory);
    try (Restore restore = Restore.fromSurvivors(List.of(directory.resolve(NODE)))) {
      restore.createNode("new", List.of(MEMBER), 1, directory.resolve("new"));
    }

    try (Node node = start("new", "new")) {
      assertHoldsAndContinues(node, NODE);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theDirectoryKeepsItsFormatAndItsFeaturesUntilTheUpgradeIsFinalized(Path release)
      throws Exception {
    Releases.unpack(release, directory);

    try (Node node = start(CLUSTER, NODE)) {
      int format = node.formats().used();
      assertHoldsAndContinues(node, NODE);
      assertEquals(format, node.formats().used());
      assertEquals(format, node.formats().enabled());
      assertTrue(node.control().finalizeUpgrade().get(30, SECONDS).isFinalized());
    }
  }

  private void assertHoldsAndContinues(Node node, String part) throws Exception {
    node.ready().get(30, SECONDS);
    for (int group = 0; group < GROUPS; group++) {
      List<String> values = Files.readAllLines(ReleasedBackupWriter.values(directory, part, group));
      assertFalse(values.isEmpty());
      LocalReplica.of(node, group).readBarrier(ReadConsistency.LINEARIZABLE).get(30, SECONDS);
      assertEquals(values, histories.get(group).values);

      ProposeOptions once = ProposeOptions.DEFAULT.withRequestId(RequestId.create());
      for (int attempt = 0; attempt < 2; attempt++) {
        ProposeResult result = node.propose(group, new byte[1], once).get(30, SECONDS);
        assertEquals(Status.OK, result.status(), result::toString);
      }
      assertEquals(values.size() + 1, histories.get(group).values.size());
    }
  }

  /** Starts the node on a free port, because the stored one may be in use. It has no peers. */
  private Node start(String cluster, String data) throws IOException {
    return PaxosNode.start(
        ReleasedBackupWriter.options(cluster, directory.resolve(data), histories)
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find()))
            .build());
  }
}
