package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.WitnessCluster.await;
import static io.github.skywalker.paxos.tool.WitnessCluster.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.BackupGuard;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up, restores and recovers clusters of two full nodes and a witness. */
@Tag("extended")
@Tag("real-time")
class WitnessBackupTest {
  private static final String LARGE = "x".repeat(50_000);
  private static final int WITNESS_PLACE = 2;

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
      long chosen = LocalReplica.of(former.node(1), 0).report().chosenUpTo();
      Await.seconds(60)
          .until(() -> LocalReplica.of(former.node(3), 0).report().appliedUpTo() >= chosen);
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
      long missed = LocalReplica.of(former.node(1), 0).report().chosenUpTo();
      for (int i = 0; deletedUpTo(LocalReplica.of(former.node(3), 0).report()) < missed; i++) {
        assertTrue(i < 1000);
        former.write(1, LARGE.repeat(4));
      }
    }
    String from = "recover --from " + former.data(2) + "," + former.data(3);
    expect(1, from + new WitnessCluster(directory, "new", 1).flags(1), "LOST: later instances");
  }

  @Test
  void aManagedClusterIsBackedUpThroughItsWitnessAndRestoredWithOne() throws Exception {
    Path backup = directory.resolve("backup");
    try (ManagedCluster cluster = managed("former", 3).startFirst(3);
        AdminServer server = WitnessCluster.serve(cluster.node(WITNESS_PLACE))) {
      String access = WitnessCluster.access(directory, List.of(server));
      await(0, "create-group shop list 3" + access, "has the number");
      write(cluster, LARGE);
      await(0, "zones" + access, cluster.address(WITNESS_PLACE) + " up, witness");
      await(0, "placement shop" + access, "(zone-2, witness)");
      await(0, "can-stop " + cluster.id(0) + access, "can be stopped");
      await(0, "backup --to " + backup + access, "2 groups");
    }
    try (ManagedCluster cluster = managed("restored", 3)) {
      String restore =
          "restore-managed --from %s --nodes %s=zone-0,%s=zone-1 --witnesses %s=zone-2"
              .formatted(backup, cluster.address(0), cluster.address(1), cluster.address(2));
      IntFunction<String> node =
          place ->
              " --address " + cluster.address(place) + " --data " + cluster.dataDirectory(place);
      String printed = expect(0, restore + node.apply(0), "--cluster-id ");
      String id = printed.substring(printed.lastIndexOf("--cluster-id")).strip();
      expect(0, restore + " " + id + node.apply(WITNESS_PLACE), "skywalker witness");
      assertTrue(hasState(cluster.dataDirectory(0)));
      assertFalse(hasState(cluster.dataDirectory(WITNESS_PLACE)));

      cluster.start(0);
      cluster.start(WITNESS_PLACE);
      int group = write(cluster, "new");
      assertEquals(LARGE + ",new", read(cluster.node(0), group));
    }
  }

  @Test
  void theGuardOfTheFullNodesAlsoStopsABackupThroughAWitness() throws Exception {
    AtomicReference<BackupGuard> guard = new AtomicReference<>();
    ManagedCluster guarded = managed("guarded", 3);
    UnaryOperator<NodeOptions.Builder> usual = guarded.nodeOptions;
    guarded.nodeOptions = node -> usual.apply(node).backupGuard(() -> guard.get().stamp());
    try (ManagedCluster cluster = guarded.startFirst(3);
        AdminServer server = WitnessCluster.serve(cluster.node(WITNESS_PLACE))) {
      String access = WitnessCluster.access(directory, List.of(server));
      String backup = "backup --to " + directory.resolve("backup") + access;
      await(0, "create-group shop list 3" + access, "has the number");

      guard.set(() -> CompletableFuture.failedFuture(new IOException("tenants are moving")));
      await(1, "check-backup" + access, "tenants are moving");
      await(1, backup, "tenants are moving");

      AtomicInteger moves = new AtomicInteger();
      guard.set(() -> CompletableFuture.completedFuture("move " + moves.incrementAndGet()));
      await(1, backup, "has moved data between its groups");
      assertFalse(Files.exists(directory.resolve("backup")));

      guard.set(() -> CompletableFuture.completedFuture("move 7"));
      await(0, "check-backup" + access, "allows a backup");
      await(0, backup, "2 groups");
    }
  }

  @Test
  void neitherTheCatalogNorAManagedGroupIsRecoveredFromAWitnessAlone() throws Exception {
    try (ManagedCluster cluster = managed("cluster", 4).startFirst(3)) {
      cluster.catalog(0).createGroup("shop", ManagedCluster.TYPE, 3).join();
      write(cluster, "a");
      cluster.catalog(0).pauseMoves().join();
      cluster.start(3).ready().get(60, TimeUnit.SECONDS);
      cluster.awaitLayout(3, layout -> layout.nodes().size() == 4);
      IntStream.range(0, 4).forEach(cluster::stop);

      IntFunction<String> data = place -> " --data " + cluster.dataDirectory(place);
      IntFunction<Path> file = place -> directory.resolve("catalog-" + place);
      for (int place : List.of(WITNESS_PLACE, 3)) {
        expect(0, "export-catalog --to " + file.apply(place) + data.apply(place), "");
      }
      String recover = "recover-catalog --accept-data-loss --from " + file.apply(WITNESS_PLACE);
      expect(1, recover + data.apply(WITNESS_PLACE), "Only witnesses remain");
      for (int place : List.of(WITNESS_PLACE, 3)) {
        expect(0, recover + "," + file.apply(3) + data.apply(place), "The node is ready");
      }
      cluster.start(WITNESS_PLACE);
      try (AdminServer server = WitnessCluster.serve(cluster.start(3))) {
        String access = WitnessCluster.access(directory, List.of(server));
        await(1, "recover-group shop" + access, "no running node has a replica with the state");
        await(1, "recover-group shop --accept-data-loss" + access, "A witness has no state");
      }
    }
  }

  @Test
  void aManagedGroupIsRecoveredIfOnlyItsLostReplicaHadTheValuesThatTheWitnessHasDeleted()
      throws Exception {
    try (ManagedCluster cluster = managed("cluster", 3)) {
      cluster.groupOptions = group -> group.maxProposalBytes(300_000).maxValueBytes(300_000);
      cluster.nodeOptions = node -> node.segmentBytes(1 << 20).maxLogBytes(8 << 20);
      cluster.startFirst(3).catalog(0).createGroup("shop", ManagedCluster.TYPE, 3).join();
      int group = write(cluster, "kept");
      long kept = LocalReplica.of(cluster.node(0), group).report().chosenUpTo();
      Await.seconds(60).until(() -> cluster.node(1).groups().contains(group));
      Await.seconds(60)
          .until(() -> LocalReplica.of(cluster.node(1), group).report().appliedUpTo() >= kept);
      cluster.stop(1);
      write(cluster, "lost");
      long missed = LocalReplica.of(cluster.node(0), group).report().chosenUpTo();
      Node witness = cluster.node(WITNESS_PLACE);
      Await.seconds(60).until(() -> witness.groups().contains(group));
      for (int i = 0; deletedUpTo(LocalReplica.of(witness, group).report()) <= missed; i++) {
        assertTrue(i < 1000);
        write(cluster, LARGE.repeat(4));
      }
      cluster.stop(0);

      try (AdminServer server = WitnessCluster.serve(cluster.start(1))) {
        String access = WitnessCluster.access(directory, List.of(server));
        await(1, "recover-group shop" + access, "other members had reached instance");
        await(0, "recover-group shop --accept-data-loss" + access, "continues with the number");
      }
      int recovered = cluster.catalog(1).findGroup("shop").join();
      cluster.awaitLayout(1, all -> all.group("shop").orElseThrow().master() != 0);
      assertEquals("kept", read(cluster.node(1), recovered));
    }
  }

  private static String read(Node node, int group) {
    return ManagedCluster.text(node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  private ManagedCluster managed(String name, int places) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory.resolve(name), places);
    cluster.witnesses = Set.of(WITNESS_PLACE);
    return cluster;
  }

  /** Writes to the group "shop", and returns its id. */
  private static int write(ManagedCluster cluster, String value) throws Exception {
    Layout layout =
        cluster.awaitLayout(0, all -> all.group("shop").filter(it -> it.master() != 0).isPresent());
    int group = layout.group("shop").orElseThrow().id();
    cluster.node(0).ready().get(60, TimeUnit.SECONDS);
    Await.seconds(60).until(() -> cluster.node(0).groups().contains(group));
    ProposeResult result = cluster.node(0).propose(group, value.getBytes(UTF_8)).join();
    assertEquals(Status.OK, result.status(), result::detail);
    Await.seconds(60)
        .until(() ->
            LocalReplica.of(cluster.node(0), group).report().chosenUpTo() >= result.instance());
    return group;
  }

  private static long deletedUpTo(GroupReport report) {
    return report.chosenUpTo() - report.logInstances();
  }
}
