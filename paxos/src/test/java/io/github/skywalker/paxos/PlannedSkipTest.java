package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica takes no checkpoint that a planned or a chosen skip makes invalid. Rule K5. */
@VirtualTime
@Tag("extended")
final class PlannedSkipTest {
  @TempDir Path directory;

  private static Status skip(FaultyCounters lab, int place) {
    ClusterControl control = lab.cluster.node(place).control();
    long failed = control.failedCommand(lab.group).join().instance();
    return control.skipCommand(lab.group, failed, 1, Set.of()).join().status();
  }

  @Test
  void aCorrectedReplicaThatHasNotVotedForTheSkipKeepsAUsableState() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld voter = lab.hook(0);
      lab.write("x", 100);
      lab.moveMasterTo(0);
      lab.throwing.addAll(List.of(0, 1, 2));
      lab.cluster.node(0).group("g").propose(TestCluster.bytes("bad")).join();
      List.of(0, 1, 2).forEach(place -> lab.await(place, State.WAITING));
      voter.loses = message -> message.getGroup() == lab.group && message.hasAccept();
      assertNotEquals(Status.OK, skip(lab, 0));
      voter.loses = message -> message.getGroup() == lab.group;
      List.of(1, 2, 0).forEach(lab.cluster::stop);

      lab.throwing.clear();
      lab.start(1);
      lab.await(1, State.SERVING);
      var _ = lab.cluster.node(1).control().local().checkpoint(lab.group);
      VirtualBed.pass(Duration.ofSeconds(2));
      HookedWorld withoutState = new HookedWorld();
      withoutState.loses = Envelope::hasPiece;
      lab.cluster.worlds.put(0, withoutState);
      lab.start(0);

      Wait.seconds(30).until(() -> lab.repairs(1) > 0);
      lab.await(1, State.SERVING);
      assertEquals(100, lab.read(1));
    }
  }

  /**
   * Each call delays the attempts of that replica, so the call must not depend on them. Rule K3.
   */
  @Test
  void aReplicaThatWaitsAtAnEarlierCommandCountsForTheMajorityOfASkip() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.moveMasterTo(1);
      lab.throwing.add(0);
      lab.write("bad", 1);
      lab.await(0, State.WAITING);
      Set<Integer> down = Set.of(lab.cluster.id(0), lab.cluster.id(2));
      lab.cluster.stop(2);
      lab.cluster.node(1).group("g").propose(FaultyCounters.FATAL).join();
      lab.await(1, State.WAITING);
      assertEquals(Status.UNAVAILABLE, skip(lab, 1));
      lab.throwing.clear();

      ClusterControl control = lab.cluster.node(1).control();
      long failed = control.failedCommand(lab.group).join().instance();
      assertEquals(Status.OK, control.skipCommand(lab.group, failed, 1, down).join().status());

      lab.await(0, State.SERVING);
      assertEquals(1, lab.read(0));
    }
  }

  /** It can take no last checkpoint there, and no log leads it further. */
  @Test
  void aReplicaBetweenACommandAndItsSkipFollowsADecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.write("x", 3);
      lab.cluster.node(0).group("g").propose(FaultyCounters.FATAL).join();
      List.of(0, 1, 2).forEach(place -> lab.await(place, State.WAITING));
      ClusterControl control = lab.cluster.node(0).control();
      long failed = control.failedCommand(lab.group).join().instance();
      Set<Integer> down = Set.of(lab.cluster.id(1));
      lab.cluster.stop(1);
      assertEquals(Status.OK, control.skipCommand(lab.group, failed, 1, down).join().status());
      List.of(0, 2).forEach(place -> lab.await(place, State.SERVING));
      lab.write("x", 100);
      lab.beginDispute(0, FaultyCounters.DIGEST_INSTANCES);
      lab.start(1);
      Wait.seconds(30).until(() -> lab.repairs(1) > 0);
      lab.await(1, State.DISPUTED);
      assertEquals(failed, lab.report(1).chosenUpTo());

      assertEquals(Status.OK, lab.resolve(2, 2).status());

      lab.awaitCounts(113, 113, 113);
    }
  }

  /** It accepts no checkpoint while it waits, so only a survey can end its wait. Rule K4. */
  @Test
  void aReplicaThatWasDownLearnsOfASkipThatNoLogHolds() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      ClusterControl control = lab.cluster.node(0).control();
      Set<Integer> down = Set.of(lab.cluster.id(1));
      for (List<Integer> running : List.of(List.of(0, 1, 2), List.of(0, 2))) {
        lab.cluster.node(0).group("g").propose(FaultyCounters.FATAL).join();
        running.forEach(place -> lab.await(place, State.WAITING));
        if (running.contains(1)) {
          lab.cluster.stop(1);
        }
        long failed = control.failedCommand(lab.group).join().instance();
        assertEquals(Status.OK, control.skipCommand(lab.group, failed, 1, down).join().status());
        List.of(0, 2).forEach(place -> lab.await(place, State.SERVING));
        lab.write("x", 100);
      }

      lab.start(1);

      lab.awaitCounts(200, 200, 200);
    }
  }

  @Test
  void aRefusedSkipDoesNotHoldUpTheCheckpointsOfAnIdleGroup() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.write("x", 3);
      lab.moveMasterTo(0);
      lab.throwing.add(1);
      lab.write("bad", 1);
      lab.await(1, State.WAITING);
      assertEquals(Status.CONFLICT, skip(lab, 1));
      lab.throwing.clear();
      lab.await(1, State.SERVING);

      long taken = lab.cluster.node(1).control().local().checkpoint(lab.group).join();

      assertEquals(lab.report(1).chosenUpTo(), taken);
      lab.awaitCounts(4, 4, 4);
    }
  }
}
