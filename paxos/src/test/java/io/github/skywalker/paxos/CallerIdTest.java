package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers propose with the ids and call numbers of their own clients. Rule E20. */
@NullMarked
@VirtualTime
final class CallerIdTest {

  private static ProposeOptions call(String caller, long number) {
    return ProposeOptions.DEFAULT.withRequestId(RequestId.ofCaller(caller, number));
  }

  private static long executed(ProposeResult result) {
    assertEquals(Status.OK, result.status(), result::toString);
    return result.instance();
  }

  private static long send(Node server, int number) {
    return executed(server.propose(0, bytes("pay" + number), call("app", number)).join());
  }

  private static void assertOutput(int number, GroupHandle group) {
    ProposeResult result = group.call(bytes("pay" + number), call("app", number)).join();
    assertEquals(Status.OK, result.status(), result::toString);
    assertEquals(Integer.toString(number), ManagedCluster.text(result.outputBytes()));
  }

  @Test
  void aStaticGroupExecutesACallOnce(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      cluster.awaitFinalized();
      int master = cluster.master();
      var atOnce = cluster.node(cluster.other(master)).propose(0, bytes("pay1"), call("app", 1));
      long first = send(cluster.node(master), 1);
      assertEquals(first, executed(atOnce.join()));

      cluster.stop(master);
      Node successor = cluster.node(cluster.master());
      assertEquals(first, send(successor, 1));
      long second = send(successor, 2);
      cluster.start(master);
      for (int id = 1; id <= 3; id++) {
        cluster.catchUp(id);
        var _ = cluster.node(id).control().local().checkpoint(0).join();
      }
      long third = send(cluster.node(1), 3);

      IntStream.rangeClosed(1, 3).forEach(cluster::stop);
      cluster.startFounders();
      for (int id = 1; id <= 3; id++) {
        Node server = cluster.node(id);
        server.ready().join();
        assertEquals(
            List.of(first, second, third),
            List.of(send(server, 1), send(server, 2), send(server, 3)));
        assertEquals(
            Status.CONFLICT, server.propose(0, bytes("other"), call("app", 1)).join().status());
        assertEquals(
            List.of("pay1", "pay2", "pay3"),
            cluster.machine(id).executed.stream()
                .filter(value -> value.startsWith("pay"))
                .toList());
      }
    }
  }

  @Test
  void aManagedGroupExecutesACallOnce(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 4).startFirst(4);
        VirtualClient client = VirtualClient.connect(cluster.address(0), cluster.address(1))) {
      int id = cluster.node(0).group("orders").create(ManagedCluster.TYPE, 3).join();
      GroupHandle remote = client.handle("orders");
      assertOutput(1, remote);

      int master = cluster.placeOf(remote.master().join().member().nodeId());
      cluster.stop(master);
      for (Node server : cluster.runningNodes()) {
        assertOutput(1, server.group("orders"));
        assertOutput(2, server.group("orders"));
        if (server.groups().contains(id)) {
          var _ = server.control().local().checkpoint(id).join();
        }
      }
      assertOutput(3, remote);

      IntStream.range(0, 4).filter(place -> place != master).forEach(cluster::stop);
      cluster.startFirst(4);
      for (Node server : cluster.runningNodes()) {
        IntStream.rangeClosed(1, 3).forEach(number -> assertOutput(number, server.group("orders")));
      }
      assertEquals(Status.CONFLICT, remote.propose(bytes("other"), call("app", 1)).join().status());
      assertEquals("pay1,pay2,pay3", ManagedCluster.text(remote.query(new byte[0]).join()));
    }
  }

  @Test
  void callsThatShareAnEntryKeepTheirOwnIdsAndResults(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      var _ = cluster.node(0).group("orders").create(ManagedCluster.TYPE, 3).join();
      GroupHandle remote = client.handle("orders");
      assertOutput(1, remote);

      List<CompletableFuture<ProposeResult>> calls =
          List.of(
              remote.call(bytes("pay2"), call("app", 2)),
              remote.call(bytes("pay1"), call("app", 1)),
              remote.call(bytes("pay3"), ProposeOptions.DEFAULT),
              remote.call(bytes("other"), call("app", 1)),
              remote.call(bytes("pay2"), call("app", 2)),
              remote.call(bytes("pay4"), call("app", 4)));

      assertEquals(
          List.of("2", "1", "3", "CONFLICT", "2", "4"),
          calls.stream()
              .map(CompletableFuture::join)
              .map(end ->
                  end.status() == Status.OK
                      ? ManagedCluster.text(end.outputBytes())
                      : end.status().name())
              .toList());
      assertOutput(4, cluster.node(1).group("orders"));
      assertEquals("pay1,pay2,pay3,pay4", ManagedCluster.text(remote.query(new byte[0]).join()));
    }
  }

  @Test
  @Tag("extended")
  void aRepetitionAfterTenMinutesIsRefused(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      var _ = cluster.node(0).group("orders").create(ManagedCluster.TYPE, 3).join();
      GroupHandle remote = client.handle("orders");
      assertOutput(1, remote);

      VirtualBed.pass(Duration.ofMinutes(11));
      ProposeResult late = remote.call(bytes("pay1"), call("app", 1)).join();
      assertEquals(Status.TIMEOUT, late.status());
      assertTrue(late.detail().contains("needs a higher number"), late::toString);
      assertOutput(2, remote);
    }
  }

  @Test
  @Tag("extended")
  void aFullGroupRefusesOnlyNewCallers(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3)) {
      GroupHandle group = cluster.node(0).group("orders");
      var _ = group.create(ManagedCluster.TYPE, 1).join();
      assertOutput(1, group);
      List<CompletableFuture<ProposeResult>> waiting = new ArrayList<>();
      for (int caller = 1; caller < 100_000; caller++) {
        waiting.add(group.propose(new byte[0], call("c" + caller, 1)));
        if (caller % 271 == 0) { // A divisor of the number of calls.
          waiting.forEach(result -> executed(result.join()));
          waiting.clear();
        }
      }

      ProposeResult refused = group.propose(bytes("x"), call("new", 1)).join();
      assertEquals(Status.OVERLOADED, refused.status(), refused::toString);
      assertTrue(refused.detail().contains("100,000 callers"), refused::toString);
      executed(group.propose(bytes("pay2"), call("app", 2)).join());
      assertEquals(Status.TIMEOUT, group.propose(bytes("pay1"), call("app", 1)).join().status());
    }
  }
}
