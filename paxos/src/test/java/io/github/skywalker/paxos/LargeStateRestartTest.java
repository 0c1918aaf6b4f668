package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts of members that may have no room for a checkpoint of another node. Rule C13. */
@VirtualTime
final class LargeStateRestartTest {
  private static final int STATE_BYTES = 32 << 20;

  /** A machine whose state is one linked file that never changes. */
  private record FileMachine(Path file) implements StateMachine, Checkpoint, Checkpoint.Snapshot {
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
      return Optional.of(this);
    }

    @Override
    public Snapshot capture() {
      return this;
    }

    @Override
    public void writeTo(Path directory) throws IOException {
      Checkpoint.link(file, directory.resolve("table"));
    }

    @Override
    public boolean isImmutable(String name) {
      return true;
    }

    @Override
    public void close() {}

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restore(long instance, Path directory) {}
  }

  @TempDir Path directory;
  private TestCluster cluster;

  private void create(int nodes) throws IOException {
    Path state = directory.resolve("state");
    try (var file = new RandomAccessFile(state.toFile(), "rw")) {
      file.setLength(STATE_BYTES);
    }
    cluster = new TestCluster(directory, nodes, nodes);
    cluster.groupOptions =
        group ->
            group
                .machine(new FileMachine(state))
                .balanceMaster(false)
                .maxProposalBytes(300 << 10)
                .maxValueBytes(400 << 10);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void propose(int bytes) throws Exception {
    ProposeOptions options = ProposeOptions.DEFAULT.withMachine(StateMachine.FIRST_USER_MACHINE_ID);
    var result = cluster.node(1).propose(0, new byte[bytes], options);
    assertEquals(Status.OK, result.get(30, TimeUnit.SECONDS).status());
  }

  private long checkpoint() throws Exception {
    return cluster.node(1).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
  }

  private GroupReport report() {
    return LocalReplica.of(cluster.node(1), 0).report();
  }

  private long cleanedUpTo() {
    GroupReport report = report();
    return report.chosenUpTo() - report.logInstances();
  }

  @Test
  void aRestartKeepsTheLogBelowACheckpointOfTheLastInstance() throws Exception {
    create(1);
    cluster.startFounders();
    propose(1);
    propose(1);
    checkpoint();

    cluster.stop(1);
    cluster.start(1);
    propose(1); // The log has then written the records of the start.

    assertEquals(0, cleanedUpTo());
  }

  @Test
  void aRestartKnowsAllInstancesThatWereKnownToBeChosen() throws Exception {
    create(3);
    cluster.startFounders();
    propose(1);
    checkpoint();
    propose(1);
    cluster.stop(2);
    cluster.stop(3);
    long chosen = report().chosenUpTo();

    cluster.stop(1);
    cluster.start(1);

    assertEquals(chosen, report().chosenUpTo());
  }
}
