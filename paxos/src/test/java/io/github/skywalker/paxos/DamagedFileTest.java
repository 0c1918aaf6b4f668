package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.TestCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managed groups on real disks, with a damaged file that a machine shares with its checkpoints. */
@VirtualTime
final class DamagedFileTest {

  private static final int MACHINE = StateMachine.FIRST_USER_MACHINE_ID + 1;
  private static final String FILE = "table";

  /** A machine whose state is one immutable file. */
  private record FileMachine(Path file) implements StateMachine, Checkpoint, Checkpoint.Snapshot {
    @Override
    public int machineId() {
      return MACHINE;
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
      Checkpoint.link(file, directory.resolve(FILE));
    }

    @Override
    public boolean isImmutable(String name) {
      return name.equals(FILE);
    }

    @Override
    public void close() {}

    @Override
    public boolean needsTrial() {
      return false; // The test counts on the links of its file.
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      Files.delete(file);
      Checkpoint.link(directory.resolve(FILE), file);
    }
  }

  @TempDir Path directory;

  private final AtomicInteger halts = new AtomicInteger();
  private ManagedCluster cluster;
  private int group;
  private Duration checkPause = Duration.ofMillis(50);

  private void start(int nodes) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.fileCheckPause(checkPause);
    cluster.groupOptions =
        options -> options.machine(newMachine()).onHalt((id, why) -> halts.incrementAndGet());
    group = cluster.startFirst(3).catalog(0).createGroup("a", TYPE, nodes).join();
    cluster.awaitSettled(0, layout -> true);
    await(() -> cluster.node(0).formats().isFinalized());
  }

  private FileMachine newMachine() {
    try {
      return new FileMachine(Files.writeString(Files.createTempFile(directory, FILE, ""), "good"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Path fileOfCheckpoint(int place, long instance) {
    return cluster
        .dataDirectory(place)
        .resolve("groups/" + group + "/checkpoint-" + instance + "/machine-" + MACHINE)
        .resolve(FILE);
  }

  private long checkpoint(int place) {
    return cluster.node(place).control().local().checkpoint(group).join();
  }

  private Status propose(int place, String value) {
    ProposeOptions options = ProposeOptions.DEFAULT.withMachine(StateMachine.FIRST_USER_MACHINE_ID);
    return cluster.node(place).propose(group, value.getBytes(UTF_8), options).join().status();
  }

  /** Returns the damaged file of a new checkpoint. */
  private Path damage(int place) throws IOException {
    assertEquals(Status.OK, propose(place, "before"));
    LocalReplica.of(cluster.node(place), group).readBarrier(ReadConsistency.LINEARIZABLE).join();
    Path file = fileOfCheckpoint(place, checkpoint(place));
    return Files.writeString(file, "evil", StandardOpenOption.WRITE);
  }

  private int placeOfMaster() {
    return cluster.placeOf(
        cluster
            .awaitSettled(0, layout -> layout.group("a").orElseThrow().master() != 0)
            .group("a")
            .orElseThrow()
            .master());
  }

  @Test
  void theMasterIsRepairedFromAnotherMemberWithoutAHalt() throws IOException {
    try (LogLines log = new LogLines(LifeLoop.class)) {
      start(3);
      int place = placeOfMaster();
      Path damaged = damage(place);
      await(() -> log.count("WARN", "is repaired") == 1);
      assertEquals(1, log.count("ERROR", damaged.toString(), "Check the disk"));

      assertEquals(Status.OK, propose(place, "after"));
      Node node = cluster.node(place);
      byte[] values = node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join();
      assertEquals("before,after", ManagedCluster.text(values));
      LocalReplica.of(node, group).readBarrier(ReadConsistency.LINEARIZABLE).join();
      assertEquals("good", Files.readString(fileOfCheckpoint(place, checkpoint(place))));
      assertFalse(
          Files.exists(cluster.dataDirectory(place).resolve("groups/" + group + "/damaged")));
      assertEquals(0, halts.get());
    }
  }

  @Test
  void aStartThatFindsTheDamageBeginsTheRepair() throws IOException {
    checkPause = Duration.ofDays(1);
    try (LogLines log = new LogLines(LifeLoop.class)) {
      start(3);
      damage(2);
      cluster.stop(2);
      assertEquals(Status.OK, propose(0, "after"));
      Node node = cluster.start(2);
      await(() -> log.count("WARN", "is repaired") == 1);

      byte[] values = node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join();
      assertEquals("before,after", ManagedCluster.text(values));
      assertEquals("good", Files.readString(fileOfCheckpoint(2, checkpoint(2))));
      assertEquals(0, halts.get());
    }
  }

  @Test
  void theOnlyMemberReportsTheDamageAndKeepsItsData() throws IOException {
    try (LogLines log = new LogLines(LifeLoop.class)) {
      start(1);
      int place = placeOfMaster();
      Path damaged = damage(place);
      await(() -> log.count("ERROR", damaged.toString(), "Restore a backup") > 0);
      assertEquals(Status.OK, propose(place, "after"));
      assertTrue(Files.exists(damaged));
    }
  }

  @Test
  void aBackupThatReadsTheFileStartsTheRepair() throws IOException {
    checkPause = Duration.ofDays(1);
    try (LogLines log = new LogLines(LifeLoop.class)) {
      start(3);
      int place = placeOfMaster();
      damage(place);

      BackupManifest content =
          ClusterBackup.of(cluster.node(place)).writeTo(directory.resolve("backup"));

      assertTrue(content.groups().stream().anyMatch(each -> each.id() == group));
      await(() -> log.count("WARN", "is repaired") == 1);
    }
  }
}
