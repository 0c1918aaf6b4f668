package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operators and the cluster act while some replicas lack an intact state. Rules I1 to I6. */
@VirtualTime
final class LastStateTest {
  @TempDir Path directory;
  private ManagedCluster cluster;
  private int group;
  private Set<Integer> damaged = Set.of();
  private Set<Integer> throwing = Set.of();
  private Set<Integer> miscounting = Set.of();
  private Runnable beforeThrow = () -> {};

  /** Counts commands. While any state is damaged, no checkpoint succeeds, so the repair lasts. */
  private final class Counter implements QueryMachine, StreamCheckpoint {
    private final int place;
    private int count;

    Counter(int place) {
      this.place = place;
    }

    @Override
    public byte[] execute(Execution execution) {
      if (damaged.contains(place)) {
        throw new DamagedStateException("wrong checksum");
      } else if (throwing.contains(place)) {
        beforeThrow.run();
        throw new IllegalStateException("duplicate key");
      }
      count += miscounting.contains(place) ? 2 : 1;
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return bytes(Integer.toString(count));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] digest = query(new byte[0]);
      return Optional.of(() -> digest);
    }

    @Override
    public StreamWriter captureStream() {
      int captured = count;
      return out -> {
        if (!damaged.isEmpty()) {
          throw new IOException("the test delays the repair");
        }
        out.writeInt(captured);
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = in.readInt();
    }
  }

  private void found() throws IOException {
    cluster = new ManagedCluster(directory, 4);
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    IntStream.range(0, 3).forEach(place -> cluster.node(place).ready().join());
    Wait.seconds(30).until(() -> cluster.node(0).formats().isFinalized());
    group = cluster.catalog(0).createGroup("g", "counter", 3).join();
    cluster.awaitSettled(0, layout -> layout.groups().size() == 2);
  }

