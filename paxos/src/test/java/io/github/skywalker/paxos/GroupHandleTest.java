package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    assertEquals("4", text(group.propose(bytes("d"), ProposeOptions.DEFAULT).join().output()));
    CompletableFuture<ProposeResult> called = new CompletableFuture<>();
    group.propose(bytes("e"), called::complete);
    assertEquals("5", text(VirtualBed.current().awaitable(called).join().output()));
    assertEquals("a,b,c,d,e", text(group.query(new byte[0]).join()));

    assertThrows(IllegalArgumentException.class, () -> groups.apply(" "));
    assertThrows(IllegalArgumentException.class, () -> group.create(TYPE, 0));
    assertThrows(IllegalArgumentException.class, () -> group.withTimeout(Duration.ZERO));
  }

  @Test
  void nodesAndClientsHaveTheSameHandle() throws IOException {
    try (ManagedCluster cluster = start();
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      for (int i = 0; i < 8; i++) { // The groups spread over all nodes and all group loops.
        GroupAccess node = cluster.node(0);
        use(node::group, "node-" + i);
      }
      use(client::handle, "client");
    }
  }

  /** Proposes rising numbers in all ways, while the node runs, and checks their order. */
  private static void assertOneOrder(Node node, String name, int id) {
    GroupHandle group = node.group(name);
    List<Integer> answered = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      int number = i;
      byte[] value = bytes(Integer.toString(number));
      CompletableFuture<ProposeResult> result =
          switch (i % 3) {
            case 0 -> group.propose(value);
            case 1 -> node.propose(id, value);
            default -> group.propose(value, ProposeOptions.DEFAULT);
          };
      var _ = result.thenRun(() -> answered.add(number));
      VirtualBed.pass(Duration.ofMillis(i / 6));
    }
    List<Integer> all = IntStream.range(0, 60).boxed().toList();
    assertTrue(
        TestBed.current()
            .poll(Duration.ofSeconds(20), Duration.ofMillis(10), () -> answered.size() == 60));
    assertEquals(
        all.stream().map(String::valueOf).collect(Collectors.joining(",")),
        text(group.query(new byte[0]).join()));
    assertEquals(all, answered);
  }

  @Test
  void proposalsByNameAndByIdHaveOneOrderAlsoWhileTheNodeDoesNotKnowTheGroup() throws IOException {
    try (ManagedCluster cluster = start()) {
      for (int place = 0; place < 4; place++) {
        String name = "new-" + place;
        assertOneOrder(
            cluster.node(place), name, cluster.node(0).group(name).create(TYPE, 3).join());
      }

      cluster.stop(3);
      int id = cluster.node(0).group("missed").create(TYPE, 3).join();
      assertOneOrder(cluster.start(3), "missed", id);
    }
  }

  @Test
  void aNodeThatStartsSendsNoProposalToAFormerGroupOfTheName() throws IOException {
    try (ManagedCluster cluster = start()) {
      cluster.node(3).group("a").create(TYPE, 3).join();
      cluster.stop(3);
      cluster.catalog(0).deleteGroup("a").join();
      cluster.node(0).group("a").create(TYPE, 3).join();

      assertEquals("1", text(cluster.start(3).group("a").propose(bytes("a")).join().output()));
    }
  }

  @Test
  void aHandleHasTheLimitsAndTheTimeoutOfTheGroup() throws IOException {
    ManagedCluster options = new ManagedCluster(directory, 3);
    options.groupOptions =
        group -> group.maxPendingProposals(2).proposeTimeout(Duration.ofSeconds(2));
    try (ManagedCluster cluster = options.startFirst(3)) {
      Node node = cluster.node(0);
      GroupHandle group = node.group("a");
      int id = group.create(TYPE, 3).join();
      assertEquals(Status.OK, group.propose(bytes("a")).join().status());
      cluster.stop(1);
      cluster.stop(2);

      CompletableFuture<ProposeResult> usual = group.propose(bytes("b"));
      CompletableFuture<ProposeResult> patient =
          group.withTimeout(Duration.ofSeconds(8)).propose(bytes("c"));

      assertEquals(Status.OVERLOADED, group.propose(bytes("d")).join().status());
      assertEquals(Status.OVERLOADED, node.propose(id, bytes("e")).join().status());
      VirtualBed.pass(Duration.ofMillis(4_100));
      assertTrue(usual.isDone());
      assertFalse(patient.isDone());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aBurstRightAfterTheCreationHasTheLimitsOfTheGroup(int place) throws IOException {
    ManagedCluster options = new ManagedCluster(directory, 3);
    options.groupOptions =
        group -> group.maxPendingProposals(10).maxProposalBytes(100).maxPendingBytes(500);
    try (ManagedCluster cluster = options.startFirst(3)) {
      assertEquals(10, executedOfBurst(cluster, place, "small", 1));
      assertEquals(5, executedOfBurst(cluster, place, "large", 100));
    }
  }

  /** Creates a group through the first node, and proposes 100 values at once. */
  private static long executedOfBurst(ManagedCluster cluster, int place, String name, int bytes) {
    cluster.node(0).group(name).create(TYPE, 3).join();
    GroupHandle group = cluster.node(place).group(name);
    List<CompletableFuture<ProposeResult>> burst =
        IntStream.range(0, 100).mapToObj(i -> group.propose(new byte[bytes])).toList();
    List<Status> results = burst.stream().map(each -> each.join().status()).toList();
    int executed = Collections.frequency(results, Status.OK);
    assertEquals(
        Collections.nCopies(100 - executed, Status.OVERLOADED), results.subList(executed, 100));
    assertEquals(Integer.toString(executed + 1), text(group.propose(bytes("a")).join().output()));
    return executed;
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
      assertEquals(Status.TIMEOUT, impatient.propose(bytes("b"), once).join().status());

      cluster.start(0);
      assertEquals("2", text(group.propose(bytes("b"), once).join().output()));
      assertEquals("2", text(cluster.node(0).group("a").propose(bytes("b"), once).join().output()));
      assertEquals("a,b", text(group.query(new byte[0]).join()));
    }
  }
}
