package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestCluster.Recorder;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that throws on all nodes of a static group. */
@VirtualTime
class FailedCommandTest {
  @TempDir Path directory;

  static Recorder fragile() {
    Recorder machine = new Recorder();
    machine.failsAt = "bad";
    return machine;
  }

  static void skip(TestCluster cluster, Integer... down) {
    ClusterControl control = cluster.node(1).control();
    FailedCommand found =
        Wait.seconds(30)
            .ignoreException(CompletionException.class)
            .until(() -> control.failedCommand(0).join(), failed -> true);
    int number = found.commands().get(0).number();
    Wait.slowly(30, "the skip")
        .until(
            () -> control.skipCommand(0, found.instance(), number, Set.of(down)).join(),
            result -> result.status() == Status.OK);
  }

  @Test
  void afterARestartAllOtherCommandsAreExecutedAlsoOnANewNode() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 4)) {
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, fragile());
      }
      cluster.awaitFinalized();
      int master = cluster.master();
      assertEquals(Status.OK, cluster.propose(master, "a").status());
      ProposeResult bad = cluster.propose(master, "bad");
      assertEquals(Status.HALTED, bad.status());
      assertTrue(bad.detail().contains("told to fail"), bad.detail());

      skip(cluster);
      String advice = LocalReplica.of(cluster.node(1), 0).report().haltReason().orElseThrow();
      assertTrue(advice.contains("restart the node"), advice);
      for (int id = 1; id <= 3; id++) {
        Node node = cluster.node(id);
        Wait.seconds(30)
            .until(() ->
                LocalReplica.of(node, 0).report().haltReason().orElse("").contains("is skipped"));
      }
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
        cluster.start(id, fragile());
      }
      assertEquals(Status.OK, cluster.propose(cluster.master(), "b").status());

      cluster.followed = node -> List.copyOf(cluster.founding().members());
      cluster.start(4, fragile());
      for (int id = 1; id <= 4; id++) {
        Recorder machine = cluster.machine(id);
        Wait.seconds(30).until(() -> List.copyOf(machine.executed), List.of("a", "b")::equals);
      }
    }
  }

  @Test
  void theStoredStateOfAMachineThatThrewIsNotUsed() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.start(1, fragile());
      cluster.awaitFinalized();
      cluster.master();
      cluster.propose(1, "a");
      cluster.node(1).control().local().checkpoint(0).join();
      cluster.propose(1, "b");
      cluster.propose(1, "bad");
      skip(cluster);
      cluster.stop(1);

      Recorder stored = cluster.machine(1).stored();
      stored.executed.add("half of the bad command");
      stored.failsAt = "bad";
      cluster.start(1, stored);
      cluster.catchUp(1);
      assertEquals(List.of("a", "b"), stored.executed);
    }
  }
}
