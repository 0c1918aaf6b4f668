package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group skips a command by itself only if nobody can have acknowledged it. Rules K8, K9. */
@VirtualTime
final class AutomaticSkipTest {

  private static final List<Integer> ALL = List.of(0, 1, 2);

  @TempDir Path directory;

  private static long now() {
    return VirtualBed.current().clock().nanos();
  }

  private static void assertThrown(ProposeResult result) {
    assertEquals(Status.CONFLICT, result.status(), result::toString);
    assertTrue(result.detail().contains("IllegalStateException"), result::toString);
    assertTrue(result.detail().contains("a bug"), result::toString);
  }

  private static void assertWaits(FaultyCounters lab, List<Integer> places) {
    places.forEach(place -> lab.await(place, State.WAITING));
    VirtualBed.pass(Duration.ofSeconds(20));
    for (int place : places) {
      assertEquals(State.WAITING, lab.report(place).state());
      assertEquals(0, lab.cluster.node(place).statistics().repairs().skippedCommands());
    }
  }

  @Test
  void machinesThatCannotUndoAreReplacedAndServeWithinASecond() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.write("x", 50);
      long began = now();

      CompletableFuture<ProposeResult> bad = lab.client.group("g").propose(FaultyCounters.FATAL);
      CompletableFuture<ProposeResult> next = lab.client.group("g").propose(bytes("x"));
      while (!next.isDone()) {
        VirtualBed.step();
        lab.cluster.runningNodes().forEach(node -> assertTrue(node.health().isReady()));
      }

