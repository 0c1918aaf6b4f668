package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link ProposeOptions#condition}. */
@VirtualTime
final class ProposalConditionTest {
  @TempDir Path directory;

  private static CompletableFuture<ProposeResult> propose(
      Node node, int group, String value, BooleanSupplier condition) {
    return node.propose(group, bytes(value), ProposeOptions.DEFAULT.withCondition(condition));
  }

  private static void proposeWithFixedConditions(Node node, int group) {
    BooleanSupplier failing =
        () -> {
          throw new IllegalStateException("thrown by the test");
        };
    List<CompletableFuture<ProposeResult>> results =
        List.of(
            propose(node, group, "never", () -> false),
            propose(node, group, "wanted", () -> true),
            propose(node, group, "failing", failing));
    assertEquals(
        List.of(Status.CANCELLED, Status.OK, Status.CANCELLED),
        results.stream().map(result -> result.join().status()).toList());
  }

  /** Proposes two values without a majority, and gives one up before the majority returns. */
  private static List<CompletableFuture<ProposeResult>> proposeAndGiveUp(Node node, int group) {
    AtomicBoolean isWanted = new AtomicBoolean(true);
    List<CompletableFuture<ProposeResult>> results =
        List.of(
            propose(node, group, "abandoned", isWanted::get),
            propose(node, group, "patient", () -> true));
    VirtualBed.pass(Duration.ofSeconds(1));
    isWanted.set(false);
    VirtualBed.pass(Duration.ofSeconds(3));
    return results;
  }

  private static void assertOnlyTheSecondSucceeds(List<CompletableFuture<ProposeResult>> results) {
    assertEquals(Status.CANCELLED, results.get(0).join().status());
    assertEquals(Status.OK, results.get(1).join().status());
  }

  @Test
  void aStaticGroupExecutesOnlyWantedProposals() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      int master = cluster.master();
      int member = cluster.other(master);
      int third = 6 - master - member;
      proposeWithFixedConditions(cluster.node(master), 0);
      proposeWithFixedConditions(cluster.node(member), 0);

      cluster.stop(third);
      cluster.stop(master);
      cluster.stop(member); // It may lead by now, and a leader has begun its own proposals.
      var results = proposeAndGiveUp(cluster.start(member), 0);
      cluster.start(master);
      cluster.start(third);
      assertOnlyTheSecondSucceeds(results);
      assertEquals(List.of("wanted", "wanted", "patient"), cluster.machine(member).executed);
    }
  }

  @Test
  void aManagedGroupExecutesOnlyWantedProposals() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      int group = cluster.startFirst(3).catalog(0).createGroup("a", TYPE, 3).join();
      int master =
          cluster.placeOf(cluster.awaitSettled(0, all -> true).group("a").orElseThrow().master());
      int third = (master + 2) % 3;
      Node member = cluster.node((master + 1) % 3);
      proposeWithFixedConditions(member, group);

      cluster.stop(third);
      cluster.stop(master);
      // The member may lead by now, and begins proposals until it knows that it has no majority.
      Wait.seconds(10).until(() -> member.statistics().connections().nodes() == 0);
      var results = proposeAndGiveUp(member, group);
      cluster.start(master);
      cluster.start(third);
      assertOnlyTheSecondSucceeds(results);
      assertEquals(
          "wanted,patient",
          text(member.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join()));
    }
  }
}
