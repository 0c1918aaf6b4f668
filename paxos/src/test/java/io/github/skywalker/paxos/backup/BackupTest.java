package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.TestCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of running clusters, and new clusters that are made from them. */
@Tag("extended")
@VirtualTime
final class BackupTest {

  /** The time in which two nodes of one cluster would have chosen a value. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  @TempDir Path directory;

  private TestCluster formerCluster(int groups) throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groups = groups;
    return cluster.startFounders();
  }

  private static List<String> propose(TestCluster cluster, String what, int count)
      throws Exception {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, cluster.propose(1 + i % 3, what + " " + i).status());
    }
    cluster.catchUp(1);
    return List.copyOf(cluster.machine(1).executed);
  }

  private Path backup(TestCluster cluster, int node) throws IOException {
    Path backup = directory.resolve("backup");
    ClusterBackup.of(cluster.node(node)).writeTo(backup);
    return backup;
  }

  @Test
  void aBackupBecomesANewClusterWithOtherNodesWhileTheFormerOneRuns() throws Exception {
    try (TestCluster former = formerCluster(2);
        NewNodes cluster = new NewNodes(directory, 2, 2, 3, 4, 5, 6)) {
      List<String> saved = propose(former, "saved", 30);
      assertEquals(
          Status.OK,
          former
              .node(2)
              .propose(1, "second group".getBytes(UTF_8))
              .get(30, TimeUnit.SECONDS)
              .status());
      Path backup = backup(former, 3);
      propose(former, "later", 3);

      try (Restore restore = Restore.fromBackup(backup)) {
        cluster.create(restore, 2, 3, 4, 5, 6);
      }
      cluster.start(2, 3, 4, 5, 6);

      for (int node = 2; node <= 6; node++) {
        assertEquals(saved, cluster.executed(node, 0), "node " + node);
        assertEquals(List.of("second group"), cluster.executed(node, 1), "node " + node);
      }
      // Nodes 2 and 3 have ids of the former cluster.
      List<String> expected = new ArrayList<>(saved);
      for (int node = 2; node <= 6; node++) {
        assertEquals(Status.OK, cluster.propose(node, 0, "by " + node).status());
        expected.add("by " + node);
      }
      assertEquals(expected, cluster.executed(4, 0));
      assertFalse(propose(former, "last", 1).contains("by 2"));
    }
  }

  @Test
  void aBackupBecomesASingleNodeThatOthersJoin() throws Exception {
    Path backup;
    List<String> saved;
    try (TestCluster former = formerCluster(1)) {
      saved = propose(former, "saved", 10);
      backup = backup(former, 1);
    }
    try (NewNodes cluster = new NewNodes(directory, 1, 7);
        Restore restore = Restore.fromBackup(backup)) {
      cluster.create(restore, 7);
      cluster.start(7);
      assertEquals(saved, cluster.executed(7, 0));

      cluster.follow(1); // An id of the former cluster, with an empty directory.
      Member joined = cluster.node(1).self();
      await(() -> LocalReplica.of(cluster.node(1), 0).report().appliedUpTo() > 0);
      assertEquals(
          Status.OK,
          cluster
              .node(7)
              .control()
              .changeEverywhere(new MembershipChange.Add(joined))
              .get(30, TimeUnit.SECONDS)
              .get(0)
              .status());
      await(() -> LocalReplica.of(cluster.node(1), 0).membership().contains(1));
      assertEquals(Status.OK, cluster.propose(1, 0, "by the new member").status());
      List<String> expected = new ArrayList<>(saved);
      expected.add("by the new member");
      assertEquals(expected, cluster.executed(1, 0));
      assertEquals(expected, cluster.executed(7, 0));
    }
  }

  @Test
  void theBootCountsOfANewClusterAreAboveThoseInTheTablesOfOrigins() throws Exception {
    try (TestCluster former = formerCluster(1);
        NewNodes cluster = new NewNodes(directory, 1, 1)) {
      former.stop(2);
      former.start(2);
      former.stop(2);
      former.start(2);
      List<String> saved = propose(former, "saved", 6);
      try (Restore restore = Restore.fromBackup(backup(former, 1))) {
        cluster.create(restore, 1);
      }
      cluster.start(1);
      assertEquals(saved, cluster.executed(1, 0));
      String ballot = LocalReplica.of(cluster.node(1), 0).report().promised();
      assertTrue(ballot.endsWith("@1.4"), ballot); // The highest boot count was 3.
    }
  }

  /** The members of the new cluster name the address of a node of the former cluster. */
  @Test
  void nodesOfTheFormerClusterAreRefusedAndDoNotDisturbTheNewOne() throws Exception {
    try (TestCluster former = formerCluster(1);
        NewNodes cluster = new NewNodes(directory, 1, 1, 2, 3)) {
      List<String> saved = propose(former, "saved", 5);
      cluster.place(former.node(3).self());
      try (Restore restore = Restore.fromBackup(backup(former, 1))) {
        cluster.create(restore, 1, 2);
      }
      cluster.start(1, 2);
      List<String> expected = new ArrayList<>(saved);
      for (int i = 0; i < 20; i++) {
        assertEquals(Status.OK, cluster.propose(1 + i % 2, 0, "new " + i).status());
        expected.add("new " + i);
      }
      assertEquals(expected, cluster.executed(2, 0));
      List<String> all = propose(former, "former", 3);
      assertEquals(saved.size() + 3, all.size());
      assertEquals(all, List.copyOf(former.machine(1).executed));
    }
  }

