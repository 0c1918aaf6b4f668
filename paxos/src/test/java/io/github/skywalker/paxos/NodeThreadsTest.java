package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.CrashDisk.Operation;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behavior of a node with blocked threads, and its use of threads, ports and files. */
@Tag("extended")
@Tag("real-time")
final class NodeThreadsTest {

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  @TempDir Path directory;

  private TestCluster cluster(int founders) throws IOException {
    return new TestCluster(directory, founders, founders);
  }

  /** A node may refuse more than 8,192 waiting proposals after a pause of the JVM. */
  @Test
  void proposalsOfOneNodeAreAnsweredInTheOrderOfTheirSubmission() throws Exception {
    try (TestCluster cluster = cluster(3).startFounders()) {
      int id = cluster.other(cluster.master());
      List<Integer> answered = new CopyOnWriteArrayList<>();
      CountDownLatch left = new CountDownLatch(8_000);
      for (int i = 0; i < 8_000; i++) {
        int number = i;
        cluster
            .node(id)
            .propose(
                0,
                bytes(Integer.toString(i)),
                result -> {
                  answered.add(result.status() == Status.OK ? number : -1);
                  left.countDown();
                });
      }
      assertTrue(left.await(60, TimeUnit.SECONDS));
      for (int i = 0; i < 8_000; i++) {
        assertEquals(i, answered.get(i));
        assertEquals(Integer.toString(i), cluster.machine(id).executed.get(i));
      }
    }
  }

