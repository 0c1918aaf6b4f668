package io.github.skywalker.paxos;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestCluster.Recorder;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which nodes are ready when groups or releases are broken. */
@VirtualTime
final class ReadinessTest {
  private static final String TYPE = "tested";
  private static final byte[] GOOD = {1};
  private static final byte[] BAD = {0};

  private static final GroupType FRAGILE =
      group -> group.machine(execution -> new byte[1 / execution.copyValue()[0]]);
  private static final GroupType CORRECTED = group -> group.machine(execution -> null);
  private static final GroupType CANNOT_OPEN =
      group -> {
        throw new IOException("wrong path");
      };
  private static final GroupType THROWS =
      group ->
          group.machine(execution -> {
            throw new IllegalStateException("no such column");
          });
  private static final GroupType DOES_NOT_FIT =
      group -> group.machine(execution -> null).maxProposalBytes(3 << 20);

  @TempDir Path directory;
  private ManagedCluster cluster;
  private Duration replaceAfter = Duration.ofMinutes(10);

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(directory, 4);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void release(GroupType type) {
    GroupType waiting = group -> type.configure(group.skipFailedCommands(false));
    cluster.managedOptions = managed -> managed.groupType(TYPE, waiting).replaceAfter(replaceAfter);
  }

  private void found(int nodes, GroupType type) throws IOException {
    release(type);
    cluster.startFirst(nodes);
    Wait.seconds(30).until(() -> cluster.node(0).formats().isFinalized());
  }

  private int createGroup(String name, int replicas) {
    int group = cluster.catalog(0).createGroup(name, TYPE, replicas).join();
    assertEquals(Status.OK, cluster.node(0).propose(group, GOOD).join().status());
    return group;
  }

  private Node restart(int place, GroupType type) throws IOException {
    cluster.stop(place);
    release(type);
    return cluster.start(place);
  }

  private Health await(int place, Predicate<Health> condition) {
    return Wait.seconds(30).until(() -> cluster.node(place).health(), condition);
  }

  private void awaitBroken(int place, int group) {
    await(place, health -> health.isReady() && health.brokenGroups().equals(Set.of(group)));
  }

  /** Restarts a node, which must be unready from its start until it has named the cause. */
  private CompletableFuture<Void> deployInVain(int place, GroupType type, String cause)
      throws IOException {
    Node node = restart(place, type);
    CompletableFuture<Void> ready = node.ready();
    long end = TestBed.current().clock().nanos() + SECONDS.toNanos(30);
    Health health;
    do {
      health = node.health();
      assertFalse(health.isReady(), health::toString);
      assertTrue(TestBed.current().clock().nanos() - end < 0, health::toString);
      VirtualBed.step();
    } while (health.problems().size() != 1 || !health.problems().toString().contains(cause));
    return ready;
  }

  @Test
  void aGroupThatFailsEverywhereTakesNoNodeOut() throws Exception {
    found(3, FRAGILE);
    int bad = createGroup("bad", 3);
    int good = createGroup("good", 3);
    cluster.node(0).propose(bad, BAD, result -> {});
    for (int place = 0; place < 3; place++) {
      awaitBroken(place, bad);
    }
    Health health = cluster.node(0).health();
    assertEquals(Set.of(bad), health.waitingGroups());
    assertTrue(health.problems().toString().contains("by zero"), health::toString);
    assertTrue(health.warnings().toString().contains("is broken on all"), health::toString);
    assertEquals(1, cluster.node(0).statistics().groups().broken());

    Node again = restart(2, FRAGILE);
    again.ready().get(30, SECONDS);
    assertEquals(Status.OK, again.propose(good, GOOD).join().status());

    FailedCommand failed = cluster.node(0).control().failedCommand(bad).join();
    int number = failed.commands().get(0).number();
    Wait.slowly(30, "the skip")
        .until(
            () ->
                cluster
                    .node(0)
                    .control()
                    .skipCommand(bad, failed.instance(), number, Set.of())
                    .join(),
            result -> result.status() == Status.OK);
    for (int place = 0; place < 3; place++) {
      await(place, now -> now.problems().isEmpty() && now.brokenGroups().isEmpty());
    }
    // The peers must have reported that their machines run again.
    assertFalse(deployInVain(2, CANNOT_OPEN, "wrong path").isDone());
  }

  /**
   * Checks one of the first three nodes after each event, until a condition holds for each of them.
   */
  private void assertReadyUntil(Predicate<Health> condition) {
    long end = TestBed.current().clock().nanos() + SECONDS.toNanos(30);
    for (int holds = 0, place = 0; holds < 3; place = (place + 1) % 3) {
      Health health = cluster.node(place).health();
      assertTrue(health.isReady() && TestBed.current().clock().nanos() - end < 0, health::toString);
      holds = condition.test(health) ? holds + 1 : 0;
      VirtualBed.step();
    }
  }

