package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.checkpoint;
import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.eager;
import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.backup.ManagedRestore.Host;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine that allows no trial keeps its log, and loses nothing. Rule C25. */
@NullMarked
@VirtualTime
final class UntriedCheckpointsTest {
  @TempDir Path directory;

  /** Its checkpoint omits the first note. */
  private static class Forgetful extends Notes {
    @Override
    public StreamWriter captureStream() {
      byte[] held = bytes(String.join(",", notes.stream().skip(1).toList()));
      return out -> out.write(held);
    }
  }

  private static final class WithoutDigest extends Forgetful {
    @Override
    public Optional<StateDigest> stateDigest() {
      return Optional.empty();
    }
  }

  /** Claims to store its state, which is lost at each start. */
  private static class Stored extends Notes {
    @Override
    public boolean storesOwnState() {
      return true;
    }
  }

  private static MachineSupplier withSecond(MachineSupplier machines) {
    return new MachineSupplier() {
      @Override
      public StateMachine create() throws Exception {
        return machines.create();
      }

      @Override
      public Optional<StateMachine> createIn(Path scratch) throws Exception {
        return Optional.of(create());
      }
    };
  }

  private static void assertKeepsAll(Service service, String remedy) throws IOException {
    String reason = refusal(service.write(5));
    assertTrue(reason.contains(remedy), reason);
    service.awaitInHealth(remedy);
    service.assertIntact();
    service.restartAll(service.correction);
    checkpoint(service).assertIntact();
  }

  @Test
  void aMachineWithoutADigestKeepsItsStateAndItsLog() throws IOException {
    try (Service service = new Service(directory)) {
      service.start(
          group -> group.machine(WithoutDigest::new).checkpointInstances(2).keptInstances(0));
      assertKeepsAll(service, "Override StateMachine.stateDigest");
    }
  }

  @Test
  void anObjectKeepsItsLog() throws IOException {
    try (Service service = new Service(directory)) {
      service.start(group -> group.machine(new Forgetful()).keptInstances(0));
      assertKeepsAll(service, "Pass a factory");
    }
  }

  @Test
  void aStoredStateWithoutASecondMachineKeepsItsLog() throws IOException {
    try (Service service = new Service(directory)) {
      assertKeepsAll(service.start(eager(Stored::new)), "Override MachineSupplier.createIn");
    }
  }

  @Test
  void eachCheckpointOfAStoredStateIsTried() throws IOException {
    class LosesLaterNotes extends Stored {
      @Override
      public void restoreStream(DataInputStream in) throws IOException {
        notes.addAll(split(in.readAllBytes()).stream().limit(3).toList());
      }
    }
    try (Service service = new Service(directory)) {
      checkpoint(service.start(eager(withSecond(LosesLaterNotes::new))).write(3));
      long tried = LocalReplica.of(service.node(0), service.id()).report().checkpointInstance();
      var _ = service.write(1).commandsAt(0);
      var _ = service.node(0).control().local().checkpoint(service.id());
      service.awaitInHealth("has another digest");
      assertEquals(
          tried, LocalReplica.of(service.node(0), service.id()).report().checkpointInstance());
      service.assertIntact();
    }
  }

  @Test
  void theBackupOfAnUntriedMachineHasItsLog() throws IOException {
    int id;
    try (Service service = new Service(directory)) {
      service.start(eager(WithoutDigest::new)).write(5);
      ClusterBackup.of(service.node(0)).writeTo(directory.resolve("backup"));
      id = service.id();
    }
    try (ManagedCluster restored = new ManagedCluster(directory.resolve("restored"), 1)) {
      restored.managedOptions =
          managed -> managed.groupType(Service.TYPE, eager(WithoutDigest::new));
      Host host = Host.parse(restored.address(0) + "=zone-0");
      ManagedRestore.of(directory.resolve("backup"), List.of(host))
          .createNode(host.address(), restored.dataDirectory(0));
      Node node = restored.startFirst(1).node(0);
      byte[] answer = node.query(id, new byte[0], ReadConsistency.LINEARIZABLE).join();
      assertEquals("n1,n2,n3,n4,n5", Notes.text(answer));
    }
  }
}
