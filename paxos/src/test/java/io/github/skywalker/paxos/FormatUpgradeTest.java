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
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.UpgradeStep;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades of a cluster from one format to the next. */
@VirtualTime
final class FormatUpgradeTest {

  private static final int NEWEST = NodeDirectory.NEWEST_FORMAT;
  private static final Formats OLD = unfinalized(1);
  private static final Formats SECOND = unfinalized(2);
  private static final Formats NEW = new Formats(NEWEST, NEWEST, true, NEWEST);

  @TempDir Path directory;

  private static Formats unfinalized(int format) {
    return new Formats(format, NEWEST, false, format);
  }

  /** Starts a cluster on data directories in the format of an earlier version. */
  private TestCluster oldCluster(int all) throws IOException {
    TestCluster cluster = new TestCluster(directory, 3, all);
    for (int id = 1; id <= 3; id++) {
      cluster.start(id); // Alone: its members have not all answered yet, and so nothing changes.
      cluster.stop(id);
      Files.delete(cluster.dataDirectory(id).resolve("made-for-format"));
    }
    return cluster.startFounders();
  }

  /** Starts a cluster on data directories that a version with this newest format has created. */
  private TestCluster clusterInFormat(int format, int all) throws IOException {
    TestCluster cluster = new TestCluster(directory, 3, all);
    for (int id = 1; id <= 3; id++) {
      cluster.start(id);
      cluster.stop(id);
      Files.writeString(cluster.dataDirectory(id).resolve("made-for-format"), "" + format);
    }
    cluster.startFounders();
    await(() -> allUse(cluster, unfinalized(format), 1, 2, 3));
    return cluster;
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
      assertTrue(cluster.start(2).formats().isFounding());
      cluster.start(3).ready().get(30, TimeUnit.SECONDS);
      assertEquals(NEW, cluster.node(3).formats());
      cluster.start(1).ready().get(30, TimeUnit.SECONDS);
      await(() -> allUse(cluster, NEW, 1, 2, 3));
    }
  }

  /** Each of the two closes its connections to the other, so that it learns the format later. */
  @Test
  void foundersThatHaveLeftEachOtherOutConnectAgain() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.freshWorld(1).loses = Envelope::hasUpgrade;
      List<HookedWorld> silent = List.of(cluster.freshWorld(2), cluster.freshWorld(3));
      silent.forEach(world -> world.loses = Envelope::hasUpgradeAnswer);
      VirtualBed.current().ports().separate(Duration.ofMillis(200));
      for (int id = 1; id <= 3; id++) {
        cluster.start(id);
      }
      VirtualBed.pass(Duration.ofSeconds(8));
      silent.forEach(world -> world.loses = message -> false);
      await(() -> allUse(cluster, NEW, 1, 2, 3));

      cluster.stop(1);

      assertEquals(Status.OK, cluster.propose(2, "without the first").status());
    }
  }

  @Test
  void aNewClusterRemembersAFounderOfAnEarlierVersionWhileItIsDown() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.start(3);
      cluster.stop(3);
      Files.delete(cluster.dataDirectory(3).resolve("made-for-format"));
      cluster.start(3);
      cluster.start(1).ready().get(30, TimeUnit.SECONDS);
      cluster.stop(3);
      cluster.stop(1);
      cluster.start(1);
      cluster.start(2).ready().get(30, TimeUnit.SECONDS);
      assertTrue(allUse(cluster, OLD, 1, 2));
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

  /** Needs the time of the group, which values of the old format do not have. */
  private static final class Timed implements StateMachine {
    @Override
    public int machineId() {
      return 1002;
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Object execute(Execution execution) {
      return execution.time();
    }
  }

  /** Each node is upgraded when the one before is ready, so none may wait for the last one. */
  @Test
  void aMachineThatUsesTheTimeWaitsForTheUpgradeButItsNodeDoesNot() throws Exception {
    try (TestCluster cluster = oldCluster(3)) {
      cluster.groupOptions = group -> group.machine(new Timed());
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
        cluster.start(id);
        cluster.node(id).ready().get(30, TimeUnit.SECONDS);
      }
      ProposeOptions toTimed = ProposeOptions.DEFAULT.withMachine(1002);
      ProposeResult refused = cluster.node(1).propose(0, new byte[1], toTimed).join();
      assertEquals(Status.UNAVAILABLE, refused.status());
      assertEquals(NEW, finalizeAt(cluster, 3));
      await(() -> cluster.node(1).propose(0, new byte[1], toTimed).join().status() == Status.OK);
    }
  }

  @Test
  void aClusterInFormat2KeepsItsFeaturesUntilItIsFinalized() throws Exception {
    try (TestCluster cluster = clusterInFormat(2, 3)) {
      assertEquals(Status.OK, cluster.propose(1, "gives the group a time").status());
      cluster.groupOptions = group -> group.machine(new Timed());
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
        cluster.start(id);
        cluster.node(id).ready().get(30, TimeUnit.SECONDS);
      }
      ProposeOptions timed =
          ProposeOptions.DEFAULT.withMachine(1002).withRequestId(TestBed.current().requestId());
      await(() -> cluster.node(1).propose(0, new byte[1], timed).join().status() == Status.OK);
      assertTrue(allUse(cluster, SECOND, 1, 2, 3));
      assertEquals(Status.UNAVAILABLE, cluster.node(1).control().resetTime(0).join().status());

      assertEquals(NEW, finalizeAt(cluster, 2));

      await(() -> allUse(cluster, NEW, 1, 2, 3));
    }
  }

  @Test
  void aClusterInFormat3CanResetItsTimeBeforeItIsFinalized() throws Exception {
    try (TestCluster cluster = clusterInFormat(3, 3)) {
      assertEquals(Status.OK, cluster.propose(1, "gives the group a time").status());

      assertEquals(Status.OK, cluster.node(1).control().resetTime(0).join().status());

      assertTrue(allUse(cluster, unfinalized(3), 1, 2, 3));
      assertEquals(NEW, finalizeAt(cluster, 2));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aNewNodeUsesTheEarlierFormatOfItsCluster(int format) throws Exception {
    try (TestCluster cluster = clusterInFormat(format, 4)) {
      assertEquals(Status.OK, cluster.propose(1, "before").status());

      cluster.start(4);
      cluster.catchUp(4);

      assertTrue(allUse(cluster, unfinalized(format), 1, 2, 3, 4));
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
        await(() -> !added.formats().isFounding());

        assertEquals(OLD, added.formats());
        assertTrue(allUse(cluster, OLD, 1, 2, 3, 4));
      }
    }
  }

  @Test
  void aFailedFinalizationLeavesTheFeaturesOfFormat2Enabled() throws Exception {
    try (TestCluster cluster = clusterInFormat(2, 3)) {
      cluster.world(2).alters = FormatUpgradeTest::withRefusalToPrepare;

      assertThrows(ExecutionException.class, () -> finalizeAt(cluster, 1));

      assertEquals(new Formats(NEWEST, NEWEST, false, 2), cluster.node(2).formats());
      cluster.stop(2);
      cluster.start(2);
      cluster.catchUp(2);
      assertEquals(SECOND, cluster.node(1).formats());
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
