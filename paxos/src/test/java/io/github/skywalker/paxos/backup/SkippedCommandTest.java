package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.backup.ManagedCalls.append;
import static io.github.skywalker.paxos.backup.ManagedCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.FailedCommand.State;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.FragileMachine;
import io.github.skywalker.paxos.HookedWorld;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that throws in a managed cluster: the report, the skip, moves and backups. */
@VirtualTime
final class SkippedCommandTest {
  @TempDir Path directory;

  private final List<FragileMachine> machines = new CopyOnWriteArrayList<>();
  private ManagedCluster cluster;
  private ManagedCluster restored;
  private int group;
  private Consumer<GroupOptions.Builder> tuning = builder -> {};

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory.resolve("former"), 4);
    restored = new ManagedCluster(directory.resolve("new"), 1);
    use(cluster, FragileMachine::atBad);
    use(restored, FragileMachine::atBad);
  }

  @AfterEach
  void close() {
    cluster.close();
    restored.close();
  }

  /** Sets the machines of the nodes that start from now on. */
  private void use(ManagedCluster nodes, Supplier<FragileMachine> release) {
    GroupType type =
        builder -> {
          FragileMachine machine = release.get();
          machines.add(machine);
          tuning.accept(
              builder
                  .machine(machine)
                  .skipFailedCommands(false)
                  .maxElectionDelay(Duration.ofMillis(100)));
        };
    nodes.managedOptions = managed -> managed.groupType(FragileMachine.TYPE, type);
  }

  private void create() throws IOException {
    cluster.startFirst(3);
    group = cluster.catalog(0).createGroup("g", FragileMachine.TYPE, 3).join();
    append(cluster.node(0), group, "a");
    cluster.awaitSettled(0, layout -> true);
  }

  /** Creates the group. Only the machine at place 2 can execute every command. */
  private void createWithOneRobustMachine() throws IOException {
    cluster.start(0);
    cluster.start(1);
    use(cluster, () -> new FragileMachine(value -> false));
    cluster.start(2);
    cluster.awaitLayout(
        0, layout -> layout.nodes().stream().filter(Layout.Host::isUp).count() == 3);
    group = cluster.catalog(0).createGroup("g", FragileMachine.TYPE, 3).join();
  }

  private FailedCommand await(Node node, State... states) {
    return Wait.slowly(45, "the failure")
        .ignoreException(CompletionException.class)
        .until(
            () -> node.control().failedCommand(group).join(),
            found ->
                found.replicas().stream()
                    .map(FailedCommand.Replica::state)
                    .sorted()
                    .toList()
                    .equals(List.of(states)));
  }

  private FailedCommand breakEverywhere() {
    ProposeResult result = cluster.node(0).propose(group, bytes("bad")).join();
    assertEquals(Status.HALTED, result.status(), result.detail());
    FailedCommand found = await(cluster.node(0), State.FAILED, State.FAILED, State.FAILED);
    assertTrue(result.detail().contains("cannot digest bad"), result.detail());
    assertTrue(result.detail().contains("instance " + found.instance()), result.detail());
    assertEquals("bad", ManagedCluster.text(found.commands().get(0).copyValue()));
    return found;
  }

  private ControlResult trySkip(Node node, FailedCommand found, Integer... down) {
    return node.control()
        .skipCommand(group, found.instance(), found.commands().get(0).number(), Set.of(down))
        .join();
  }

  private void skip(Node node, FailedCommand found, Integer... down) {
    Wait.slowly(45, "the skip")
        .until(() -> trySkip(node, found, down), result -> result.status() == Status.OK);
  }

  private void awaitValues(Node node, ReadConsistency consistency, String expected) {
    Wait.slowly(45, "the values")
        .ignoreException(CompletionException.class)
        .until(
            () -> ManagedCluster.text(node.query(group, new byte[0], consistency).join()),
            expected::equals);
  }

  private void awaitEverywhere(String expected, int... places) {
    for (int place : places) {
      Node node = cluster.node(place);
      Wait.seconds(45)
          .until(() ->
              node.groups().contains(group)
                  && LocalReplica.of(node, group).report().haltReason().isEmpty());
      awaitValues(node, ReadConsistency.LOCAL, expected);
    }
  }

  private Node restore(String name) throws IOException {
    restored.close();
    restored = new ManagedCluster(directory.resolve("from-" + name), 1);
    use(restored, FragileMachine::atBad);
    ManagedCalls.restoreOf(
            directory.resolve(name),
            List.of(ManagedRestore.Host.parse(restored.address(0) + "=zone-0")))
        .createNode(Address.parse(restored.address(0)), restored.dataDirectory(0));
    return restored.startFirst(1).node(0);
  }

  @Test
  void theGroupContinuesWithNewMachinesAndAfterRestarts() throws IOException {
    create();
    cluster.node(0).control().local().checkpoint(group).join();
    append(cluster.node(1), group, "b");
    List<FragileMachine> first = List.copyOf(machines);
    FailedCommand found = breakEverywhere();
    assertEquals(
        Status.CONFLICT,
        cluster
            .node(0)
            .control()
            .skipCommand(group, found.instance() - 1, 1, Set.of())
            .join()
            .status());

    skip(cluster.node(1), found);
    awaitEverywhere("a,b", 0, 1, 2);
    append(cluster.node(2), group, "c");
    first.forEach(machine -> assertEquals(1, machine.closes()));
    assertEquals(Status.OK, trySkip(cluster.node(2), found).status());

    skip(cluster.node(0), breakEverywhere());
    awaitEverywhere("a,b,c", 0, 1, 2);
    cluster.close();
    machines.forEach(machine -> assertEquals(1, machine.closes()));
    cluster.startFirst(3);
    awaitEverywhere("a,b,c", 0, 1, 2);
  }

  @Test
  void aMemberThatIsDownNeedsTheWordOfTheOperator() throws IOException {
    create();
    int absent = cluster.id(2);
    cluster.stop(2);
    cluster.node(0).propose(group, bytes("bad")).join();
    FailedCommand found = await(cluster.node(0), State.FAILED, State.FAILED, State.DOWN);

    ControlResult refused = trySkip(cluster.node(0), found);
    assertEquals(Status.UNAVAILABLE, refused.status(), refused.detail());
    skip(cluster.node(0), found, absent);
    awaitEverywhere("a", 0, 1);
    append(cluster.node(0), group, "b");

    use(cluster, () -> new FragileMachine(value -> false)); // It could execute the command.
    cluster.start(2);
    awaitEverywhere("a,b", 2);
  }

  /** Lets the robust member execute the command, while no member can get its state. */
  private FailedCommand failOnTwoMembers() {
    var _ = cluster.node(2).propose(group, bytes("bad"));
    return await(cluster.node(0), State.FAILED, State.FAILED, State.EXECUTED);
  }

  private void withholdState() {
    HookedWorld world = new HookedWorld();
    world.loses = Envelope::hasCheckpointOffer;
    cluster.worlds.put(2, world);
  }

  /** Like nodes of 0.5.0, two nodes do not tell of their waits. So the third one cleans its log. */
  private void concealWaits() {
    for (int place = 0; place < 2; place++) {
      HookedWorld world = new HookedWorld();
      world.alters =
          message ->
              message.hasMachinesAsked()
                  ? message.toBuilder()
                      .setMachinesAsked(message.getMachinesAsked().toBuilder().clearWaitsAt())
                      .build()
                  : message;
      cluster.worlds.put(place, world);
    }
  }

  @Test
  void aMemberWhoseOnlyCheckpointHasTheCommandFetchesAnotherOne() throws IOException {
    tuning = builder -> builder.keptCheckpoints(1).keptInstances(0);
    withholdState();
    concealWaits();
    createWithOneRobustMachine();
    append(cluster.node(0), group, "a");
    cluster.awaitSettled(0, layout -> true);
    failOnTwoMembers();
    cluster.node(2).control().local().checkpoint(group).join();
    Wait.slowly(45, "the cleaning")
        .until(() -> LocalReplica.of(cluster.node(2), group).report().logInstances() == 0);
    int absent = cluster.id(2);
    cluster.stop(2);
    cluster.worlds.clear();
    skip(cluster.node(0), await(cluster.node(0), State.FAILED, State.FAILED, State.DOWN), absent);
    awaitEverywhere("a", 0, 1);
    append(cluster.node(0), group, "b");

    cluster.start(2);
    awaitEverywhere("a,b", 2);
    cluster.stop(0);
    append(cluster.node(2), group, "c");
  }

  @Test
  void aFailureOnSomeReplicasIsNoReasonToSkip() throws IOException {
    withholdState();
    createWithOneRobustMachine();
    cluster.awaitSettled(0, layout -> layout.group("g").isPresent());
    ControlResult refused = trySkip(cluster.node(0), failOnTwoMembers(), cluster.id(2));
    assertEquals(Status.CONFLICT, refused.status(), refused.detail());
    assertTrue(refused.detail().contains("[" + cluster.address(2) + "]"), refused.detail());
  }

  @Test
  void aWaitingGroupIsMovedAndBackedUpAndARestoreKeepsTheSkip() throws IOException {
    create();
    FailedCommand found = breakEverywhere();
    cluster.start(3);
    cluster.awaitLayout(
        0, layout -> layout.nodes().stream().filter(Layout.Host::isUp).count() == 4);
    int drained = cluster.id(0);
    cluster.catalog(1).drain(drained).join();
    cluster.awaitLayout(1, layout -> ManagedCluster.replicasOn(layout, drained) == 0);
    await(cluster.node(3), State.FAILED, State.FAILED, State.FAILED);
    ClusterBackup.of(cluster.node(0)).writeTo(directory.resolve("waiting"));

    skip(cluster.node(3), found);
    awaitEverywhere("a", 1, 2, 3);
    append(cluster.node(0), group, "b");
    ClusterBackup.of(cluster.node(0)).writeTo(directory.resolve("skipped"));
    cluster.close();

    awaitValues(restore("skipped"), ReadConsistency.LINEARIZABLE, "a,b");
    Node alone = restore("waiting");
    skip(alone, await(alone, State.FAILED));
    awaitValues(alone, ReadConsistency.LINEARIZABLE, "a");
  }
}