  private Node start(int place) throws IOException {
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "counter", options -> options.machine(new Counter(place)).digestInstances(4));
    return cluster.start(place);
  }

  @AfterEach
  void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private void damage(Integer... places) {
    damaged = Set.of(places);
    write();
    damaged.forEach(place -> awaitState(place, State.REBUILDING));
  }

  private void write() {
    var _ = cluster.node(0).propose(group, bytes("one")).join();
  }

  private String read() {
    return text(cluster.node(0).query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  private void awaitState(int place, State state) {
    Wait.seconds(60)
        .until(() -> LocalReplica.of(cluster.node(place), group).report().state(), state::equals);
  }

  private List<Integer> running() {
    return IntStream.range(0, 4).filter(place -> cluster.node(place) != null).boxed().toList();
  }

  private List<Integer> holders() {
    return running().stream()
        .filter(place -> cluster.node(place).groups().contains(group))
        .toList();
  }

  private void awaitWarning(String part) {
    Wait.slowly(60, "the warning")
        .until(
            () -> running().stream().map(place -> cluster.node(place).health().warnings()).toList(),
            warnings -> warnings.toString().contains(part));
  }

  private StopCheck checkStop(int place) {
    return cluster.node(0).control().checkStop(cluster.id(place)).join();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void fewerReplicasKeepTheIntactOne(int intact) throws IOException {
    found();
    damage((intact + 1) % 3, (intact + 2) % 3);

    cluster.catalog(0).setReplicas("g", 1).join();

    assertEquals(List.of(intact), Wait.seconds(60).until(this::holders, all -> all.size() == 1));
    assertEquals("1", read());
  }

  @Test
  void theOnlyWorkingReplicaIsNotSafeToStop() throws IOException {
    found();
    damage(1, 2);

    Wait.seconds(5).until(() -> checkStop(0).toString(), why -> why.contains("no working state"));
    assertTrue(checkStop(1).isSafe());

    damaged = Set.of();
    Wait.slowly(120, "the repair").until(() -> checkStop(0), StopCheck::isSafe);
  }

  @Test
  void aMemberThatIsDownStaysWhileTheOthersAreRebuilt() throws IOException {
    found();
    damage(0, 1);
    cluster.stop(2);

    cluster.catalog(0).setReplicas("g", 2).join();
    awaitWarning("stays, because");
    assertTrue(checkStop(0).obstacles().stream().anyMatch(each -> each.groups().contains(group)));
    assertEquals(3, LocalReplica.of(cluster.node(0), group).membership().members().size());

    damaged = Set.of();
    start(2);
    Wait.seconds(120).until(() -> cluster.node(0).health().isReady() && holders().size() == 2);
    assertEquals("1", read());
  }

  @Test
  void aFormerMemberKeepsItsStateUntilAMemberConfirmsAnIntactOne() throws IOException {
    found();
    cluster.stop(2);
    cluster.catalog(0).setReplicas("g", 2).join();
    Wait.seconds(30)
        .until(() -> LocalReplica.of(cluster.node(0), group).membership().members().size() == 2);
    damaged = Set.of(0, 1);
    write();

    start(2);
    awaitWarning("no working state would remain");
    assertEquals(List.of(0, 1, 2), holders());

    damaged = Set.of();
    Wait.seconds(120).until(this::holders, List.of(0, 1)::equals);
    awaitState(0, State.SERVING);
    assertEquals("1", read());
  }

  @Test
  void aGroupMovesWhileAllItsReplicasWaitAtOneCommand() throws IOException {
    found();
    throwing = Set.of(0, 1, 2, 3);
    write();
    start(3).ready().join();

    cluster.catalog(0).drain(cluster.id(0)).join();

    Wait.seconds(60).until(this::holders, List.of(1, 2, 3)::equals);
  }

  @Test
  void aDrainKeepsAReplicaThatWaitsAloneUntilItHasPassedTheCommand() throws IOException {
    found();
    throwing = Set.of(2);
    write();
    awaitState(2, State.WAITING);
    start(3).ready().join();

    cluster.catalog(0).drain(cluster.id(2)).join();
    awaitWarning("stays, because a replica that waits");
    Wait.seconds(30)
        .until(() ->
            LocalReplica.of(cluster.node(0), Catalog.GROUP).membership().contains(cluster.id(3)));
    Exception refused =
        assertThrows(
            CompletionException.class,
            () -> cluster.catalog(0).moveReplica("g", cluster.id(2), cluster.id(3)).join());
    assertTrue(refused.getMessage().contains("only right state"), refused.getMessage());

    assertEquals(List.of(0, 1, 2), holders());

    throwing = Set.of();
    Wait.seconds(120).until(this::holders, List.of(0, 1, 3)::equals);
  }

  @Test
  void aMemberThatWaitsStaysIfItGoesDownJustBeforeAShrink() throws IOException {
    found();
    throwing = Set.of(2);
    write();
    awaitState(2, State.WAITING);
    cluster.stop(2);

    cluster.catalog(0).setReplicas("g", 2).join();

    awaitWarning("have waited at a command, and do not answer");
    assertEquals(3, LocalReplica.of(cluster.node(0), group).membership().members().size());

    throwing = Set.of();
    start(2);
    Wait.seconds(120).until(this::holders, all -> all.size() == 2);
    assertEquals("1", read());
  }

  /** The other members never hear of the wait. */
  @Test
  void aFormerMemberThatWaitsKeepsItsStateAlsoAfterARestart() throws IOException {
    found();
    throwing = Set.of(2);
    beforeThrow = () -> VirtualBed.current().ports().cut(cluster.node(2).self().port());
    write();
    awaitState(2, State.WAITING);
    cluster.stop(2);
    beforeThrow = () -> {};
    cluster.catalog(0).setReplicas("g", 2).join();
    Wait.seconds(30)
        .until(() -> LocalReplica.of(cluster.node(0), group).membership().members().size() == 2);

    start(2);
    awaitWarning("only right state");
    assertEquals(List.of(0, 1, 2), holders());

    assertEquals(
        Status.OK, cluster.node(0).control().resolveDispute(group, cluster.id(0)).join().status());
    Wait.seconds(120).until(this::holders, List.of(0, 1)::equals);
  }

  @Test
  void allStatesOfADisputeStayUntilTheOperatorHasDecided() throws IOException {
    found();
    miscounting = Set.of(0, 1);
    IntStream.range(0, 8).forEach(each -> write());
    awaitState(2, State.DISPUTED);
    miscounting = Set.of();

    cluster.catalog(0).setReplicas("g", 1).join();
    awaitWarning("stays, because the states differ");
    assertEquals(List.of(0, 1, 2), holders());
    Wait.seconds(1)
        .until(
            () -> holders().stream().map(this::checkStop).toList(),
            checks -> checks.stream().noneMatch(StopCheck::isSafe));

    assertEquals(
        Status.OK, cluster.node(0).control().resolveDispute(group, cluster.id(2)).join().status());
    Wait.seconds(120).until(this::holders, all -> all.size() == 1);
    assertEquals("8", read());
  }

  @Test
  void onlyForceRemovesTheLastWorkingMemberOfAStaticGroup() throws Exception {
    try (TestCluster fixed = new TestCluster(directory, 3, 3)) {
      fixed.start(1, FailedCommandTest.fragile());
      fixed.start(2, FailedCommandTest.fragile());
      Node intact = fixed.start(3, new TestCluster.Recorder());
      fixed.awaitFinalized();
      fixed.master();
      assertEquals(Status.OK, fixed.propose(3, "bad").status());
      Wait.seconds(30).until(() -> !intact.control().checkStop(3).join().isSafe());
      List<MembershipChange> removal = List.of(new MembershipChange.Remove(3));

      ControlResult refused = intact.control().changeMembership(0, 0, removal).join();
      assertEquals(Status.NOT_CAUGHT_UP, refused.status());
      assertTrue(refused.detail().contains("no working state"), refused.detail());

      ControlResult forced = intact.control().changeMembership(0, 0, removal, true).join();
      assertEquals(Status.OK, forced.status());
      Wait.seconds(30)
          .until(() ->
              LocalReplica.of(intact, 0).report().chosenUpTo()
                  > LocalReplica.of(intact, 0).membership().version());
      Exception kept =
          assertThrows(
              CompletionException.class, () -> intact.control().local().removeGroup(0).join());
      assertTrue(kept.getMessage().contains("no working state"), kept.getMessage());
    }
  }
}
