package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.UpgradeStep;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades of a cluster from one format to the next. */
@VirtualTime
final class FormatUpgradeTest {

  private static final int NEWEST = NodeDirectory.NEWEST_FORMAT;
  private static final int LAST = Releases.LAST_FORMAT;
  private static final Formats OLD = new Formats(LAST, NEWEST, false, LAST);
  private static final Formats NEW = new Formats(NEWEST, NEWEST, true, NEWEST);

  @TempDir Path directory;

  /** Starts a cluster on data directories in the format of the last release. */
  private TestCluster oldCluster(int all) throws IOException {
    TestCluster cluster = new TestCluster(directory, 3, all);
    for (int id = 1; id <= 3; id++) {
      createOldDirectory(cluster, id);
    }
    return cluster.startFounders();
  }

  private static void createOldDirectory(TestCluster cluster, int id) throws IOException {
    String name = "skywalker";
    byte[] dataId = {(byte) id};
    try (NodeDirectory created =
        NodeDirectory.open(new FileDisk(), cluster.dataDirectory(id), name, id, dataId)) {
      created.finalizeFormat(LAST);
    }
  }

  private static boolean allUse(TestCluster cluster, Formats formats, Integer... ids) {
    return Stream.of(ids).allMatch(id -> cluster.node(id).formats().equals(formats));
  }

  private static Formats finalizeAt(TestCluster cluster, int node) throws Exception {
    return cluster.node(node).control().finalizeUpgrade().get(30, TimeUnit.SECONDS);
  }

