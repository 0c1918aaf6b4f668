package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replica with the only right state has waited at a command, and does not show it. Rule K7. */
@VirtualTime
final class AbsentWaiterTest {
  private static final int WAITER = 2;
  private static final int SPARE = 3;
  private static final int PLACES = 5;
  private static final int COMMANDS = 20;

  @TempDir Path directory;
  private ManagedCluster cluster;
  private int group;
  private boolean isCorrected;
  private Duration timeOfCommand = Duration.ZERO;
  private final Counter[] machines = new Counter[PLACES];

  /** Only the machine of the waiter counts, and it throws at the command after the first ones. */
  private final class Counter implements StateMachine, StreamCheckpoint {
    private final int place;
    private int count;

    Counter(int place) {
      this.place = place;
    }

    @Override
    public byte[] execute(Execution execution) {
      if (place == WAITER) {
        VirtualBed.work(timeOfCommand);
        if (count == COMMANDS && !isCorrected) {
          throw new IllegalStateException("duplicate key");
        }
        count++;
      }
      return new byte[0];
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      int captured = count;
      return out -> out.writeInt(captured);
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

  @BeforeEach
  void found() throws IOException {
    cluster = new ManagedCluster(directory, PLACES);
    for (int place = 0; place < SPARE; place++) {
      start(place);
    }
    IntStream.range(0, SPARE).forEach(place -> cluster.node(place).ready().join());
    Wait.seconds(30).until(() -> cluster.node(0).formats().isFinalized());
    group = cluster.catalog(0).createGroup("g", "counter", 3).join();
    cluster.awaitSettled(0, layout -> layout.groups().size() == 2);
  }

  private void letOneMemberWait() {
    write(COMMANDS + 1);
    Wait.seconds(30).until(() -> report(WAITER).state(), State.WAITING::equals);
  }

  private void start(int place) throws IOException {
    cluster.worlds.put(place, new HookedWorld());
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "counter",
                options -> {
                  machines[place] = new Counter(place);
                  options.machine(machines[place]).keptInstances(0).keptCheckpoints(1);
                });
    cluster.start(place);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      assertEquals(Status.OK, cluster.node(0).propose(group, bytes("one")).join().status());
    }
  }

  private GroupReport report(int place) {
    return LocalReplica.of(cluster.node(place), group).report();
  }

  private void awaitWarning(String part) {
    Wait.slowly(60, "the warning")
        .until(
            () ->
                IntStream.range(0, WAITER)
                    .mapToObj(cluster::node)
                    .filter(Objects::nonNull)
                    .map(node -> node.health().warnings())
                    .toList(),
            warnings -> warnings.toString().contains(part));
  }

  /** The surveys of the other members have become rare by then. */
  private void wantTwoMembers() {
    cluster.catalog(0).setReplicas("g", 2).join();
    awaitWarning("stays, because");
    VirtualBed.pass(Duration.ofSeconds(8));
  }

  @Test
  void aShrinkRemovesNoMemberWhileItExecutesItsLogAgain() throws IOException {
    letOneMemberWait();
    wantTwoMembers();
    cluster.stop(WAITER);
    timeOfCommand = Duration.ofMillis(500);

    start(WAITER);

    Wait.seconds(60).until(() -> machines[WAITER].count == COMMANDS - 1);
    Wait.seconds(30).until(() -> report(WAITER).state(), State.WAITING::equals);
    assertEquals(3, report(WAITER).membership().members().size());
  }

  @Test
  void aShrinkKeepsItIfItsDiskFails() {
    letOneMemberWait();
    wantTwoMembers();
    cluster.worlds.get(WAITER).faults = (operation, file) -> new IOException("as the test says");

    write(1);

    awaitWarning("have waited at a command, and do not answer");
    assertEquals(3, report(0).membership().members().size());
  }

  /** The move begins before the members notice the silence, so its target has heard no wait. */
  @Test
  void theCheckpointOfAFollowerDoesNotReplaceItsState() throws IOException {
    letOneMemberWait();
    start(SPARE);
    cluster.node(SPARE).ready().join();
    cluster.catalog(0).drain(cluster.id(WAITER)).join();
    awaitWarning("stays, because");
    VirtualBed.pass(Duration.ofSeconds(8));
    cluster.stop(WAITER);
    Wait.seconds(30).until(() -> cluster.node(SPARE).groups().contains(group));
    awaitWarning("have waited at a command, and do not answer");
    write(100);
    Wait.seconds(30).until(() -> report(SPARE).appliedUpTo() >= report(0).chosenUpTo());
    cluster.node(SPARE).control().local().checkpoint(group).join();
    cluster.catalog(0).pauseMoves().join();
    VirtualBed.pass(Duration.ofSeconds(30));
    long chosen = report(0).chosenUpTo();
    cluster.stop(0);
    cluster.stop(1);

    isCorrected = true;
    start(WAITER);
    VirtualBed.pass(Duration.ofSeconds(10)); // It reaches only the follower.
    start(0);
    start(1);

    Wait.seconds(60).until(() -> report(WAITER).appliedUpTo() >= chosen);
    assertEquals(COMMANDS + 101, machines[WAITER].count);
  }

  /** Its checkpoint precedes the next survey of the member that has heard the wait. */
  @Test
  void aMemberThatHasMissedTheWaitKeepsItsLog() throws IOException {
    cluster.stop(1);
    letOneMemberWait();
    VirtualBed.pass(Duration.ofSeconds(8));
    cluster.stop(WAITER);
    awaitWarning("have waited at a command, and do not answer");
    long chosen = report(0).chosenUpTo();

    start(1);
    Wait.seconds(30)
        .until(() -> cluster.node(1).groups().contains(group) && report(1).appliedUpTo() >= chosen);
    cluster.node(1).control().local().checkpoint(group).join();

    VirtualBed.pass(Duration.ofSeconds(5));
    assertEquals(report(1).chosenUpTo(), report(1).logInstances());
  }

  /** It knows none of the present members, and their logs no longer show the changes. Rule H10. */
  @Test
  void itFetchesTheNamedStateAfterAllOtherMembersWereReplaced() throws IOException {
    letOneMemberWait();
    cluster.stop(WAITER);
    write(COMMANDS);
    assertEquals(
        Status.OK, cluster.node(0).control().resolveDispute(group, cluster.id(0)).join().status());
    for (int place = SPARE; place < PLACES; place++) {
      start(place);
      cluster.node(place).ready().join();
      int former = place - SPARE;
      cluster.catalog(0).moveReplica("g", cluster.id(former), cluster.id(place)).join();
      Wait.seconds(60).until(() -> !cluster.node(former).groups().contains(group));
    }
    long chosen = report(SPARE).chosenUpTo();

    isCorrected = true;
    start(WAITER);

    Wait.seconds(60).until(() -> cluster.node(WAITER).groups().contains(group));
    Wait.seconds(60).until(() -> report(WAITER), now -> now.appliedUpTo() >= chosen);
    assertEquals(0, machines[WAITER].count);
  }
}
