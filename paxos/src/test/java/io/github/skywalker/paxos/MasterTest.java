package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope.MessageCase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Elections, hand-overs, and requests that depend on a mastership. */
@VirtualTime
final class MasterTest {

  @TempDir Path directory;

  /** Rule Q8. */
  @Test
  void heartbeatsElectionsAndVotesAreSentFirst() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      assertEquals(Status.OK, cluster.propose(cluster.master(), "x").status());
      Set<MessageCase> first = new TreeSet<>();
      Set<MessageCase> inTurn = new TreeSet<>();
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        first.addAll(cluster.world(id).sentFirst);
        inTurn.addAll(cluster.world(id).sentInTurn);
      }
      Set<MessageCase> votes =
          Set.of(
              MessageCase.HEARTBEAT,
              MessageCase.GRANT,
              MessageCase.PREPARE,
              MessageCase.PROMISE,
              MessageCase.ACCEPTED);
      assertTrue(first.containsAll(votes), first::toString);
      assertTrue(inTurn.contains(MessageCase.ACCEPT), inTurn::toString);
      assertTrue(Collections.disjoint(first, inTurn), () -> first + " and " + inTurn);
    }
  }

  @Test
  void allNodesKnowTheSameMaster() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, 3).withStableMasters().startFounders()) {
      int master = cluster.master();
      assertEquals(Status.OK, cluster.propose(master, "x").status());
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        assertEquals(
            master, LocalReplica.of(cluster.node(id), 0).master().orElseThrow().member().nodeId());
        assertEquals(id == master, LocalReplica.of(cluster.node(id), 0).isMaster());
      }
    }
  }

  /**
   * A grant is lost if the granting node has no connection to the other one yet. Timers of more
   * than ten seconds never fire in this test, so there is no second regular heartbeat.
   */
  @Test
  void aLostGrantIsRequestedAgainBeforeTheNextHeartbeat() throws Exception {
    TestCluster cluster = new TestCluster(directory, 2, 2);
    cluster.nodeOptions =
        node -> node.lease(Duration.ofSeconds(60)).heartbeatPeriod(Duration.ofSeconds(15));
    AtomicInteger lost = new AtomicInteger();
    for (int id = 1; id <= 2; id++) {
      AtomicBoolean first = new AtomicBoolean(true);
      cluster.world(id).longestTimerNanos = TimeUnit.SECONDS.toNanos(10);
      cluster.world(id).loses =
          message -> message.hasGrant() && first.getAndSet(false) && lost.incrementAndGet() > 0;
    }
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      assertEquals(2, lost.get());
    }
  }

  @Test
  void anotherNodeBecomesMasterWhenTheMasterStops() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      int first = cluster.master();
      long version = LocalReplica.of(cluster.node(first), 0).master().orElseThrow().version();
      cluster.stop(first);
      int second = cluster.master();
      assertNotEquals(first, second);
      Master now = LocalReplica.of(cluster.node(second), 0).master().orElseThrow();
      assertTrue(now.version() > version, "versions of masterships rise");
      assertEquals(Status.OK, cluster.propose(cluster.other(second), "x").status());
    }
  }

  @Test
  void aMasterThatRetiresHandsOver() throws Exception {
    List<Optional<Master>> heard = new CopyOnWriteArrayList<>();
    TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters();
    cluster.groupOptions = group -> group.onMaster((id, master) -> heard.add(master));
    try (cluster) {
      cluster.startFounders();
      int first = cluster.master();
      ControlResult result =
          cluster.node(first).control().local().retireMaster(0).get(20, TimeUnit.SECONDS);
      assertEquals(Status.OK, result.status());
      await(() -> cluster.master() != first);
      int second = cluster.master();
      assertEquals(Status.OK, cluster.propose(first, "x").status());
      await(() ->
          heard.stream()
              .anyMatch(master -> master.isPresent() && master.get().member().nodeId() == second));
      ControlResult refused =
          cluster.node(first).control().local().retireMaster(0).get(20, TimeUnit.SECONDS);
      assertEquals(Status.NOT_MASTER, refused.status());
    }
  }

  @Test
  void aMasterHandsOverToTheGivenMember() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, 3).withStableMasters().startFounders()) {
      for (int successor : new int[] {3, 1, 2}) {
        int master = cluster.master();
        cluster.catchUp(master);
        await(() -> LocalReplica.of(cluster.node(master), 0).report().peers().size() == 2);
        ControlResult result =
            cluster
                .node(master)
                .control()
                .local()
                .moveMaster(0, successor)
                .get(20, TimeUnit.SECONDS);
        assertEquals(Status.OK, result.status(), result::detail);
        await(() -> LocalReplica.of(cluster.node(successor), 0).isMaster());
      }
      await(
          () -> LocalReplica.of(cluster.node(1), 0).master().orElseThrow().member().nodeId() == 2);
      ControlResult refused =
          cluster.node(1).control().local().moveMaster(0, 3).get(20, TimeUnit.SECONDS);
      assertEquals(Status.NOT_MASTER, refused.status());
      assertEquals(cluster.member(2), refused.master().orElseThrow());
      ControlResult stranger =
          cluster.node(2).control().local().moveMaster(0, 4).get(20, TimeUnit.SECONDS);
      assertEquals(Status.INVALID_NODE, stranger.status());
      assertEquals("node 4 is not a member of the group", stranger.detail());
      ControlResult impossible =
          cluster.node(2).control().local().moveMaster(0, 0).get(20, TimeUnit.SECONDS);
      assertEquals(Status.INVALID_NODE, impossible.status());
    }
  }

  /** Without a successor, each group would wait for an election. */
  @Test
  void aClosingNodeNamesASuccessorForEachGroupThatItLeads() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters();
    cluster.groups = 12;
    Set<Integer> named = ConcurrentHashMap.newKeySet();
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            if (ready.sends.stream().anyMatch(send -> send.message() instanceof Message.Succeed)) {
              named.add(group);
            }
          }
        };
    try (cluster) {
      cluster.startFounders();
      Map<Integer, List<Integer>> led =
          IntStream.range(0, cluster.groups).boxed().collect(groupingBy(cluster::master));
      int closed = Collections.max(led.keySet(), comparingInt(id -> led.get(id).size()));
      assertEquals(Set.of(), named);
      cluster.stop(closed);
      assertEquals(Set.copyOf(led.get(closed)), named);
      for (int group : led.get(closed)) {
        assertNotEquals(closed, cluster.master(group));
      }
      assertEquals(Status.OK, cluster.propose(cluster.other(closed), "x").status());
    }
  }

  /** Grants are shared by all groups of a node. */
  @Test
  void aNodeThatHandsOverOneGroupStaysMasterOfTheOthers() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groups = 7; // So one node leads three of them, or more.
    cluster.nodeOptions = node -> node.lease(Duration.ofSeconds(10));
    try (cluster) {
      cluster.startFounders();
      Map<Integer, List<Integer>> led =
          IntStream.range(0, cluster.groups).boxed().collect(groupingBy(cluster::master));
      int node = Collections.max(led.keySet(), comparingInt(id -> led.get(id).size()));
      List<Integer> groups = led.get(node);
      await(() ->
          groups.stream().allMatch(group -> LocalReplica.of(cluster.node(node), group).isMaster()));

      int handedOver = groups.removeFirst();
      var result = cluster.node(node).control().local().retireMaster(handedOver);
      while (!result.isDone() || cluster.master(handedOver) == node) {
        for (int group : groups) {
          var _ = cluster.node(node).propose(group, bytes("x")).get(20, TimeUnit.SECONDS);
          assertTrue(LocalReplica.of(cluster.node(node), group).isMaster(), "of group " + group);
        }
      }
      assertEquals(Status.OK, result.get().status());
      for (int group : groups) {
        var _ = cluster.node(node).propose(group, bytes("y")).get(20, TimeUnit.SECONDS);
        assertTrue(LocalReplica.of(cluster.node(node), group).isMaster(), "of group " + group);
      }
    }
  }

  @Test
  void withoutForwardingOtherNodesRefuseAndNameTheMaster() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters();
    cluster.groupOptions = group -> group.forwardToMaster(false);
    try (cluster) {
      cluster.startFounders();
      int master = cluster.master();
      assertEquals(Status.OK, cluster.propose(master, "x").status());
      int other = cluster.other(master);
      cluster.catchUp(other);
      ProposeResult refused = cluster.propose(other, "y");
      assertEquals(Status.NOT_MASTER, refused.status());
      assertEquals(cluster.member(master), refused.master().orElseThrow());
    }
  }

  @Test
  void aProposalThatReliesOnAnEarlierMastershipIsRefused() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, 3).withStableMasters().startFounders()) {
      int first = cluster.master();
      long version = LocalReplica.of(cluster.node(first), 0).master().orElseThrow().version();
      assertEquals(Status.OK, fenced(cluster, first, version).status());
      assertEquals(
          Status.OK,
          cluster.node(first).control().local().retireMaster(0).get(20, TimeUnit.SECONDS).status());
      await(() -> cluster.master() != first);
      cluster.catchUp(first);
      assertEquals(Status.CONFLICT, fenced(cluster, first, version).status());
    }
  }

  private static ProposeResult fenced(TestCluster cluster, int node, long version)
      throws Exception {
    ProposeOptions options = ProposeOptions.DEFAULT.withMasterVersion(version);
    return cluster.node(node).propose(0, bytes("x"), options).get(20, TimeUnit.SECONDS);
  }
}
