package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client gives the name of a target to a new group, while the deletion still runs. Rule O14. */
@NullMarked
@VirtualTime
final class RecreatedTargetTest {

  private static int executions(GroupHandle group) {
    return Integer.parseInt(text(group.query(new byte[0]).join()));
  }

  @Test
  void aMessageAfterTheCreationReachesTheNewGroup(@TempDir Path directory) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, 3);
    cluster.setClocks(Instant.now());
    cluster.managedOptions =
        managed ->
            managed
                .clientsMayCreate(EchoMachine.TYPE, 100)
                .groupType(EchoMachine.TYPE, group -> group.machine(EchoMachine::new));
    try (cluster) {
      cluster.startFirst(3).awaitSettled(0, layout -> layout.nodes().size() == 3);
      int master =
          cluster.placeOf(
              LocalReplica.of(cluster.node(0), Catalog.GROUP)
                  .master()
                  .orElseThrow()
                  .member()
                  .nodeId());
      int slow = (master + 1) % 3;
      Node node = cluster.node(slow);
      List<String> names = new ArrayList<>();
      for (int i = 0; names.size() < 2; i++) {
        if (node.replica(node.group("g" + i).create(EchoMachine.TYPE, 1).join()).isPresent()) {
          names.add("g" + i);
        }
      }
      GroupHandle sender = node.group(names.getFirst());
      String target = names.getLast();
      var _ = sender.propose(bytes(target + "<first")).join();
      Wait.seconds(30).until(() -> executions(sender) == 1);

      try (VirtualClient client = VirtualClient.connect(cluster.address(master))) {
        HookedWorld world = cluster.worlds.get(slow);
        long until = world.clock().wallMillis() + 500;
        world.drops =
            message ->
                message.getGroup() == Catalog.GROUP
                    && (message.hasAccept() || message.hasChosen() || message.hasLearned())
                    && world.clock().wallMillis() < until;
        Catalog catalog = cluster.catalog(master);
        CompletableFuture<Void> deletion = catalog.deleteGroup(target);
        Wait.seconds(30).until(() -> catalog.layout().group(target).isEmpty());
        var _ = client.handle(target).create(EchoMachine.TYPE, 3).join();

        var _ = sender.propose(bytes(target + "<second")).join();
        Wait.seconds(30).until(() -> executions(sender) == 2);
        deletion.join();
        assertEquals(1, executions(client.handle(target)));
      }
    }
  }
}