  @Test
  void aNewClusterIsReadyWithTheNewestFormatWhenAMajorityRuns() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      assertEquals(NEW, cluster.start(2).formats());
      cluster.start(3).ready().get(30, TimeUnit.SECONDS);
      assertEquals(NEW, cluster.node(3).formats());
      cluster.start(1).ready().get(30, TimeUnit.SECONDS);
      await(() -> allUse(cluster, NEW, 1, 2, 3));
    }
  }

  @Test
  void aLateFounderWithTheNewVersionDoesNotFinalizeTheUpgradeOfTheOthers() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      for (int id = 1; id <= 2; id++) {
        createOldDirectory(cluster, id);
        cluster.start(id);
      }
      assertEquals(Status.OK, cluster.propose(1, "before").status());

      Node late = cluster.start(3);
      VirtualBed.pass(Duration.ofSeconds(10));

      assertTrue(allUse(cluster, OLD, 1, 2));
      assertFalse(late.health().isReady());
      assertEquals(Status.OK, cluster.propose(1, "after").status());
    }
  }

  @Test
  void aNodeWithoutGroupsChoosesTheNewestFormatWithItsFirstGroupAndTellsItsFollower()
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      NodeOptions options =
          NodeOptions.builder()
              .self(cluster.member(1))
              .dataDirectory(cluster.dataDirectory(1))
              .segmentBytes(4 << 20)
              .diskReserveBytes(0)
              .build();
      try (Node founder = TestBed.current().start(options)) {
        Node follower = cluster.start(2);
        VirtualBed.pass(Duration.ofSeconds(1));
        assertEquals(OLD, follower.formats());

        GroupOptions.Builder first =
            GroupOptions.builder(7).foundingMembers(List.of(cluster.member(1)));
        founder.control().createGroup(first.machine(execution -> null).build()).join();

        assertEquals(NEW, founder.formats());
        await(() -> follower.formats().equals(NEW));
      }
    }
  }

  @Test
  void anUpgradedClusterKeepsTheOldFormatUntilItIsFinalized() throws Exception {
    try (TestCluster cluster = oldCluster(3)) {
      assertEquals(Status.OK, cluster.propose(2, "before").status());
      cluster.stop(3);
      cluster.start(3);
      cluster.catchUp(3);
      assertTrue(allUse(cluster, OLD, 1, 2, 3));

      assertEquals(NEW, finalizeAt(cluster, 3));

      await(() -> allUse(cluster, NEW, 1, 2, 3));
      assertEquals(NEW, finalizeAt(cluster, 1), "It can be called again");
      cluster.stop(1);
      cluster.start(1);
      assertEquals(NEW, cluster.node(1).formats());
      assertEquals(Status.OK, cluster.propose(1, "after").status());
    }
  }

  @Test
  void aCommandKeepsTheFormatInWhichItWasProposed() throws Exception {
    List<Integer> formats = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      createOldDirectory(cluster, 1);
      cluster.nodeOptions =
          node ->
              node.group(
                  cluster.group(
                      1,
                      1,
                      execution -> {
                        assertEquals(execution.format(), LogFormat.present());
                        return formats.add(execution.format());
                      }));
      cluster.start(1).ready().join();
      assertEquals(Status.OK, cluster.node(1).propose(1, new byte[1]).join().status());
      assertEquals(NEW, finalizeAt(cluster, 1));
      assertEquals(Status.OK, cluster.node(1).propose(1, new byte[1]).join().status());
      assertEquals(List.of(8, 9), formats);

      cluster.stop(1);
      formats.clear();
      cluster.start(1);

      await(() -> formats.size() == 2);
      assertEquals(List.of(8, 9), formats);
    }
  }

  @Test
  void theCodecsInAWakeUpSeeItsFormat() throws Exception {
    List<Integer> formats = new CopyOnWriteArrayList<>();
    StateMachine timed =
        new StateMachine() {
          @Override
          public Object execute(Execution execution) {
            return true;
          }

          @Override
          public boolean usesTime() {
            return true;
          }

          @Override
          public Optional<Instant> wakeUpTime() {
            return formats.isEmpty() ? Optional.of(Instant.EPOCH) : Optional.empty();
          }

          @Override
          public void wakeUp(Instant time) {
            formats.add(LogFormat.present());
          }
        };
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      createOldDirectory(cluster, 1);
      cluster.nodeOptions = node -> node.group(cluster.group(1, 1, timed));
      cluster.start(1).ready().join();
      assertEquals(Status.OK, cluster.node(1).propose(1, new byte[1]).join().status());

      await(() -> !formats.isEmpty());
      assertEquals(List.of(8), formats);
    }
  }

  @Test
  void aNewNodeThatFoundsAGroupOfItsOwnDoesNotFinalizeTheUpgrade() throws Exception {
    try (TestCluster cluster = oldCluster(4)) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      cluster.stop(3);
      Node added = cluster.start(4);
      cluster.catchUp(4);

      added
          .control()
          .createGroup(
              GroupOptions.builder(7)
                  .foundingMembers(List.of(cluster.member(4)))
                  .machine(execution -> null)
                  .build())
          .get(30, TimeUnit.SECONDS);

      await(() -> added.health().isReady());
      assertTrue(allUse(cluster, OLD, 1, 2, 4));
    }
  }

  @Test
  void aNewNodeDoesNotFinalizeTheUpgradeThroughAFounderThatKnowsTheOldNodes() throws Exception {
    try (TestCluster cluster = oldCluster(5)) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());
      cluster.start(4);
      cluster.catchUp(4);
      GroupOptions.Builder shared =
          GroupOptions.builder(7)
              .foundingMembers(List.of(cluster.member(4), cluster.member(5)))
              .machine(execution -> null);
      NodeOptions options =
          NodeOptions.builder()
              .self(cluster.member(5))
              .dataDirectory(cluster.dataDirectory(5))
              .segmentBytes(4 << 20)
              .diskReserveBytes(0)
              .group(shared.build())
              .build();

      try (Node added = TestBed.current().start(options)) {
        VirtualBed.pass(Duration.ofSeconds(10));

        assertEquals(NEW, added.formats());
        assertTrue(allUse(cluster, OLD, 1, 2, 3, 4));
      }
    }
  }

  @Test
  void aFailedFinalizationLeavesTheOldFormatEnabled() throws Exception {
    try (TestCluster cluster = oldCluster(3)) {
      cluster.world(2).alters = FormatUpgradeTest::withRefusalToPrepare;

      assertThrows(ExecutionException.class, () -> finalizeAt(cluster, 1));

      assertEquals(new Formats(NEWEST, NEWEST, false, LAST), cluster.node(2).formats());
      cluster.stop(2);
      cluster.start(2);
      cluster.catchUp(2);
      assertEquals(OLD, cluster.node(1).formats());
      cluster.world(2).alters = message -> message;
      assertEquals(NEW, finalizeAt(cluster, 1));
    }
  }

  private static Envelope withRefusalToPrepare(Envelope message) {
    if (message.getUpgradeAnswer().getStep() != UpgradeStep.PREPARE) {
      return message;
    }
    Envelope.Builder altered = message.toBuilder();
    altered.getUpgradeAnswerBuilder().setRefusal("its disk is full");
    return altered.build();
  }

  @Test
  void anUpgradeIsNotFinalizedWithoutAllMembers() throws Exception {
    try (TestCluster cluster = oldCluster(3)) {
      cluster.stop(2);
      await(() -> LocalReplica.of(cluster.node(1), 0).cluster().followers().isEmpty());

      ExecutionException failed =
          assertThrows(ExecutionException.class, () -> finalizeAt(cluster, 1));

      assertTrue(failed.getMessage().contains("" + cluster.member(2)), failed.getMessage());
      assertTrue(allUse(cluster, OLD, 1, 3));
      cluster.start(2);
      assertEquals(NEW, finalizeAt(cluster, 2));
    }
  }

  @Test
  void anAnswerWithAMalformedMemberFailsOnlyTheCall() throws Exception {
    try (TestCluster cluster = oldCluster(3)) {
      cluster.world(2).alters = FormatUpgradeTest::withMalformedMember;

      ExecutionException failed =
          assertThrows(ExecutionException.class, () -> finalizeAt(cluster, 1));

      assertTrue(
          failed.getMessage().contains("node 2 has sent a malformed member"), failed.getMessage());
      cluster.world(2).alters = message -> message;
      assertEquals(NEW, finalizeAt(cluster, 1));
    }
  }

  private static Envelope withMalformedMember(Envelope message) {
    if (!message.hasUpgradeAnswer()) {
      return message;
    }
    Envelope.Builder altered = message.toBuilder();
    altered.getUpgradeAnswerBuilder().addNodesBuilder().setNode(7).setHost("").setPort(-1);
    return altered.build();
  }

  @Test
  void aNodeThatStartsLaterUsesTheFormatOfTheCluster() throws Exception {
    try (TestCluster cluster = oldCluster(4)) {
      assertEquals(Status.OK, cluster.propose(1, "old").status());
      cluster.start(4);
      cluster.catchUp(4);
      assertFalse(cluster.node(4).formats().isFinalized());
      cluster.stop(4);
      for (int id : List.of(1, 2, 3)) {
        await(() -> LocalReplica.of(cluster.node(id), 0).cluster().followers().isEmpty());
      }
      assertEquals(NEW, finalizeAt(cluster, 1));

      cluster.start(4);

      await(() -> allUse(cluster, NEW, 1, 2, 3, 4));
      cluster.catchUp(4);
      long version = LocalReplica.of(cluster.node(1), 0).membership().version();
      assertEquals(
          Status.OK,
          cluster
              .node(1)
              .control()
              .changeMembership(0, version, List.of(new MembershipChange.Add(cluster.member(4))))
              .get(30, TimeUnit.SECONDS)
              .status());
    }
  }
}
