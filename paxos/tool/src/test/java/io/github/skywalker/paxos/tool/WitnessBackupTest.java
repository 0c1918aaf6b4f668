package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.WitnessCluster.await;
import static io.github.skywalker.paxos.tool.WitnessCluster.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up, restores and recovers clusters of two full nodes and a witness. */
@Tag("extended")
class WitnessBackupTest {
  private static final String LARGE = "x".repeat(50_000);

  @TempDir Path directory;

  private static boolean hasState(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data.resolve("groups"))) {
      return files.anyMatch(file -> file.toFile().length() >= LARGE.length());
    }
  }

  /** Checks that the witness completes the majority of a new cluster. */
  private static void assertContinues(WitnessCluster cluster, String values) throws Exception {
    assertTrue(hasState(cluster.data(1)));
    assertFalse(hasState(cluster.data(3)));
    cluster.start(1, 3);
    cluster.awaitReady();
    cluster.write(1, "new");
    assertEquals(LARGE + values + ",new", cluster.read(1));
  }

  @Test
  void aBackupComesFromAFullNodeAndIsRestoredWithAWitness() throws Exception {
    Path backup = directory.resolve("backup");
    try (WitnessCluster cluster = new WitnessCluster(directory, "former", 3)) {
      cluster.start(1, 3);
      cluster.awaitReady();
      cluster.write(1, LARGE);
      IOException refused =
          assertThrows(IOException.class, () -> ClusterBackup.of(cluster.node(3)).writeTo(backup));
      assertTrue(refused.getMessage().contains("Back up a full node"), refused::getMessage);
      expect(1, "backup --to " + backup + cluster.access(3), "Node 3 is a witness");
      await(0, "backup --to " + backup + cluster.access(3, 1), "2 groups");
    }
    try (WitnessCluster cluster = new WitnessCluster(directory, "restored", 3)) {
      String restore = "restore --from " + backup;
      expect(0, restore + cluster.flags(1), "Node 1 is ready");
      expect(0, restore + " --witness" + cluster.flags(3), "skywalker witness --cluster restored");
      assertContinues(cluster, "");
    }
  }

  @Test
  void aRecoveryAddsTheValuesOfAWitnessToTheStateOfAFullNode() throws Exception {
    WitnessCluster former = new WitnessCluster(directory, "former", 3);
    try (former) {
      former.start(1, 2, 3);
      former.awaitReady();
      former.write(2, LARGE);
      former.node(2).control().local().checkpoint(0).join();
      former.stop(2);
      former.write(1, "missed");
      long chosen = former.node(1).report(0).chosenUpTo();
      Await.seconds(60).until(() -> former.node(3).report(0).appliedUpTo() >= chosen);
      former.node(3).control().local().checkpoint(0).join(); // The newest one, without a state.
    }
    try (WitnessCluster cluster = new WitnessCluster(directory, "recovered", 3)) {
      String recover = "recover --accept-data-loss --from " + former.data(3);
      expect(1, recover + cluster.flags(1), "a witness, which has no state");
      recover += "," + former.data(2);
      expect(0, recover + cluster.flags(1), "Its log is used");
      expect(0, recover + " --witness" + cluster.flags(3), "The witness is ready");
      assertContinues(cluster, ",missed");
    }
  }

  @Test
  void aRecoveryNamesTheInstancesThatOnlyAWitnessKnewAndHasDeleted() throws Exception {
    WitnessCluster former = new WitnessCluster(directory, "former", 3);
    try (former) {
      former.nodeOptions =
          (id, options) -> {
            if (id == 3) {
              options.segmentBytes(1 << 20).maxLogBytes(8 << 20);
            }
          };
      former.start(1, 2, 3);
      former.awaitReady();
      former.stop(2);
      former.write(1, "missed");
      long missed = former.node(1).report(0).chosenUpTo();
      for (int i = 0; deletedUpTo(former.node(3).report(0)) < missed; i++) {
        assertTrue(i < 1000);
        former.write(1, LARGE.repeat(4));
      }
    }
    String from = "recover --from " + former.data(2) + "," + former.data(3);
    expect(1, from + new WitnessCluster(directory, "new", 1).flags(1), "LOST: later instances");
  }

  private static long deletedUpTo(GroupReport report) {
    return report.chosenUpTo() - report.logInstances();
  }
}
