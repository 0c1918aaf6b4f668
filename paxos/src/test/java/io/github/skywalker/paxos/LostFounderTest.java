package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.node.peers.OwnExclusion;
import io.github.skywalker.paxos.node.peers.PeerAdmission;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that has grown from one node, whose founder loses its disk. Rule S5. */
@VirtualTime
final class LostFounderTest {

  @TempDir Path directory;

  @Test
  void theFounderHaltsWhenAMemberCallsItAndStaysHaltedAfterARestart() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 3).startFounders();
        LogLines log = new LogLines(OwnExclusion.class)) {
      // Members halt the founder, even if their outdated options call them followers.
      cluster.nodeOptions = node -> node.knownFollowers(id -> id != 1);
      assertEquals(Status.OK, cluster.propose(1, "old").status());
      for (int id = 2; id <= 3; id++) {
        cluster.start(id);
        MembershipChange add = new MembershipChange.Add(cluster.member(id));
        await(() ->
            cluster.node(1).control().changeEverywhere(add).join().get(0).status() == Status.OK);
      }
      cluster.catchUp(2);
      cluster.catchUp(3);
      cluster.stop(1);
      MoreFiles.deleteRecursively(cluster.dataDirectory(1), RecursiveDeleteOption.ALLOW_INSECURE);

      cluster.nodeOptions = node -> node;
      Node founder = cluster.start(1);
      await(() -> LocalReplica.of(founder, 0).report().phase() == Phase.HALTED);
      assertEquals(1, log.count("ERROR", "knows node 1 with another data directory"));
      assertEquals(Status.UNAVAILABLE, cluster.propose(1, "new").status());
      assertEquals(Status.OK, cluster.propose(2, "the others continue").status());

      List.of(1, 2, 3).forEach(cluster::stop);
      Node alone = cluster.start(1);
      await(() -> LocalReplica.of(alone, 0).report().phase() == Phase.HALTED);
      Path note = cluster.dataDirectory(1).resolve(NodeDirectory.EXCLUDED);
      assertTrue(alone.health().toString().contains("delete " + note), alone.health().toString());

      cluster.stop(1);
      Files.delete(note);
      cluster.start(1);
      assertEquals(Status.OK, cluster.propose(1, "in a cluster of its own").status());
    }
  }

  @ParameterizedTest(name = "known to node {0}")
  @ValueSource(ints = {1, 2})
  void aKnownFollowerOfAnEarlierClusterDoesNotHaltTheOnlyMember(int knownTo) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 2).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "earlier").status());
      cluster.start(2);
      cluster.catchUp(2);
      List.of(1, 2).forEach(cluster::stop);
      MoreFiles.deleteRecursively(cluster.dataDirectory(1), RecursiveDeleteOption.ALLOW_INSECURE);
      cluster.nodeOptions = node -> node.knownFollowers(id -> id == 2 && knownTo == 1);
      cluster.startFounders();
      cluster.nodeOptions = node -> node.knownFollowers(id -> id == 2 && knownTo == 2);

      Node stray = cluster.start(2);
      await(() -> stray.health().toString().contains("of another cluster"));
      assertEquals(Status.OK, cluster.propose(1, "afterwards").status());
    }
  }

  @Test
  void aNodeOfAnEarlierClusterAtTheSameAddressesHaltsNobody() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 3).startFounders()) {
      assertEquals(Status.OK, cluster.propose(1, "earlier").status());
      cluster.start(3);
      cluster.catchUp(3);
      // It can learn from one founder, and would take the other one for new.
      PeerAdmission admission = cluster.inside(3).peers.admission;
      await(() -> admission.startOf(1) != null && admission.startOf(2) != null);
      List.of(1, 2, 3).forEach(cluster::stop);
      for (int id = 1; id <= 2; id++) {
        MoreFiles.deleteRecursively(
            cluster.dataDirectory(id), RecursiveDeleteOption.ALLOW_INSECURE);
      }
      cluster.startFounders();
      assertEquals(Status.OK, cluster.propose(1, "later").status());

      Node stray = cluster.start(3);
      await(() -> stray.health().toString().contains("of another cluster"));
      assertEquals(Status.OK, cluster.propose(1, "afterwards").status());
    }
  }
}
