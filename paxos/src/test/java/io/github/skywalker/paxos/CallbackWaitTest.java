package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wait for a future on the thread that must complete it is refused, and blocks nothing. */
@Tag("extended")
@Tag("real-time")
final class CallbackWaitTest {
  private static final byte[] VALUE = bytes("x");

  @TempDir Path directory;

  /** Returns the result of a call in the callback of a proposal. */
  private static CompletableFuture<Object> inCallback(GroupHandle group, Callable<?> call) {
    CompletableFuture<Object> outcome = new CompletableFuture<>();
    group.propose(
        VALUE,
        ProposeOptions.DEFAULT,
        result -> {
          try {
            outcome.complete(call.call());
          } catch (Exception thrown) {
            outcome.completeExceptionally(thrown);
          }
        });
    return outcome;
  }

  private static void assertRefused(CompletableFuture<?> wait) {
    Throwable thrown = assertThrows(ExecutionException.class, () -> wait.get(30, SECONDS));
    assertInstanceOf(IllegalStateException.class, thrown.getCause());
    assertTrue(thrown.getMessage().contains("Use thenCompose"), thrown.getMessage());
  }

  @Test
  void anActionAfterReadyCannotWaitForAProposal() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      Node node = cluster.start(1);
      CompletableFuture<Void> action = node.ready().thenRun(() -> node.propose(0, VALUE).join());
      cluster.start(2);
      cluster.start(3);

      assertRefused(action);
      assertEquals(Status.OK, cluster.propose(1, "later").status());
    }
  }

  @Test
  void noKindOfFutureBlocksTheCallbacksOfANodeOrAClient() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3).startFirst(3);
        Client client = Client.connect(cluster.address(0))) {
      Node node = cluster.node(0);
      GroupHandle own = node.group("a");
      GroupHandle remote = client.group("a");
      int id = own.create(TYPE, 3).get();
      assertEquals(Status.OK, own.propose(VALUE).get().status());
      TestCluster.await(() -> node.groups().contains(id));

      for (Callable<?> wait :
          List.<Callable<?>>of(
              () -> node.ready().get(),
              () -> node.propose(id, VALUE).get(1, SECONDS),
              () -> LocalReplica.of(node, id).readBarrier(ReadConsistency.LINEARIZABLE).join(),
              () -> LocalReplica.of(node, id).read(ReadConsistency.LOCAL, () -> 1).join(),
              () -> node.query(id, new byte[0], ReadConsistency.LOCAL).join(),
              () -> node.feeds().groups().join(),
              () -> node.control().local().checkpoint(id).join(),
              () -> node.control().catalog().createGroup("b", TYPE, 1).join(),
              () -> node.group("c").create(TYPE, 1).join())) {
        assertRefused(inCallback(own, wait));
      }
      for (GroupHandle group : List.of(own, remote)) {
        assertRefused(inCallback(group, () -> group.propose(VALUE).thenApply(r -> r).join()));
        assertRefused(inCallback(group, () -> group.query(new byte[0]).join()));
        assertRefused(inCallback(group, () -> group.propose(VALUE, ProposeOptions.DEFAULT).get()));
      }

      CompletableFuture<?> done = own.propose(VALUE);
      assertEquals(done.get(), inCallback(own, done::join).get(30, SECONDS));
      assertEquals(
          Status.OK, inCallback(remote, () -> own.propose(VALUE).get().status()).get(30, SECONDS));
    }
  }

  @Test
  @SuppressWarnings("try") // The callback closes the client.
  void aCallbackOnTheThreadOfTheConnectionsCannotWaitButCanCloseItsClient() throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1).startFirst(1);
        Client client = Client.connect(cluster.address(0))) {
      var _ = cluster.node(0).group("a").create(TYPE, 1).get();
      GroupHandle group = client.group("a");
      Callable<@Nullable Thread> closeIfInline =
          () -> {
            if (!Thread.currentThread().getName().equals("skywalker-client")) {
              return null;
            }
            assertThrows(IllegalStateException.class, () -> group.propose(VALUE).join());
            client.close();
            return Thread.currentThread();
          };

      Object inline = null;
      while (inline == null) { // The client first measures that its callbacks are short.
        inline = inCallback(group, closeIfInline).get(30, SECONDS);
      }

      assertTrue(((Thread) inline).join(Duration.ofSeconds(30)));
    }
  }

  @Test
  void withAnExecutorOnlyAWaitBehindTheOwnCallbackIsRefused() throws Exception {
    ExecutorService pool = Executors.newCachedThreadPool();
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.nodeOptions = node -> node.callbackExecutor(pool);
      Node node = cluster.startFirst(3).node(0);
      GroupHandle group = node.group("a");
      int id = group.create(TYPE, 3).get();

      assertRefused(inCallback(group, () -> group.propose(VALUE).join()));
      assertEquals(
          id, inCallback(group, () -> node.group("a").create(TYPE, 3).get()).get(30, SECONDS));
    } finally {
      pool.shutdown();
    }
  }
}
