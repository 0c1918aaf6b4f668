package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A managed cluster in which machines and callbacks block their threads. */
@Tag("extended")
@Tag("real-time")
final class ManagedBlockingTest {
  @TempDir Path directory;
  private ManagedCluster cluster;

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory, 5);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theCheckpointOfARemovedReplicaStaysUntilTheMachineHasLoadedIt() throws IOException {
    CompletableFuture<Path> loading = new CompletableFuture<>();
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    StateMachine slow =
        new StateMachine() {
          @Override
          public MachineScope machineScope() {
            return MachineScope.STATELESS;
          }

          @Override
          public byte[] execute(Execution execution) {
            return new byte[0];
          }

          @Override
          public Optional<Checkpoint> checkpoint() {
            return Optional.of(
                new Checkpoint() {
                  @Override
                  public Snapshot capture() throws IOException {
                    return new ManagedCluster.ListMachine().capture();
                  }

                  @Override
                  public boolean needsTrial() {
                    return false; // The test blocks a load.
                  }

                  @Override
                  public void restore(long instance, Path files) {
                    loading.complete(files);
                    mayEnd.join();
                  }
                });
          }
        };
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "slow", group -> group.machine(slow).checkpointInstances(10).keptInstances(0));
    cluster.nodeOptions = node -> node.applyLoops(4);
    int group = cluster.startFirst(3).catalog(0).createGroup("a", "slow", 1).join();
    for (int i = 0; i < 100; i++) {
      cluster.node(0).propose(group, bytes("x")).join();
    }
    cluster.catalog(0).setReplicas("a", 2).join();
    await(loading::isDone);
    try {
      cluster.catalog(0).deleteGroup("a").join();
      await(() ->
          IntStream.range(0, 3).noneMatch(place -> cluster.node(place).groups().contains(group)));
      // Each log syncs these records after the removal.
      cluster.catalog(0).createGroup("b", TYPE, 3).join();
      cluster.awaitSettled(0, layout -> true);
      assertTrue(Files.exists(loading.join()));
    } finally {
      mayEnd.complete(null);
    }
    await(() -> !Files.exists(loading.join()));
  }

  @Test
  void closingCallsTheCallbacksBehindOneThatBlocks() throws IOException {
    int group = cluster.startFirst(3).catalog(0).createGroup("a", TYPE, 3).join();
    Node node = cluster.node(0);
    CompletableFuture<Void> blocks = new CompletableFuture<>();
    CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    AtomicInteger called = new AtomicInteger();
    try {
      for (int i = 0; i < 100; i++) {
        node.propose(
            group,
            bytes("x"),
            result -> {
              called.incrementAndGet();
              if (blocks.complete(null)) {
                mayReturn.join();
              }
            });
      }
      blocks.join();
      assertFalse(node.close(Duration.ofMillis(100)));
      assertEquals(100, called.get());
    } finally {
      mayReturn.complete(null);
    }
  }

  private static void append(Node node, int group, String value) {
    ProposeResult result = node.propose(group, bytes(value)).join();
    assertEquals(Status.OK, result.status(), result.detail());
  }

  private int holderOf(String name) {
    return cluster.placeOf(
        cluster
            .awaitSettled(0, layout -> true)
            .group(name)
            .orElseThrow()
            .replicas()
            .get(0)
            .nodeId());
  }

  @Test
  void aNodeWhoseCallbackBlocksServesOthersAndIsDrained() throws IOException {
    int group = cluster.startFirst(4).catalog(0).createGroup("a", TYPE, 1).join();
    int sick = holderOf("a");
    int other = (sick + 1) % 4;
    CompletableFuture<Void> blocks = new CompletableFuture<>();
    CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    cluster
        .node(sick)
        .propose(
            group,
            bytes("first"),
            result -> {
              blocks.complete(null);
              mayReturn.join();
            });
    try (Client client = Client.connect(cluster.address(sick))) {
      blocks.join();
      append(cluster.node(other), group, "of a node");
      assertEquals(Status.OK, client.group("a").propose(bytes("of a client")).join().status());
      assertEquals(
          "first,of a node,of a client", text(client.group("a").query(new byte[0]).join()));

      cluster.catalog(other).drain(cluster.id(sick)).join();
      cluster.awaitLayout(
          other, layout -> ManagedCluster.replicasOn(layout, cluster.id(sick)) == 0);
    } finally {
      mayReturn.complete(null);
    }
  }
}