  @Test
  void nodesStayReadyWhileAGroupIsCreatedAndFails() throws Exception {
    found(3, FRAGILE);
    CompletableFuture<Integer> created = cluster.catalog(0).createGroup("bad", TYPE, 3);
    CompletableFuture<ProposeResult> first =
        created.thenCompose(group -> cluster.node(0).propose(group, GOOD));
    assertReadyUntil(health -> first.isDone() && health.problems().isEmpty());

    cluster.node(0).propose(created.join(), BAD, result -> {});
    assertReadyUntil(health -> !health.brokenGroups().isEmpty());
  }

  @Test
  void aCorrectedMachineIsReadyAndServesWithTheVotesOfTheFaultyOnes() throws Exception {
    found(3, FRAGILE);
    int group = createGroup("bad", 3);
    cluster.node(0).propose(group, BAD, result -> {});
    awaitBroken(0, group);

    restart(0, CORRECTED);
    for (int place = 1; place < 3; place++) {
      // The answer to a survey and the heartbeat of the corrected node arrive in any order.
      await(
          place,
          health -> !health.isReady() && health.toString().contains("has executed this instance"));
    }
    cluster.node(0).ready().get(30, SECONDS);
    assertEquals(Status.OK, cluster.node(0).propose(group, BAD).get(30, SECONDS).status());
    assertFalse(cluster.node(1).health().isReady());
    restart(1, CORRECTED).ready().get(30, SECONDS);
  }

  @Test
  void aReleaseThatCannotOpenItsGroupsIsUnreadyAlsoIfNoNodeCan() throws Exception {
    found(3, CORRECTED);
    int group = createGroup("a", 3);
    CompletableFuture<Void> first = deployInVain(0, CANNOT_OPEN, "wrong path");
    CompletableFuture<Void> second =
        deployInVain(1, DOES_NOT_FIT, "half of NodeOptions.segmentBytes");
    await(2, health -> health.isReady() && health.toString().contains("has not opened the group"));
    assertFalse(first.isDone() || second.isDone());

    restart(2, CANNOT_OPEN);
    for (int place = 0; place < 3; place++) {
      assertFalse(await(place, health -> health.brokenGroups().contains(group)).isReady());
    }
  }

  @Test
  void aGroupWithOneReplicaIsJudgedByTheOtherGroupsOfItsType() throws Exception {
    found(3, CORRECTED);
    for (int i = 0; i < 3; i++) {
      createGroup("single-" + i, 1);
    }
    cluster.awaitSettled(0, layout -> ManagedCluster.replicasOn(layout, cluster.id(2)) == 1);
    assertFalse(deployInVain(2, CANNOT_OPEN, "wrong path").isDone());
  }

  @Test
  @Tag("extended")
  void aBadReleaseStaysUnreadyAfterItsReplicasWereReplaced() throws Exception {
    int place = placeOfTwoGroupsWithASpareNode();
    CompletableFuture<Void> ready = deployInVain(place, CANNOT_OPEN, "wrong path");
    Health health = await(place, now -> now.warnings().toString().contains("set aside in"));
    assertFalse(health.isReady() || ready.isDone(), health::toString);
  }

  @Test
  void aReleaseWhoseMachinesThrowStaysUnreadyAndKeepsItsReplicas() throws Exception {
    int place = placeOfTwoGroupsWithASpareNode();
    AtomicInteger attempts = new AtomicInteger();
    Node node =
        restart(
            place,
            group -> {
              attempts.incrementAndGet();
              THROWS.configure(group);
            });
    await(place, health -> health.problems().toString().contains("no such column"));
    Wait.slowly(45, "attempts for longer than replaceAfter").until(() -> attempts.get() >= 8);
    assertEquals(3, node.groups().size());
    Health health = node.health();
    assertFalse(health.isReady(), health::toString);
    assertTrue(health.problems().toString().contains("no such column"), health::toString);

    restart(place, CORRECTED).ready().get(30, SECONDS);
  }

  private int placeOfTwoGroupsWithASpareNode() throws Exception {
    replaceAfter = Duration.ofSeconds(3);
    found(3, CORRECTED);
    createGroup("a", 3);
    createGroup("b", 3);
    cluster.start(3).ready().get(30, SECONDS);
    var layout = cluster.awaitSettled(0, any -> true);
    return IntStream.range(0, 4)
        .filter(each -> ManagedCluster.replicasOn(layout, cluster.id(each)) == 2)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aStaticNodeIsFitButUnreadyIfItsGroupFailsEverywhere() throws Exception {
    try (TestCluster fixed = new TestCluster(directory, 3, 3)) {
      for (int id = 1; id <= 3; id++) {
        Recorder machine = new Recorder();
        machine.failsAt = "bad";
        fixed.start(id, machine);
      }
      fixed.awaitFinalized();
      fixed.propose(fixed.master(), "bad");
      for (int id = 1; id <= 3; id++) {
        Health health =
            Wait.seconds(30)
                .until(
                    fixed.node(id)::health,
                    now -> now.brokenGroups().equals(Set.of(0)) && now.isFit());
        assertFalse(health.isReady());
      }
      fixed.stop(3);
      fixed.start(3, new Recorder());
      Wait.seconds(30)
          .until(fixed.node(1)::health, now -> !now.isFit() && now.brokenGroups().isEmpty());
    }
  }
}
