package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The machines of a master block their thread, and those of the other members work. Rule N9. */
@Tag("real-time")
@Tag("extended")
final class HungMasterTest {
  private static final String WARNING = "a call of a machine has not returned";

  @TempDir Path directory;

  @Test
  void itHandsOverWarnsAndLeadsAgainOnlyAfterTheCallHasReturned() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions = CorrespondentMachine::addType;
      // The balance always wants the masters on this node.
      cluster.nodeOptions = node -> node.masterPriority(5);
      Node hung = cluster.start(0);
      cluster.nodeOptions = node -> node;
      Node other = cluster.start(1);
      cluster.start(2).ready().join();
      Wait.seconds(30).until(() -> other.health().isReady() && other.formats().isFinalized());
      int group = cluster.catalog(1).createGroup("g", CorrespondentMachine.TYPE, 3).join();
      cluster.catalog(1).createGroup("target", CorrespondentMachine.TYPE, 3).join();
      Wait.seconds(30)
          .until(() -> hung.groups().contains(group) && LocalReplica.of(hung, group).isMaster());

      GatedMachine gate = new GatedMachine("query");
      var read =
          LocalReplica.of(hung, group).read(ReadConsistency.LOCAL, () -> gate.query(new byte[0]));
      try {
        gate.awaitBlocked();
        Wait.seconds(30).until(() -> hung.health().warnings().toString().contains(WARNING));
        CorrespondentMachine.exchange(other, "g", "target", "paid");

        assertEquals(1, hung.statistics().groups().hung());
        for (int round = 0; round < 8; round++) {
          Node master = awaitMaster(cluster, group);
          ControlResult back = master.control().local().moveMaster(group, cluster.id(0)).join();
          assertEquals(Status.NOT_CAUGHT_UP, back.status(), back.detail());
          assertEquals(Status.OK, master.control().local().retireMaster(group).join().status());
        }
        assertFalse(LocalReplica.of(hung, group).isMaster());
      } finally {
        gate.release();
      }

      Wait.seconds(30).until(() -> read.isDone() && LocalReplica.of(hung, group).isMaster());
      assertFalse(hung.health().warnings().toString().contains(WARNING));
      assertEquals(0, hung.statistics().groups().hung());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"execute", "query", "capture"})
  void eachCallThatBlocksTheMachinesMovesTheMaster(String call) throws Exception {
    GatedMachine gate = new GatedMachine(call);
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions = managed -> managed.groupType("t", options -> options.machine(gate));
      cluster.nodeOptions = node -> node.masterPriority(5);
      Node hung = cluster.start(0);
      cluster.managedOptions =
          managed ->
              managed.groupType("t", options -> options.machine(new GatedMachine("nothing")));
      cluster.nodeOptions = node -> node;
      Node other = cluster.start(1);
      cluster.start(2).ready().join();
      cluster.awaitLayout(1, layout -> layout.nodes().size() == 3);
      other.ready().join();
      int group = cluster.catalog(1).createGroup("g", "t", 3).join();
      Wait.seconds(30)
          .until(() -> hung.groups().contains(group) && LocalReplica.of(hung, group).isMaster());
      try {
        assertEquals(Status.OK, other.propose(group, new byte[1]).join().status());
        var _ = hung.query(group, new byte[0], ReadConsistency.LOCAL);
        var _ = hung.control().local().checkpoint(group);
        gate.awaitBlocked();
        assertEquals(Status.OK, other.propose(group, new byte[1]).join().status());

        Wait.seconds(30)
            .until(() ->
                LocalReplica.of(other, group).isMaster()
                    || LocalReplica.of(cluster.node(2), group).isMaster());
        assertTrue(hung.health().warnings().toString().contains(WARNING));
      } finally {
        gate.release();
      }
    }
  }

  private static Node awaitMaster(ManagedCluster cluster, int group) {
    List<Node> all = IntStream.range(0, 3).mapToObj(cluster::node).toList();
    return Wait.seconds(30)
        .until(
            () -> all.stream().filter(node -> LocalReplica.of(node, group).isMaster()).toList(),
            masters -> masters.size() == 1)
        .get(0);
  }
}
