package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedGroupsTest.statusOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Empty nodes beyond loopback, with the default options. Rules J8, S9. */
@VirtualTime
final class FoundingTest {
  private static final String COMMAND = "skywalker init --admin 127.0.0.1:";

  @TempDir Path directory;

  @BeforeEach
  void requireVirtualNetwork() {
    var _ = VirtualBed.current(); // No real port may open beyond loopback.
  }

  private static NodeOptions.Builder beyondLoopback(NodeOptions.Builder node) {
    return node.listen(new InetSocketAddress(1)).trustedNetwork(true).clusterName("shop");
  }

  private TestCluster staticCluster(int founders, int all) throws IOException {
    TestCluster cluster = new TestCluster(directory, founders, all);
    cluster.nodeOptions = FoundingTest::beyondLoopback;
    return cluster;
  }

  private static void loseDisk(TestCluster cluster, int id) throws IOException {
    MoreFiles.deleteRecursively(cluster.dataDirectory(id), RecursiveDeleteOption.ALLOW_INSECURE);
  }

  private static void init(Node node) {
    var _ = node.control().local().run("init", List.of()).join();
  }

  private static String refusalOfInit(Node node) {
    return assertThrows(CompletionException.class, node.control().foundCluster()::join)
        .getMessage();
  }

  private static void assertWaits(Node node) {
    VirtualBed.pass(Duration.ofSeconds(20));
    assertFalse(node.health().isReady());
    assertTrue(node.health().toString().contains(COMMAND), node.health().toString());
  }

  private static void assertWaits(TestCluster cluster, int id) throws Exception {
    assertWaits(cluster.node(id));
    assertEquals(Status.UNAVAILABLE, cluster.propose(id, "refused").status());
    assertEquals(
        Status.UNAVAILABLE,
        statusOf(LocalReplica.of(cluster.node(id), 0).readBarrier(ReadConsistency.LINEARIZABLE)));
  }

  @ParameterizedTest(name = "ephemeral: {0}")
  @ValueSource(booleans = {false, true})
  void managedNodesThatHaveLostTheirDisksWaitForTheirCluster(boolean isEphemeral) throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.nodeOptions = FoundingTest::beyondLoopback;
      cluster.managedOptions = managed -> managed.ephemeral(isEphemeral);
      for (int place = 0; place < 3; place++) {
        cluster.start(place);
      }
      assertWaits(cluster.node(0));
      init(cluster.node(1));
      cluster.runningNodes().forEach(node -> node.ready().join());

