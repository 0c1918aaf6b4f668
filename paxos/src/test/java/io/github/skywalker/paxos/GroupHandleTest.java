package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same code uses a group by its name on a node with a replica, on another, and in a client. */
@Tag("extended")
@VirtualTime
final class GroupHandleTest {
  @TempDir Path directory;

  private ManagedCluster start() throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, 4);
    cluster.managedOptions = managed -> managed.clientsMayCreate(TYPE, 10);
    cluster.nodeOptions = node -> node.groupLoops(3);
    return cluster.startFirst(4);
  }

  private static void use(Function<String, GroupHandle> groups, String name) {
    GroupHandle group = groups.apply(name);
    assertEquals(name, group.name());
    assertEquals(Status.INVALID_NODE, group.propose(bytes("early")).join().status());

    int id = group.create(TYPE, 1).join();
    assertEquals(id, group.create(TYPE, 1).join());
    List<CompletableFuture<ProposeResult>> results =
        Stream.of("a", "b", "c").map(value -> group.propose(bytes(value))).toList();
    assertEquals(
        List.of("1", "2", "3"), results.stream().map(each -> text(each.join().output())).toList());
    assertEquals(
        "4", text(group.proposeUntilKnown(bytes("d"), ProposeOptions.DEFAULT).join().output()));
    assertEquals("a,b,c,d", text(group.query(new byte[0]).join()));

    assertThrows(IllegalArgumentException.class, () -> groups.apply(" "));
    assertThrows(IllegalArgumentException.class, () -> group.create(TYPE, 0));
    assertThrows(IllegalArgumentException.class, () -> group.withTimeout(Duration.ZERO));
  }

  @Test
  void nodesAndClientsHaveTheSameHandle() throws IOException {
    try (ManagedCluster cluster = start();
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      for (int i = 0; i < 8; i++) { // The groups spread over all nodes and all group loops.
        use(cluster.node(0)::group, "node-" + i);
      }
      use(client::handle, "client");
    }
  }

  @Test
  void aCallerContinuesWithItsIdAfterTheDeadline() throws IOException {
    try (ManagedCluster cluster = start()) {
      GroupHandle group = cluster.node(3).group("a");
      group.create(TYPE, 4).join();
      assertEquals(Status.OK, group.propose(bytes("a")).join().status());
      ProposeOptions once = ProposeOptions.DEFAULT.withRequestId(TestBed.current().requestId());
      cluster.stop(0);
      cluster.stop(1);

      GroupHandle impatient = group.withTimeout(Duration.ofSeconds(1));
      assertEquals(Status.TIMEOUT, impatient.proposeUntilKnown(bytes("b"), once).join().status());

      cluster.start(0);
      assertEquals("2", text(group.proposeUntilKnown(bytes("b"), once).join().output()));
      assertEquals(
          "2",
          text(cluster.node(0).group("a").proposeUntilKnown(bytes("b"), once).join().output()));
      assertEquals("a,b", text(group.query(new byte[0]).join()));
    }
  }
}
