package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routers of a node with several group loops, whose groups are all on another node. */
@Tag("extended")
@Tag("real-time")
final class ManagedRoutingTest {
  private static final int LOOPS = 3;
  private static final ExecutorService POOL = Executors.newCachedThreadPool();
  private static final HookedWorld WORLD = new HookedWorld();

  /** Consecutive ids, so two for each loop. */
  private static final List<Integer> GROUPS = new ArrayList<>();

  private static ManagedCluster cluster;
  private static Node sender;

  @BeforeAll
  static void startAHostAndASender(@TempDir Path directory) throws Exception {
    cluster = new ManagedCluster(directory, 2);
    cluster.managedOptions = managed -> managed.join(cluster.address(0));
    cluster.nodeOptions = TestCluster::withLongLease;
    cluster.startFirst(1);
    cluster.catalog(0).pauseMoves().get(45, SECONDS);
    for (int i = 0; i < 2 * LOOPS; i++) {
      GROUPS.add(cluster.catalog(0).createGroup("group-" + i, TYPE, 1).get(45, SECONDS));
    }
    cluster.nodeOptions =
        node -> TestCluster.withLongLease(node).groupLoops(LOOPS).callbackExecutor(POOL);
    cluster.worlds.put(1, WORLD);
    sender = cluster.start(1);
    sender.ready().get(45, SECONDS);
    cluster.awaitLayout(1, layout -> layout.groups().size() > GROUPS.size());
    for (int group : GROUPS) {
      assertOk(sender.propose(group, bytes("first")));
    }
  }

  @AfterAll
  static void close() {
    cluster.close();
    POOL.shutdown();
  }

  private static ProposeResult assertOk(CompletableFuture<ProposeResult> proposal)
      throws Exception {
    ProposeResult result = proposal.get(45, SECONDS);
    assertEquals(Status.OK, result.status(), result.detail());
    return result;
  }

  @Test
  void theRepliesToEachGroupReachItsRouter() throws Exception {
    for (int group : GROUPS) {
      int executed = Integer.parseInt(text(assertOk(sender.propose(group, bytes("x"))).output()));
      byte[] all = sender.query(group, new byte[0], ReadConsistency.LINEARIZABLE).get(45, SECONDS);
      assertEquals(executed, text(all).split(",", -1).length);
    }
  }

  @Test
  void aBlockedCallbackOnAPoolDelaysNoOtherGroup() throws Exception {
    CompletableFuture<Void> blocks = new CompletableFuture<>();
    CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    try {
      sender.propose(
          GROUPS.get(0),
          bytes("x"),
          result -> {
            blocks.complete(null);
            mayReturn.join();
          });
      blocks.get(45, SECONDS);
      for (int group : GROUPS.subList(1, GROUPS.size())) {
        assertOk(sender.propose(group, bytes("x")));
      }
    } finally {
      mayReturn.complete(null);
    }
  }

  @Test
  void aMessageThatWaitsBeyondTheTimeoutKeepsItsValue() throws Exception {
    int group = GROUPS.get(1);
    assertOk(sender.propose(group, bytes("x"))); // The session is open and idle.
    CompletableFuture<GroupRequest> held = new CompletableFuture<>();
    WORLD.loses =
        message -> {
          message.getRequests().getRequestsList().stream()
              .filter(request -> request.getGroup() == group)
              .filter(request -> request.getKind() == GroupRequest.Kind.PROPOSE)
              .forEach(held::complete);
          return message.hasRequests();
        };
    try {
      byte[] value = bytes("proposed");
      ProposeOptions brief = ProposeOptions.DEFAULT.withTimeout(Duration.ofSeconds(1));
      assertEquals(Status.TIMEOUT, sender.propose(group, value, brief).get(45, SECONDS).status());
      Arrays.fill(value, (byte) '?');
      assertEquals("proposed", held.get(45, SECONDS).getValue().toStringUtf8());
    } finally {
      WORLD.loses = message -> false;
    }
  }
}