  @Test
  void aFoundingMemberWithAnEmptyDirectoryIsRefused() throws Exception {
    try (TestCluster former = formerCluster(1);
        NewNodes cluster = new NewNodes(directory, 1, 1, 2)) {
      propose(former, "saved", 5);
      try (Restore restore = Restore.fromBackup(backup(former, 1))) {
        cluster.create(restore, 1);
      }
      cluster.start(1, 2);
      await(() -> LocalReplica.of(cluster.node(2), 0).report().phase() == Phase.HALTED);
    }
  }

  @Test
  void directoriesFromDifferentBackupsRefuseEachOther() throws Exception {
    try (TestCluster former = formerCluster(1);
        NewNodes cluster = new NewNodes(directory, 1, 1, 2)) {
      propose(former, "saved", 5);
      try (Restore restore = Restore.fromBackup(backup(former, 1))) {
        cluster.create(restore, 1);
      }
      Path second = directory.resolve("second");
      ClusterBackup.of(former.node(1)).writeTo(second);
      try (Restore restore = Restore.fromBackup(second)) {
        cluster.create(restore, 2);
      }
      cluster.start(1, 2);
      ProposeResult result =
          cluster
              .node(1)
              .propose(0, "x".getBytes(UTF_8), ProposeOptions.DEFAULT.withTimeout(PATIENCE))
              .get(30, TimeUnit.SECONDS);
      assertEquals(Status.TIMEOUT, result.status(), "the nodes are not connected");
    }
  }

  @Test
  void theManifestListsTheGroupsAndTheProgressEndsWithAllOfThem() throws Exception {
    try (TestCluster former = formerCluster(2)) {
      propose(former, "saved", 5);
      List<BackupProgress> progress = new ArrayList<>();
      Path backup = directory.resolve("backup");
      BackupManifest manifest =
          ClusterBackup.of(former.node(1)).onProgress(progress::add).writeTo(backup);

      assertEquals("skywalker", manifest.clusterName());
      assertEquals(
          List.of(0, 1), manifest.groups().stream().map(BackupManifest.Group::id).toList());
      BackupManifest.Group first = manifest.groups().get(0);
      Path files = backup.resolve("groups/0/checkpoint-" + first.instance());
      assertEquals(2, first.files(), "the file of the machine, and the mark of the last value");
      assertEquals(Files.size(files.resolve("machine-1001/executed")), first.bytes());
      Path file = backup.resolve(BackupManifest.FILE);
      assertEquals(manifest, BackupManifest.decode(Files.readAllBytes(file), file));
      assertEquals(new BackupProgress(2, 2, 0, 0), progress.get(progress.size() - 1));
      assertTrue(progress.contains(new BackupProgress(2, 0, first.bytes(), first.bytes())));
    }
  }

  /**
   * Returns copies of the directory of a first backup, as a kill would leave it at some moments.
   */
  private List<Path> killedBackups(TestCluster former) throws Exception {
    propose(former, "saved", 1);
    Path running = directory.resolve("running");
    List<Path> copies = new ArrayList<>();
    var _ =
        ClusterBackup.of(former.node(1))
            .onProgress(
                progress -> copies.add(copy(running, directory.resolve("killed" + copies.size()))))
            .writeTo(running);
    return copies;
  }

  private static Path copy(Path from, Path to) {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
      return to;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static List<String> namesIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(each -> each.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void aBackupReplacesTheRemainsOfOneThatWasKilled() throws Exception {
    try (TestCluster former = formerCluster(1)) {
      for (Path killed : killedBackups(former)) {
        BackupManifest manifest = ClusterBackup.of(former.node(1)).writeTo(killed);

        assertEquals(manifest, BackupManifest.read(killed));
        assertEquals(List.of(BackupManifest.FILE, "groups"), namesIn(killed));
      }
    }
  }

  @Test
  void aBackupDeletesOnlyWhatAKilledBackupHasCertainlyLeft() throws Exception {
    try (TestCluster former = formerCluster(1)) {
      Path killed = Iterables.getLast(killedBackups(former));
      Files.writeString(killed.resolve("notes"), "mine");
      Path withoutManifest = directory.resolve("running");
      Files.delete(withoutManifest.resolve(BackupManifest.FILE));

      for (Path target : List.of(killed, withoutManifest)) {
        List<String> before = namesIn(target);
        IOException refused =
            assertThrows(IOException.class, () -> ClusterBackup.of(former.node(1)).writeTo(target));
        assertTrue(refused.getMessage().contains("is not empty"), refused.getMessage());
        assertEquals(before, namesIn(target));
      }
    }
  }

  @Test
  void aSecondBackupLeavesTheDirectoryOfARunningOneAlone() throws Exception {
    try (TestCluster former = formerCluster(1)) {
      propose(former, "saved", 1);
      Path target = directory.resolve("running");
      ClusterBackup second = ClusterBackup.of(former.node(1));
      var _ =
          ClusterBackup.of(former.node(1))
              .onProgress(progress -> assertThrows(IOException.class, () -> second.writeTo(target)))
              .writeTo(target);

      try (Restore restore = Restore.fromBackup(target)) {
        restore.createNode(
            "new", List.of(new Member(1, "127.0.0.1", 7001)), 1, directory.resolve("restored"));
      }
    }
  }

  @Test
  void aBackupDoesNotOverwriteAnything() throws Exception {
    try (TestCluster former = formerCluster(1)) {
      Path target = Files.createDirectory(directory.resolve("full"));
      Files.writeString(target.resolve("notes"), "mine");
      IOException refused =
          assertThrows(IOException.class, () -> ClusterBackup.of(former.node(1)).writeTo(target));
      assertTrue(
          refused.getMessage().contains(target + " is not empty: it contains notes"),
          refused.getMessage());
      assertEquals("mine", Files.readString(target.resolve("notes")));
    }
  }
}