      IntStream.range(0, 3).forEach(cluster::loseDisk);
      for (int place = 0; place < 3; place++) {
        cluster.start(place);
      }
      cluster.runningNodes().forEach(FoundingTest::assertWaits);
    }
  }

  @Test
  void theChoiceOfTheProgramReplacesTheRequest() throws Exception {
    try (ManagedCluster managed = new ManagedCluster(directory.resolve("managed"), 3);
        TestCluster fixed = staticCluster(1, 1)) {
      managed.nodeOptions = FoundingTest::beyondLoopback;
      managed.managedOptions = options -> options.mayFound(true);
      managed.startFirst(3);
      fixed.nodeOptions = node -> beyondLoopback(node).mayFound(true);
      assertEquals(Status.OK, fixed.startFounders().propose(1, "first").status());
    }
  }

  @ParameterizedTest(name = "{0} founders")
  @ValueSource(ints = {1, 3})
  void staticFoundersNeedOneRequestForEachLifeOfTheirDisks(int founders) throws Exception {
    try (LogLines log = new LogLines(PaxosNode.class);
        TestCluster cluster = staticCluster(founders, founders).startFounders()) {
      assertEquals(founders, log.count("WARN", COMMAND));
      assertWaits(cluster, 1);
      cluster.stop(founders); // Neither its last messages nor its next start end a wait.
      cluster.start(founders);
      assertWaits(cluster, 1);

      assertEquals("shop", cluster.node(founders).control().foundCluster().join());
      assertEquals(Status.OK, cluster.propose(founders, "first").status());
      IntStream.rangeClosed(1, founders).forEach(id -> cluster.node(id).ready().join());
      IntStream.rangeClosed(1, founders).forEach(cluster::stop);
      assertEquals(Status.OK, cluster.startFounders().propose(1, "second").status());
      init(cluster.node(1));
      assertEquals(List.of("first", "second"), cluster.machine(1).executed);

      for (int id = 1; id <= founders; id++) {
        cluster.stop(id);
        loseDisk(cluster, id);
      }
      assertWaits(cluster.startFounders(), 1);
    }
  }

  @Test
  void theRequestFailsWhileAFounderIsSilentAndDoesNotLast() throws Exception {
    try (TestCluster cluster = staticCluster(3, 3)) {
      cluster.start(1);
      cluster.start(2);
      String refusal = refusalOfInit(cluster.node(1));
      assertTrue(refusal.contains("the founders [3] have not answered"), refusal);
      cluster.start(3);
      assertWaits(cluster, 1);
    }
  }

  @Test
  void theRequestFailsIfAFounderKnowsTheFormerDisks() throws Exception {
    try (TestCluster cluster = staticCluster(3, 3).startFounders()) {
      init(cluster.node(3));
      assertEquals(Status.OK, cluster.propose(3, "first").status());
      List.of(1, 2, 3).forEach(cluster::stop);
      loseDisk(cluster, 1);
      loseDisk(cluster, 2);

      String refusal = refusalOfInit(cluster.startFounders().node(1));
      assertTrue(refusal.contains("data directory"), refusal);
      TestCluster.await(() -> cluster.node(1).health().toString().contains("halted"));
      assertFalse(cluster.node(1).health().toString().contains(COMMAND));
      assertEquals(Status.UNAVAILABLE, cluster.propose(1, "second").status());
    }
  }

  @Test
  void aWitnessOrAFollowerEndsNoWait() throws Exception {
    try (TestCluster cluster = staticCluster(2, 3)) {
      cluster.start(1);
      cluster.startWitness(2);
      cluster.start(3);
      assertWaits(cluster, 1);

      init(cluster.node(1));
      cluster.node(1).ready().join();
      assertEquals(Status.OK, cluster.propose(1, "first").status());
      cluster.catchUp(3);
    }
  }

  @Test
  void aSoleFounderThatHasLostItsDiskWaitsUntilALaterMemberHaltsIt() throws Exception {
    try (TestCluster cluster = staticCluster(1, 2).startFounders()) {
      init(cluster.node(1));
      cluster.start(2);
      MembershipChange add = new MembershipChange.Add(cluster.member(2));
      TestCluster.await(() ->
          cluster.node(1).control().changeEverywhere(add).join().get(0).status() == Status.OK);
      cluster.catchUp(2);
      List.of(1, 2).forEach(cluster::stop);
      loseDisk(cluster, 1);
      assertWaits(cluster.startFounders(), 1);

      cluster.start(2);
      TestCluster.await(() -> cluster.node(1).health().toString().contains("data directory"));
      TestCluster.await(() -> !cluster.node(1).health().toString().contains(COMMAND));
      assertTrue(refusalOfInit(cluster.node(1)).contains("another data directory"));
    }
  }

  @Test
  void aRestoredClusterNeedsNoRequest() throws Exception {
    try (TestCluster cluster = staticCluster(1, 1).startFounders()) {
      init(cluster.node(1));
      assertEquals(Status.OK, cluster.propose(1, "saved").status());
      Path backup = directory.resolve("backup");
      var _ = ClusterBackup.of(cluster.node(1)).writeTo(backup);
      cluster.stop(1);
      loseDisk(cluster, 1);
      try (Restore restore = Restore.fromBackup(backup)) {
        restore.createNode("second", cluster.founding().members(), 1, cluster.dataDirectory(1));
      }

      cluster.nodeOptions = node -> beyondLoopback(node).clusterName("second");
      assertEquals(Status.OK, cluster.startFounders().propose(1, "new").status());
      assertEquals(List.of("saved", "new"), cluster.machine(1).executed);
    }
  }

  @Test
  void aConversionFoundsTheCatalogOnRequestAndServesMeanwhile() throws Exception {
    try (TestCluster cluster = staticCluster(3, 3).startFounders()) {
      init(cluster.node(1));
      assertEquals(Status.OK, cluster.propose(1, "static").status());
      String[] join =
          cluster.founding().members().stream()
              .map(each -> Address.of(each).toString())
              .toArray(String[]::new);
      cluster.nodeOptions =
          node -> beyondLoopback(node).managed(ManagedOptions.builder().join(join).build());
      for (int id = 1; id <= 3; id++) {
        cluster.node(id).ready().join();
        cluster.stop(id);
        cluster.start(id).ready().join();
      }
      VirtualBed.pass(Duration.ofSeconds(20));
      assertTrue(cluster.node(1).health().warnings().toString().contains(COMMAND));
      assertEquals(Status.OK, cluster.propose(1, "meanwhile").status());

      String id = cluster.node(2).control().foundCluster().join();
      TestCluster.await(() -> cluster.node(1).control().catalog().layout().clusterId().equals(id));
    }
  }
}
