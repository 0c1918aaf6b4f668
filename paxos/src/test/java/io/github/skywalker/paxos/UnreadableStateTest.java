package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.api.UnavailableStateException;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.group.checkpoint.IntactCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One machine of a managed group fails to read its state, in each kind of call. */
@Tag("extended")
@VirtualTime
final class UnreadableStateTest {

  enum Call {
    EXECUTE,
    QUERY,
    CAPTURE_QUERY,
    ANSWER,
    READ,
    CAPTURE_DIGEST,
    DIGEST,
    CAPTURE,
    WRITE,
    RESTORE
  }

  @TempDir Path directory;

  private ManagedCluster cluster;
  private int placeOfVictim;
  private int group;
  private int commands;
  private int machinesOfVictim;
  private Call failing;

  /** The exception of the next such call at the victim; null once it was thrown. */
  private RuntimeException fault;

  private final class Counter implements QueryMachine, StreamCheckpoint {
    private final boolean isVictim;
    private byte count;

    Counter(boolean isVictim) {
      this.isVictim = isVictim;
      machinesOfVictim += isVictim ? 1 : 0;
    }

    private byte[] read(Call call, byte state) {
      if (isVictim) {
        failIn(call);
      }
      return new byte[] {state};
    }

    @Override
    public byte[] execute(Execution execution) {
      return read(Call.EXECUTE, ++count);
    }

    @Override
    public byte[] query(byte[] question) {
      return read(Call.QUERY, count);
    }

    @Override
    public Optional<CapturedQuery> captureQuery(byte[] question) {
      byte held = read(Call.CAPTURE_QUERY, count)[0];
      if (failing != Call.ANSWER) {
        return Optional.empty();
      }
      return Optional.of(
          new CapturedQuery() {
            @Override
            public byte[] answer() {
              return read(Call.ANSWER, held);
            }

            @Override
            public void close() {}
          });
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte held = read(Call.CAPTURE_DIGEST, count)[0];
      return Optional.of(() -> read(Call.DIGEST, held));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      byte held = read(Call.CAPTURE, count)[0];
      return out -> out.write(read(Call.WRITE, held));
    }

    @Override
    public boolean needsTrial() {
      return false; // The test decides when a load fails.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = read(Call.RESTORE, in.readByte())[0];
    }
  }

  private void failIn(Call call) {
    RuntimeException cause = fault;
    if (call == failing && cause != null) {
      fault = null;
      throw new IllegalStateException("A table cannot be read", cause);
    }
  }

  private void start(int nodes) throws IOException {
    cluster = new ManagedCluster(directory, nodes);
    placeOfVictim = nodes - 1;
    for (int place = 0; place < nodes; place++) {
      boolean isVictim = place == placeOfVictim;
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "counter", options -> options.machine(new Counter(isVictim)).digestInstances(1));
      cluster.start(place);
    }
    victim().ready().join();
    cluster.awaitSettled(placeOfVictim, layout -> layout.nodes().size() == nodes);
    group = cluster.catalog(placeOfVictim).createGroup("g", "counter", nodes).join();
    cluster.awaitSettled(placeOfVictim, layout -> layout.group("g").isPresent());
    count();
    requireCount();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Node victim() {
    return cluster.node(placeOfVictim);
  }

  private void count() {
    assertEquals(Status.OK, cluster.node(0).propose(group, new byte[1]).join().status());
    commands++;
  }

  private CompletableFuture<byte[]> query() {
    return victim().query(group, new byte[0], ReadConsistency.LINEARIZABLE);
  }

  private void requireCount() {
    Wait.seconds(60)
        .ignoreException(RuntimeException.class)
        .until(() -> LocalReplica.of(victim(), group).report().state() == State.SERVING);
    assertEquals(commands, query().join()[0]);
  }

  private void provoke(Call call, RuntimeException thrown) throws IOException {
    failing = call;
    fault = thrown;
    switch (call) {
      case QUERY, CAPTURE_QUERY, ANSWER -> {
        var _ = query();
      }
      case READ -> {
        var _ =
            LocalReplica.of(victim(), group)
                .read(ReadConsistency.LOCAL, Executors.callable(() -> failIn(call)));
      }
      case EXECUTE, CAPTURE_DIGEST, DIGEST ->
          Wait.seconds(30)
              .until(() -> {
                count();
                return fault == null;
              });
      case CAPTURE, WRITE -> {
        var _ = victim().control().local().checkpoint(group);
      }
      case RESTORE -> {
        victim().control().local().checkpoint(group).join();
        cluster.stop(placeOfVictim);
        machinesOfVictim = 0;
        cluster.start(placeOfVictim);
      }
    }
    Wait.seconds(30).until(() -> fault == null);
  }

  private void requireNoRepair() {
    assertTrue(victim().statistics().repairs().begun().values().stream().allMatch(n -> n == 0));
  }

  @ParameterizedTest
  @EnumSource
  void proofOfDamageStartsARepair(Call call) throws IOException {
    start(3);
    provoke(call, new DamagedStateException("wrong checksum"));

    Wait.seconds(60).until(() -> machinesOfVictim == 2);
    requireCount();
    assertEquals(1, victim().statistics().repairs().begun().get(RepairCause.DAMAGED_FILE));
  }

  /** A single replica computes no digests, and its failed command is a matter of Rule K2. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"EXECUTE", "CAPTURE_DIGEST", "DIGEST"})
  void theOnlyReplicaStartsNewMachinesAfterProofOfDamage(Call call) throws IOException {
    start(1);
    provoke(call, new DamagedStateException("wrong checksum"));

    Wait.seconds(60).until(() -> machinesOfVictim == 2);
    requireCount();
    Wait.seconds(10).until(victim()::health, health -> health.warnings().isEmpty());
  }

  @ParameterizedTest
  @EnumSource
  void anUnavailableStateIsOpenedAgainWithoutARepair(Call call) throws IOException {
    start(3);
    provoke(call, new UnavailableStateException("Too many open files", null));

    Wait.seconds(60).until(() -> machinesOfVictim == 2);
    requireCount();
    requireNoRepair();
  }

  @Test
  void theLastCopyOfAStateIsKeptAlthoughItIsDamaged() throws IOException {
    start(3);
    long instance = victim().control().local().checkpoint(group).join();
    cluster.stop(2);
    GroupCheckpoints kept = GroupCheckpoints.open(new FileDisk(), cluster.dataDirectory(2), group);
    Path checkpoint = kept.directoryOf(instance);
    String file = kept.manifest(instance).files().get(0).name();
    Files.writeString(checkpoint.resolve(file), "rotten");

    assertNull(
        IntactCheckpoint.find(
            kept, Skips.NONE, instance, each -> IntactCheckpoint.Use.ALL, members -> false));

    assertEquals("rotten", Files.readString(checkpoint.resolveSibling("suspect").resolve(file)));
  }

  @ParameterizedTest
  @EnumSource(names = {"QUERY", "READ", "DIGEST", "WRITE"})
  void anotherExceptionFailsOnlyItsCall(Call call) throws IOException {
    start(3);
    provoke(call, new IllegalArgumentException("a bug"));

    count();
    requireCount();
    assertEquals(1, machinesOfVictim);
    requireNoRepair();
  }
}
