package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.FailedCommandTest.fragile;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestCluster.Recorder;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines of a static group throw at a command that another replica executes. Rules H1 to H5. */
@VirtualTime
final class StaticRepairTest {

  @TempDir Path directory;

  @Test
  void twoMembersKeepVotingAndTakeTheOtherStateOnlyByADecision() throws Exception {
    List<String> told = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.groupOptions = group -> group.onHalt((id, reason) -> told.add(reason));
      cluster.start(1, fragile());
      cluster.start(2, fragile());
      cluster.start(3, new Recorder());
      cluster.awaitFinalized();
      cluster.node(cluster.master()).control().local().moveMaster(0, 1).join();
      cluster.master();
      assertEquals(Status.OK, cluster.propose(3, "bad").status());

      Wait.seconds(30)
          .until(() -> told.size() == 2 && LocalReplica.of(cluster.node(3), 0).isMaster());
      assertEquals(Status.OK, cluster.propose(3, "after").status());
      assertEquals(State.WAITING, LocalReplica.of(cluster.node(1), 0).report().state());
      assertEquals(Status.CONFLICT, cluster.node(3).control().resolveDispute(0, 1).join().status());
      assertEquals(Status.OK, cluster.node(3).control().resolveDispute(0, 3).join().status());
      Wait.seconds(30)
          .until(() ->
              LocalReplica.of(cluster.node(1), 0).report().needsRestart()
                  && LocalReplica.of(cluster.node(2), 0).report().needsRestart());

      for (int id = 1; id <= 2; id++) {
        GroupReport report = LocalReplica.of(cluster.node(id), 0).report();
        assertEquals(
            List.of(State.REBUILDING, true), List.of(report.state(), report.needsRestart()));
        assertEquals(
            1, cluster.node(id).statistics().repairs().begun().get(RepairCause.FAILED_MACHINE));

        cluster.stop(id);
        Recorder again = fragile();
        cluster.start(id, again).ready().join();
        Wait.seconds(30).until(() -> List.copyOf(again.executed), List.of("bad", "after")::equals);
      }
      assertEquals(
          2, told.stream().filter(reason -> reason.contains("resolve-dispute 0 3")).count());
    }
  }
}
