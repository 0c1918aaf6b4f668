package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that makes no progress has a lag, in its own report and for the other nodes. */
@VirtualTime
final class ReportedLagTest {
  @TempDir Path directory;

  @Test
  void aHaltedReplicaHasItsLag() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      int master = cluster.master();
      int halted = cluster.other(master);
      cluster.halt(halted);
      for (int i = 0; i < 20; i++) {
        cluster.propose(master, "value");
      }
      ClusterControl control = cluster.node(master).control();

      Wait.seconds(10)
          .untilAsserted(() -> {
            NodeReport report = control.report(halted, new GroupSelection("", 0, 1)).join();
            var sums = report.statistics().groups();
            assertTrue(report.shownGroups().getFirst().lag() >= 20, report.toString());
            assertTrue(sums.maxLearningLag() + sums.maxApplyingLag() >= 20, sums.toString());
            assertTrue(control.lag(0, halted) >= 20);
            assertEquals(0, control.lag(0, master));
          });
    }
  }
}