      assertEquals(Status.OK, next.join().status());
      assertTrue(now() - began < 1_000_000_000, now() - began + " ns");
      assertThrown(bad.join());
      lab.awaitCounts(51, 51, 51);
      assertEquals(1, lab.cluster.node(1).statistics().repairs().skippedCommands());
    }
  }

  /** The first skip replaces the machines, which ends the callers of the later commands. */
  @Test
  void severalCommandsOfOneValueAreSkipped() throws IOException {
    skipAtOnce(4);
  }

  @Test
  @Tag("extended")
  void eachOfAHundredCallersGetsItsException() throws IOException {
    skipAtOnce(100);
  }

  private void skipAtOnce(int commands) throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.write("x", 1);

      List<CompletableFuture<ProposeResult>> bad =
          Stream.generate(() -> lab.client.group("g").propose(FaultyCounters.FATAL))
              .limit(commands)
              .toList();

      lab.write("x", 1);
      bad.forEach(call -> assertThrown(call.join()));
      lab.awaitCounts(2, 2, 2);
    }
  }

  @Test
  @Tag("extended")
  void commandsOfAllNodesThatThrowOneAfterTheOtherAreSkipped() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.write("x", 1);
      for (int round = 0; round < 12; round++) {
        List<CompletableFuture<ProposeResult>> bad = new ArrayList<>();
        List<CompletableFuture<ProposeResult>> good = new ArrayList<>();
        for (int place : ALL) {
          bad.add(lab.cluster.node(place).group("g").propose(FaultyCounters.FATAL));
          good.add(lab.cluster.node(place).group("g").propose(bytes("x")));
          VirtualBed.pass(Duration.ofNanos(100_000L * round * round));
        }

        good.forEach(call -> assertEquals(Status.OK, call.join().status(), call.join()::toString));
        bad.forEach(call -> assertThrown(call.join()));
      }
      lab.awaitCounts(37, 37, 37);
    }
  }

  @Test
  @Tag("extended")
  void aCommandThatOneMemberHasExecutedIsNotSkipped() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.moveMasterTo(0);
      lab.throwing.addAll(List.of(0, 1));

      lab.write("bad", 1);

      assertWaits(lab, List.of(0, 1));
      assertEquals(1, lab.read(2));
    }
  }

  @Test
  void aReplayByANewReleaseIsNotSkipped() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.write("bad", 1);
      lab.awaitCounts(1, 1, 1);

      lab.throwing.addAll(ALL);
      for (int place : ALL) {
        lab.restart(place);
      }

      assertWaits(lab, ALL);
    }
  }

  /** The origin throws at its first execution, and the others throw only after their restarts. */
  @Test
  @Tag("extended")
  void aCommandThatAFormerProcessHasExecutedIsNotSkipped() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.moveMasterTo(0);
      lab.throwing.addAll(List.of(0, 1));
      lab.write("bad", 1);

      lab.throwing.add(2);
      lab.restart(2);

      assertWaits(lab, ALL);
    }
  }

  @Test
  @Tag("extended")
  void callersLearnOfTheWaitAtOnceWhileAMemberIsDown() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.moveMasterTo(0);
      lab.write("x", 1);
      lab.cluster.stop(2);
      long began = now();

      ProposeResult result = lab.client.group("g").propose(FaultyCounters.FATAL).join();

      assertEquals(Status.HALTED, result.status());
      assertTrue(now() - began < 1_000_000_000, now() - began + " ns");
      assertWaits(lab, List.of(0, 1));
    }
  }

  @Test
  @Tag("extended")
  void theSkipFollowsWhenAMemberThatWasCutOffHasThrownToo() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      HookedWorld slow = lab.hook(2);
      lab.moveMasterTo(0);
      lab.write("x", 1);
      slow.loses = message -> message.getGroup() == lab.group;
      assertNotEquals(
          Status.OK, lab.cluster.node(0).group("g").propose(FaultyCounters.FATAL).join().status());
      assertWaits(lab, List.of(0, 1));

      slow.loses = _ -> false;

      ALL.forEach(place -> lab.await(place, State.SERVING));
      lab.write("x", 1);
      lab.awaitCounts(2, 2, 2);
    }
  }

  @Test
  @Tag("extended")
  void aWitnessNeedNotThrow() throws IOException {
    try (FaultyCounters lab = FaultyCounters.skipping(directory)) {
      lab.start(3);
      lab.cluster.node(3).ready().join();
      lab.startWitness(4);
      lab.cluster.node(4).ready().join();
      lab.cluster.catalog(0).setReplicas("g", 5).join();
      Wait.seconds(90).until(() -> lab.report(0).membership().members().size() == 5);
      lab.await(3, State.SERVING);
      lab.write("x", 1);

      assertThrown(lab.client.group("g").propose(FaultyCounters.FATAL).join());

      lab.write("x", 1);
      assertEquals(2, lab.read(0));
    }
  }

  /* Static groups. */

  private static final int GROUP = 1;

  private static final class Counter implements StateMachine {
    private final boolean undoes;
    private long count;

    Counter(boolean undoes) {
      this.undoes = undoes;
    }

    @Override
    public Object execute(Execution command) {
      count++;
      String text = ManagedCluster.text(command.copyValue());
      if (!text.equals("x")) {
        count -= undoes ? 1 : 0;
        throw new IllegalStateException(
            "a bug", text.equals("bad") ? null : new AccessDeniedException(text));
      }
      return count;
    }

    @Override
    public boolean hasUndoneFailure() {
      return undoes;
    }
  }

  private TestCluster found(UnaryOperator<GroupOptions.Builder> options) throws IOException {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions =
        node ->
            node.group(
                options.apply(GroupOptions.builder(GROUP).membership(cluster.founding())).build());
    cluster.startFounders().awaitFinalized();
    Stream.of(1, 2, 3).forEach(id -> cluster.node(id).ready().join());
    assertEquals(1L, propose(cluster, "x").join().output());
    return cluster;
  }

  private static CompletableFuture<ProposeResult> propose(TestCluster cluster, String command) {
    return cluster.node(2).propose(GROUP, bytes(command));
  }

  private static State stateOn(TestCluster cluster, int id) {
    return LocalReplica.of(cluster.node(id), GROUP).report().state();
  }

  private static void assertWaits(TestCluster cluster, String command) {
    assertEquals(Status.HALTED, propose(cluster, command).join().status());
    VirtualBed.pass(Duration.ofSeconds(10));
    Stream.of(1, 2, 3).forEach(id -> assertEquals(State.WAITING, stateOn(cluster, id)));
  }

  @Test
  void aStaticGroupWhoseMachinesUndoAnswersEachCallerInOrder() throws IOException {
    try (TestCluster cluster = found(group -> group.machine(new Counter(true)))) {
      List<CompletableFuture<ProposeResult>> calls =
          Stream.of("x", "bad", "x", "bad", "x").map(each -> propose(cluster, each)).toList();

      assertEquals(4L, calls.get(4).join().output());
      assertTrue(calls.stream().allMatch(CompletableFuture::isDone));
      assertEquals(3L, calls.get(2).join().output());
      assertThrown(calls.get(1).join());
      assertThrown(calls.get(3).join());
    }
  }

  @Test
  @Tag("extended")
  void aSkipDoesNotWaitForACheckpointThatIsBeingWritten() throws IOException {
    try (TestCluster cluster = found(group -> group.machine(new Counter(true)))) {
      List<Runnable> late = new ArrayList<>();
      cluster.world(2).diverts = (loop, task) -> loop.contains("checkpoints") && late.add(task);

      ProposeResult result = propose(cluster, "bad").join();

      cluster.world(2).diverts = (_, _) -> false;
      late.forEach(Runnable::run);
      assertThrown(result);
    }
  }

  @Test
  @Tag("extended")
  void theRequestIdOfASkippedCommandIsNotUsedUp() throws IOException {
    try (TestCluster cluster = found(group -> group.machine(new Counter(true)))) {
      ProposeOptions how = ProposeOptions.DEFAULT.withRequestId(RequestId.ofCaller("caller", 1));

      assertThrown(cluster.node(2).propose(GROUP, bytes("bad"), how).join());

      assertEquals(2L, cluster.node(2).propose(GROUP, bytes("x"), how).join().output());
    }
  }

  @Test
  @Tag("extended")
  void aStaticGroupWithAFactoryGetsNewMachines() throws IOException {
    try (TestCluster cluster = found(group -> group.machine(() -> new Counter(false)))) {
      ProposeResult result = propose(cluster, "bad").join();
      assertTrue(result.detail().contains("a bug"), result::toString);

      VirtualBed.pass(Duration.ofSeconds(1));

      assertEquals(2L, propose(cluster, "x").join().output());
    }
  }

  @Test
  @Tag("extended")
  void aStaticGroupThatWouldNeedARestartWaits() throws IOException {
    try (TestCluster cluster = found(group -> group.machine(new Counter(false)))) {
      assertWaits(cluster, "bad");
    }
  }

  @Test
  @Tag("extended")
  void aShortageIsNoFaultOfTheCommand() throws IOException {
    try (TestCluster cluster = found(group -> group.machine(new Counter(true)))) {
      assertWaits(cluster, "file");
    }
  }

  @Test
  @Tag("extended")
  void aGroupWhoseFollowersProposeWaits() throws IOException {
    try (TestCluster cluster =
        found(group -> group.machine(new Counter(true)).followersPropose(true))) {
      assertWaits(cluster, "bad");
    }
  }
}
