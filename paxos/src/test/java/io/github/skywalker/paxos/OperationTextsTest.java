package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The text of an operation states what has happened. */
@VirtualTime
final class OperationTextsTest {
  @TempDir Path directory;

  /** Its checkpoints fail. */
  private record Unwritable(IOException failure) implements StateMachine, StreamCheckpoint {
    @Override
    public Object execute(Execution execution) {
      return null;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return out -> {
        throw failure;
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }

  private static String run(Node door, String operation, String... words) {
    Request request = new Request(Operations.named(operation), List.of(words), 0);
    CompletableFuture<Report> report = request.runThrough(door);
    Wait.seconds(120).until(report::isDone, isDone -> isDone);
    return request.show(report.join()) + request.complaint(report.join());
  }

  @Test
  void moveMasterTellsAMoveFromAMemberThatLeadsAlready() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.groupOptions = group -> group.balanceMaster(false);
      cluster.startFirst(3).catalog(0).createGroup("orders", ManagedCluster.TYPE, 3).join();
      Layout.Group orders = cluster.awaitSettled(0, all -> true).group("orders").orElseThrow();
      String next = cluster.address((cluster.placeOf(orders.master()) + 1) % 3);

      assertEquals(
          "node " + next + " takes over group orders\n",
          run(cluster.node(0), "move-master", "orders", next));
      for (Node door : cluster.runningNodes()) {
        assertEquals(
            "node " + next + " is the master of group orders: the member leads already\n",
            run(door, "move-master", "orders", next));
      }
    }
  }

  @Test
  void aFailedCheckpointNamesTheClassOfAnExceptionWithoutAMessage() throws IOException {
    String text = failCheckpoint(new EOFException());
    assertTrue(text.contains("it could not be written: java.io.EOFException"), text);
  }

  @Test
  void theMessageOfAFailedCheckpointCanBeHidden() throws IOException {
    String text = failCheckpoint(new EOFException("row 17"));
    assertTrue(text.contains("row 17"), text);
    String hidden = MachineExceptions.hide(text);
    assertTrue(hidden.contains("java.io.EOFException") && !hidden.contains("row 17"), hidden);
  }

  private String failCheckpoint(IOException failure) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.managedOptions =
          managed ->
              managed.groupType("unwritable", group -> group.machine(new Unwritable(failure)));
      cluster.startFirst(1).catalog(0).createGroup("jobs", "unwritable", 1).join();
      Layout.Group jobs = cluster.awaitSettled(0, all -> true).group("jobs").orElseThrow();
      assertEquals(Status.OK, cluster.node(0).propose(jobs.id(), new byte[1]).join().status());

      return run(cluster.node(0), "checkpoint", "jobs");
    }
  }
}
