package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@VirtualTime
final class LocalReplicaTest {
  @TempDir Path directory;

  @Test
  void aNodeHasOpenedItsReplicasWhenItsCreationHasCompleted() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3)) {
      Node node = cluster.node(0);
      int created = node.group("single").create(ManagedCluster.TYPE, 3).get();
      assertEquals(created, node.replica(created).orElseThrow().report().group());

      var elsewhere = cluster.node(1).group("twice").create(ManagedCluster.TYPE, 3);
      int repeated = node.group("twice").create(ManagedCluster.TYPE, 3).get();
      assertTrue(node.replica(repeated).isPresent());
      assertEquals(repeated, elsewhere.get());

      node.shards("many").create(ManagedCluster.TYPE, 4, 3).get();
      List<Integer> shards = cluster.catalog(0).shardsOf("many");
      assertEquals(4, shards.stream().filter(id -> node.replica(id).isPresent()).count());
    }
  }

  @Test
  void onlyTheNodeThatHostsAGroupHasItsReplica() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3)) {
      int group = cluster.node(0).group("single").create(ManagedCluster.TYPE, 1).get();
      ProposeResult written = cluster.node(0).propose(group, new byte[] {1}).get();
      List<Node> hosts =
          cluster.runningNodes().stream().filter(node -> node.replica(group).isPresent()).toList();
      assertEquals(1, hosts.size());
      Node host = hosts.get(0);
      LocalReplica replica = host.replica(group).orElseThrow();
      assertEquals(List.of(host.self()), List.copyOf(replica.membership().members()));
      assertEquals(written.instance(), replica.readBarrier(ReadConsistency.LINEARIZABLE).get());

      cluster.catalog(0).deleteGroup("single").get();

      var _ = Wait.seconds(30).until(() -> host.replica(group), Optional::isEmpty);
      assertEquals(
          Status.INVALID_NODE, assertThrows(NodeException.class, replica::report).status());
      var read = replica.read(ReadConsistency.LOCAL, () -> 1);
      assertInstanceOf(
          NodeException.class, assertThrows(ExecutionException.class, read::get).getCause());
    }
  }
}
