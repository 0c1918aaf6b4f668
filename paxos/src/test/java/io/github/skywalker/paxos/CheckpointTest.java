package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Piece;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints, the cleaning of the log, and nodes that catch up with checkpoints. */
@VirtualTime
final class CheckpointTest {

  @TempDir Path directory;

  private void propose(TestCluster cluster, int node, String what, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, cluster.propose(node, what + " " + i).status());
    }
  }

  private static long checkpoint(TestCluster cluster, int node) throws Exception {
    return cluster.node(node).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
  }

  private Path checkpointDirectory(long instance) {
    return directory.resolve("node-1/groups/0/checkpoint-" + instance);
  }

  @Test
  void aStartLoadsTheNewestCheckpointAndReplaysOnlyTheLogBehindIt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      cluster.startFounders();
      propose(cluster, 1, "before", 20);
      long instance = checkpoint(cluster, 1);
      propose(cluster, 1, "behind", 5);
      List<String> executed = List.copyOf(cluster.machine(1).executed);
      await(() -> LocalReplica.of(cluster.node(1), 0).report().logInstances() <= 10);
      cluster.stop(1);
      cluster.start(1);
      cluster.catchUp(1);
      assertEquals(executed, cluster.machine(1).executed);
      GroupReport report = LocalReplica.of(cluster.node(1), 0).report();
      assertEquals(instance, report.checkpointInstance());
      assertEquals(report.chosenUpTo() - instance, report.logInstances());
    }
  }

  @Test
  void aMachineThatInterruptsItsThreadDoesNotPreventACheckpoint() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      cluster.startFounders();
      cluster.machine(1).interrupts = true;
      for (int i = 0; i < 3; i++) {
        propose(cluster, 1, "x", 10);
        long instance = checkpoint(cluster, 1);
        await(() -> LocalReplica.of(cluster.node(1), 0).report().logInstances() == 0);
        assertTrue(Files.exists(checkpointDirectory(instance)));
      }
    }
  }

  /** A machine that throws an error when its captured state is closed. */
  private static final class FailingAtClose implements StateMachine {

    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID + 1;
    }

    @Override
    public Object execute(Execution execution) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              return new Snapshot() {
                @Override
                public void writeTo(Path to) {}

                @Override
                public void close() {
                  throw new AssertionError("told to fail");
                }
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // Trials have their own tests.
            }

            @Override
            public void restore(long instance, Path from) {}
          });
    }
  }

  @Test
  void aCheckpointIsCompleteEvenIfAMachineCannotCloseItsState() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.machine(new FailingAtClose());
      cluster.startFounders();
      cluster.master(); // A master entry was executed, so a checkpoint can be taken.
      assertTrue(Files.exists(checkpointDirectory(checkpoint(cluster, 1))));
    }
  }

  @Test
  void aCheckpointWaitsUntilTheGroupHasLearnedAllThatTheMachineHolds() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      propose(cluster, 3, "early", 1);
      cluster.stop(3);
      cluster.master();
      propose(cluster, 1, "held", 20);
      TestCluster.Recorder machine = new TestCluster.Recorder();
      machine.heldUpTo = LocalReplica.of(cluster.node(1), 0).report().chosenUpTo();
      cluster.start(3, machine);
      assertTrue(LocalReplica.of(cluster.node(3), 0).report().chosenUpTo() < machine.heldUpTo);
      CompletableFuture<Long> asked = cluster.node(3).control().local().checkpoint(0);
      assertTrue(asked.get(30, TimeUnit.SECONDS) >= machine.heldUpTo);
    }
  }

  @Test
  void aCheckpointIsTakenAfterABoundedSizeOfTheLog() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.checkpointBytes(10_000);
      cluster.startFounders();
      propose(cluster, 1, "x".repeat(100), 20);
      assertEquals(0, LocalReplica.of(cluster.node(1), 0).report().checkpointInstance());
      propose(cluster, 1, "y".repeat(2_000), 7);
      await(() -> LocalReplica.of(cluster.node(1), 0).report().checkpointInstance() > 20);
    }
  }

  @Test
  void aDamagedCheckpointIsReplacedByThePreviousOne() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.keptCheckpoints(2).keptInstances(0);
      cluster.startFounders();
      propose(cluster, 1, "first", 10);
      long older = checkpoint(cluster, 1);
      propose(cluster, 1, "second", 10);
      long newer = checkpoint(cluster, 1);
      propose(cluster, 1, "third", 10);
      List<String> executed = List.copyOf(cluster.machine(1).executed);
      cluster.stop(1);
      Path file = checkpointDirectory(newer).resolve("machine-1001/executed");
      Files.writeString(file, Files.readString(file).replace("first 3", "first 4"));
      cluster.start(1);
      cluster.catchUp(1);
      assertEquals(executed, cluster.machine(1).executed);
      assertEquals(older, LocalReplica.of(cluster.node(1), 0).report().checkpointInstance());
      assertTrue(Files.notExists(checkpointDirectory(newer)));
    }
  }

  @Test
  void aNodeThatNeedsDeletedInstancesGetsACheckpointDuringWrites() throws Exception {
    AtomicLong received = new AtomicLong();
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.groupOptions = group -> group.checkpointInstances(40).keptInstances(5);
      cluster.nodeOptions =
          node ->
              node.catchUpPieceBytes(1 << 10)
                  .observer(
                      new NodeObserver() {
                        @Override
                        public void checkpointReceived(
                            int group, int fromNode, long instance, long bytes) {
                          received.incrementAndGet();
                        }
                      });
      cluster.startFounders();
      propose(cluster, 1, "early", 5);
      cluster.stop(3);
      propose(cluster, 1, "away", 300);
      cluster.start(3);
      propose(cluster, 2, "back", 100);
      cluster.catchUp(3);
      cluster.catchUp(1); // It is not master, and may lag as well.
      assertEquals(405, cluster.machine(3).executed.size());
      assertEquals(cluster.machine(1).executed, cluster.machine(3).executed);
      assertTrue(received.get() >= 1);
      assertEquals(Status.OK, cluster.propose(3, "own").status());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPieceThatWasChangedOnItsWayIsFetchedAgain(boolean hasFittingChecksum) throws Exception {
    AtomicBoolean isChanged = new AtomicBoolean();
    UnaryOperator<Envelope> changeOnce =
        message -> {
          Piece piece = message.getPiece();
          if (piece.getFile() == 0 || piece.getData().size() < 100 || isChanged.getAndSet(true)) {
            return message;
          }
          byte[] data = piece.getData().toByteArray();
          data[50]++;
          return message.toBuilder()
              .setPiece(
                  piece.toBuilder()
                      .setData(ByteString.copyFrom(data))
                      .setCrc(hasFittingChecksum ? Checksum.of(data) : piece.getCrc()))
              .build();
        };
    try (TestCluster cluster = new TestCluster(directory, 3, 3)) {
      cluster.groupOptions = group -> group.checkpointInstances(40).keptInstances(5);
      cluster.world(1).alters = changeOnce;
      cluster.world(2).alters = changeOnce;
      cluster.startFounders();
      propose(cluster, 1, "early", 5);
      cluster.stop(3);
      propose(cluster, 1, "away", 300);
      cluster.start(3);
      cluster.catchUp(3);
      cluster.catchUp(1);
      assertTrue(isChanged.get());
      assertEquals(cluster.machine(1).executed, cluster.machine(3).executed);
    }
  }

  @Test
  void votesBelowAReceivedCheckpointAreNotSentAsChosenAfterACrash() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 4)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0).windowInstances(4);
      cluster.startFounders();
      cluster.start(4);
      propose(cluster, 1, "early", 5);
      int voter = cluster.master();
      cluster.catchUp(4);
      await(() ->
          LocalReplica.of(cluster.node(4), 0).report().chosenUpTo()
              == LocalReplica.of(cluster.node(voter), 0).report().chosenUpTo());
      cluster.stop(4);
      List<Integer> others = IntStream.of(1, 2, 3).filter(id -> id != voter).boxed().toList();
      others.forEach(cluster::stop);
      for (int i = 0; i < 3; i++) {
        var _ = cluster.node(voter).propose(0, TestCluster.bytes("never " + i));
      }
      cluster.stop(voter);
      for (int other : others) {
        cluster.start(other);
      }
      propose(cluster, others.get(0), "chosen", 20);
      for (int other : others) {
        cluster.catchUp(other);
        checkpoint(cluster, other);
        await(() -> LocalReplica.of(cluster.node(other), 0).report().logInstances() == 0);
      }

      Path checkpoints = cluster.dataDirectory(voter).resolve("groups/0");
      cluster.world(voter).faults =
          (operation, file) ->
              file.toString().endsWith(".segment") && holdsCheckpoint(checkpoints)
                  ? new IOException("the power goes")
                  : null;
      cluster.start(voter);
      await(() -> LocalReplica.of(cluster.node(voter), 0).report().haltReason().isPresent());
      cluster.stop(voter);
      others.forEach(cluster::stop);
      cluster.world(voter).faults = (operation, file) -> null;
      cluster.start(voter);
      TestCluster.Recorder learner = new TestCluster.Recorder();
      learner.failsAt = "never 0";
      cluster.start(4, learner);
      await(() ->
          LocalReplica.of(cluster.node(4), 0).report().haltReason().isPresent()
              || LocalReplica.of(cluster.node(4), 0).report().checkpointInstance() > 0);
      assertEquals(Optional.empty(), LocalReplica.of(cluster.node(4), 0).report().haltReason());
      await(() -> cluster.machine(voter).executed.equals(learner.executed));
    }
  }

  private static boolean holdsCheckpoint(Path directory) {
    try (Stream<Path> names = Files.list(directory)) {
      return names.anyMatch(name -> name.getFileName().toString().startsWith("checkpoint-"));
    } catch (NoSuchFileException none) {
      return false;
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
  }

  @Test
  void aJoiningNodeGetsACheckpointIfTheLogWasDeleted() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 2)) {
      cluster.groupOptions = group -> group.checkpointInstances(20).keptInstances(0);
      cluster.startFounders();
      propose(cluster, 1, "alone", 100);
      cluster.start(2);
      await(() -> LocalReplica.of(cluster.node(2), 0).report().appliedUpTo() > 60);
      assertEquals(
          LocalReplica.of(cluster.node(1), 0).membership(),
          LocalReplica.of(cluster.node(2), 0).membership());
      assertEquals("alone 0", cluster.machine(2).executed.get(0));
    }
  }

  @Test
  void aRemovalDeletesNothingBeforeItIsOnDisk() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      cluster.startFounders();
      propose(cluster, 1, "value", 10);
      checkpoint(cluster, 1);
      await(() -> LocalReplica.of(cluster.node(1), 0).report().logInstances() == 0);
      cluster.world(1).faults =
          (operation, file) ->
              file.toString().endsWith(".segment") ? new IOException("told to fail") : null;
      var _ = cluster.node(1).control().local().removeGroup(0);
      cluster.stop(1);
      cluster.world(1).faults = (operation, file) -> null;
      cluster.start(1);
      await(() -> cluster.machine(1).executed.size() == 10);
      propose(cluster, 1, "after", 1);
    }
  }

  @Test
  void aPausedCleanerDeletesNothing() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.groupOptions = group -> group.keptCheckpoints(1).keptInstances(0);
      cluster.startFounders();
      propose(cluster, 1, "value", 10);
      assertTrue(cluster.node(1).control().local().pauseLogCleaner(0).join().isOk());
      checkpoint(cluster, 1);
      GroupReport paused = LocalReplica.of(cluster.node(1), 0).report();
      assertEquals(paused.chosenUpTo(), paused.logInstances());
      assertTrue(cluster.node(1).control().local().resumeLogCleaner(0).join().isOk());
      await(() -> LocalReplica.of(cluster.node(1), 0).report().logInstances() == 0);
    }
  }

  @Test
  void theLogIsKeptIfAMachineHasNoCheckpoints() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, 1)) {
      cluster.startFounders();
      StateMachine plain =
          new StateMachine() {
            @Override
            public int machineId() {
              return FIRST_USER_MACHINE_ID;
            }

            @Override
            public Object execute(Execution execution) {
              return "done";
            }
          };
      cluster
          .node(1)
          .control()
          .createGroup(
              GroupOptions.builder(7).membership(cluster.founding()).machine(plain).build())
          .get(30, TimeUnit.SECONDS);
      ExecutionException refused =
          assertThrows(
              ExecutionException.class,
              () -> cluster.node(1).control().local().checkpoint(7).get(30, TimeUnit.SECONDS));
      NodeException why = assertInstanceOf(NodeException.class, refused.getCause());
      assertTrue(
          String.valueOf(why.getMessage()).contains("not all of its machines"), why.getMessage());
    }
  }
}
