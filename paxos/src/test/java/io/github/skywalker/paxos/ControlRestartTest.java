package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of an operator on a node that has restarted. */
@VirtualTime
final class ControlRestartTest {

  @Test
  void anAnswerToTheEarlierProcessCompletesNoCall(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 2)) {
      cluster.startFounders();
      List<Envelope> answers = new CopyOnWriteArrayList<>();
      cluster.world(2).loses = message -> message.hasControlAnswer() && answers.add(message);
      var _ = askSecondNode(cluster, "no such group");
      await(() -> answers.size() == 1);

      cluster.stop(1);
      cluster.start(1);
      CompletableFuture<NodeReport> report = askSecondNode(cluster, "");
      await(() -> answers.size() == 2);
      PaxosNode first = cluster.inside(1);
      answers.forEach(answer -> first.peers.router.received(2, 1, answer));

      assertEquals(1, report.get().foundGroups());
    }
  }

  private static CompletableFuture<NodeReport> askSecondNode(TestCluster cluster, String search)
      throws Exception {
    cluster.catchUp(1); // The two nodes are connected then.
    return cluster.node(1).control().report(2, new GroupSelection(search, 0, 1));
  }
}
