package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers wait for room in a static group whose bound is far below their number of proposals. */
@VirtualTime
final class StaticRoomTest {
  private static final int PROPOSALS = 300;

  private final Multiset<Status> results = EnumMultiset.create(Status.class);

  @TempDir Path directory;

  private TestCluster start() throws IOException {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groupOptions = group -> group.maxPendingProposals(20);
    return cluster.startFounders();
  }

  private void load(Node node, int count) {
    load(node, 0, count);
  }

  private void load(Node node, int group, int count) {
    int left = count;
    for (; left > 0 && LocalReplica.of(node, group).hasRoom(); left--) {
      node.propose(group, new byte[1], result -> results.add(result.status()));
    }
    int rest = left;
    if (rest > 0) {
      var _ = LocalReplica.of(node, group).awaitRoom().thenRun(() -> load(node, group, rest));
    }
  }

  @Test
  void callersThatWaitForRoomGetNoRefusal() throws IOException {
    try (TestCluster cluster = start()) {
      Node master = cluster.node(cluster.master());
      load(master, PROPOSALS);
      load(master, PROPOSALS);

      Wait.seconds(30).until(results::size, size -> size == 2 * PROPOSALS);
      assertEquals(Set.of(Status.OK), results.elementSet());
    }
  }

  @Test
  void groupsWithoutProposalsWaitForTheBoundOfTheirNode() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.groups = 12;
      cluster.nodeOptions = node -> node.maxPendingProposals(4);
      cluster.startFounders();
      for (int group = 0; group < cluster.groups; group++) {
        load(cluster.node(1), group, 5);
      }

      Wait.seconds(30).until(results::size, size -> size == 5 * cluster.groups);
      assertEquals(Set.of(Status.OK), results.elementSet());
    }
  }

  /** The waiting proposals time out within a minute. */
  @ParameterizedTest
  @ValueSource(ints = {0, 60})
  void aCloseEndsTheWaitForRoom(int seconds) throws IOException {
    try (TestCluster cluster = start()) {
      int id = cluster.master();
      Node master = cluster.node(id);
      cluster.stop(id % 3 + 1);
      cluster.stop((id + 1) % 3 + 1);
      while (LocalReplica.of(master, 0).hasRoom()) {
        master.propose(0, new byte[1], result -> {});
      }
      CompletableFuture<Void> room = LocalReplica.of(master, 0).awaitRoom();
      VirtualBed.pass(Duration.ofSeconds(seconds));
      assertFalse(room.isDone());

      cluster.stop(id);

      Wait.seconds(30).until(room::isDone, isDone -> isDone);
      assertTrue(
          LocalReplica.of(master, 0).hasRoom() && LocalReplica.of(master, 7).awaitRoom().isDone());
    }
  }

  @Test
  void proposalsThatHaveTimedOutKeepTheirRoomUntilAMajorityReturns() throws IOException {
    try (TestCluster cluster = start()) {
      int id = cluster.master();
      cluster.stop(id % 3 + 1);
      cluster.stop((id + 1) % 3 + 1);
      load(cluster.node(id), PROPOSALS);
      VirtualBed.pass(Duration.ofMinutes(2));
      assertEquals(Set.of(Status.TIMEOUT), results.elementSet());

      cluster.start(id % 3 + 1);

      Wait.seconds(30).until(results::size, size -> size == PROPOSALS);
      assertEquals(Set.of(Status.TIMEOUT, Status.OK), results.elementSet());
    }
  }
}