  @Test
  void theBoundsOfTheNodeCoverAllGroupsTogether() throws Exception {
    TestCluster cluster = cluster(1);
    cluster.groups = 3;
    cluster.nodeOptions = node -> node.maxPendingProposals(5).maxPendingReads(1);
    try (cluster) {
      cluster.startFounders();
      Node node = cluster.node(1);
      List<TestCluster.Recorder> machines =
          List.of(cluster.machine(1), cluster.machine(1, 1), cluster.machine(1, 2));
      for (int group = 0; group < 3; group++) {
        cluster.master(group);
        machines.get(group).hold();
      }
      List<CompletableFuture<ProposeResult>> taken = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        taken.add(node.propose(i % 3, bytes("x")));
      }
      for (int group = 0; group < 3; group++) {
        ProposeResult refused = node.propose(group, bytes("x")).get(30, TimeUnit.SECONDS);
        assertEquals(Status.OVERLOADED, refused.status());
        assertTrue(refused.detail().contains("5 proposals on this node"), refused.detail());
      }
      // A barrier waits for the machine only if a decided value is not applied yet.
      await(() ->
          LocalReplica.of(node, 0).report().chosenUpTo()
              > LocalReplica.of(node, 0).report().appliedUpTo());
      CompletableFuture<Long> read =
          LocalReplica.of(node, 0).readBarrier(ReadConsistency.LINEARIZABLE);
      ExecutionException refused =
          assertThrows(
              ExecutionException.class,
              () ->
                  LocalReplica.of(node, 1)
                      .readBarrier(ReadConsistency.LINEARIZABLE)
                      .get(30, TimeUnit.SECONDS));
      assertEquals(Status.OVERLOADED, ((NodeException) refused.getCause()).status());

      machines.forEach(TestCluster.Recorder::release);
      for (CompletableFuture<ProposeResult> each : taken) {
        assertEquals(Status.OK, each.get(30, TimeUnit.SECONDS).status());
      }
      read.get(30, TimeUnit.SECONDS);
      assertEquals(Status.OK, node.propose(2, bytes("x")).get(30, TimeUnit.SECONDS).status());
      LocalReplica.of(node, 1).readBarrier(ReadConsistency.LINEARIZABLE).get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void aCallbackCanWaitForItsOwnProposal() throws Exception {
    try (TestCluster cluster = cluster(1).startFounders()) {
      cluster.master();
      CompletableFuture<Boolean> waited = new CompletableFuture<>();
      cluster
          .node(1)
          .propose(
              0,
              bytes("first"),
              result -> {
                cluster.node(1).propose(0, bytes("second"), second -> {});
                await(() -> cluster.machine(1).executed.contains("second"));
                waited.complete(true);
              });
      assertTrue(waited.get(40, TimeUnit.SECONDS));
    }
  }

  @Test
  void closingAnswersWhatIsPendingAndFreesThePortTheFilesAndTheThreads() throws Exception {
    try (TestCluster cluster = cluster(3)) {
      cluster.start(1);
      List<Status> answers = new CopyOnWriteArrayList<>();
      for (int i = 0; i < 100; i++) {
        cluster.node(1).propose(0, bytes("x"), result -> answers.add(result.status()));
      }
      Node closed = cluster.node(1);
      cluster.stop(1);
      assertEquals(100, answers.size());
      answers.forEach(status -> assertEquals(Status.STOPPED, status));
      assertEquals(Status.INVALID_NODE, closed.propose(0, bytes("late")).get().status());
      closed.close();
      assertEquals(List.of(), threadsOf(1));
      assertEquals(List.of(), openFilesBelow(cluster.dataDirectory(1)));
      cluster.start(1);
      assertFalse(threadsOf(1).isEmpty(), "they have other names");
      assertEquals(
          Files.isDirectory(DESCRIPTORS), !openFilesBelow(cluster.dataDirectory(1)).isEmpty());
    }
  }

  private static List<String> threadsOf(int node) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("skywalker-" + node + "-"))
        .toList();
  }

  /** Returns the open files below a directory, also those of native code; empty except on Linux. */
  private static List<Path> openFilesBelow(Path directory) throws IOException {
    List<Path> open = new ArrayList<>();
    if (Files.isDirectory(DESCRIPTORS)) {
      try (Stream<Path> each = Files.list(DESCRIPTORS)) {
        for (Path descriptor : each.toList()) {
          fileOf(descriptor).ifPresent(open::add);
        }
      }
    }
    Path real = directory.toRealPath();
    open.removeIf(file -> !file.startsWith(real));
    return open;
  }

  private static Optional<Path> fileOf(Path descriptor) throws IOException {
    try {
      return Optional.of(Files.readSymbolicLink(descriptor));
    } catch (NoSuchFileException closed) {
      return Optional.empty(); // For example the descriptor of this listing.
    }
  }

  @Test
  void aNodeThatIsClosedByItsOwnCallbackFreesAllResources() throws Exception {
    try (TestCluster cluster = cluster(1).startFounders()) {
      Node node = cluster.node(1);
      node.propose(0, bytes("the last"), result -> node.close());
      await(() -> threadsOf(1).isEmpty());
      await(() -> cluster.starts(1));
    }
  }

  @Test
  void aSecondStartOfANodeIsRefused() throws Exception {
    try (TestCluster cluster = cluster(1).startFounders()) {
      IOException refused = assertThrows(IOException.class, () -> cluster.start(1));
      String port = Integer.toString(cluster.node(1).self().port());
      assertTrue(String.valueOf(refused.getMessage()).contains(port), refused::getMessage);
    }
  }

  /** This holds even before the removal is on disk. */
  @Test
  void aGroupThatIsBeingRemovedCannotBeCreatedAgain() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    try (TestCluster cluster = cluster(1).startFounders();
        Closeable open = gate::countDown) {
      assertNotNull(open);
      cluster.catchUp(1);
      cluster.world(1).faults =
          (operation, file) -> {
            if (operation == Operation.WRITE) {
              awaitQuietly(gate);
            }
            return null;
          };
      CompletableFuture<Void> removed = cluster.node(1).control().local().removeGroup(0);
      CompletableFuture<Void> created =
          cluster.node(1).control().createGroup(cluster.group(0, 1, new TestCluster.Recorder()));
      ExecutionException refused =
          assertThrows(ExecutionException.class, () -> created.get(20, TimeUnit.SECONDS));
      assertTrue(refused.getCause().getMessage().contains("was removed"), refused::toString);
      assertFalse(removed.isDone());
      gate.countDown();
      removed.get(20, TimeUnit.SECONDS);
    }
  }

  private static void awaitQuietly(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException end) {
      throw new IllegalStateException(end);
    }
  }
}
