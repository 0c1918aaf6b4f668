package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trial of checkpoints, and the machine objects of a replica. Rules C25, C27, C28, H19. */
@VirtualTime
final class MachineSupplierTest {
  private static final String TYPE = "counter";
  private static final int ID = 1002;

  @TempDir Path directory;

  private final List<Counter> created = new ArrayList<>();
  private boolean isUnreadable;
  private boolean needsTrial = true;
  private int port;

  /** Counts commands, and adds a thousand a second after each. Its restore does not clear. */
  private final class Counter implements QueryMachine, StreamCheckpoint, CloseableMachine {
    long count;
    long dueAt;
    int version;
    int loadedInVersion = -1;
    int closes;

    Counter() {
      created.add(this);
    }

    @Override
    public int machineId() {
      return ID;
    }

    @Override
    public int version() {
      return 1;
    }

    @Override
    public void onGroupVersion(int reached) {
      version = reached;
    }

    @Override
    public byte[] execute(Execution execution) {
      assertEquals(0, closes);
      dueAt = execution.value().hasRemaining() ? execution.time().toEpochMilli() + 1000 : dueAt;
      return Long.toString(++count).getBytes(UTF_8);
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Optional<Instant> wakeUpTime() {
      return dueAt == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(dueAt));
    }

    @Override
    public void wakeUp(Instant time) {
      count += 1000;
      dueAt = 0;
    }

    @Override
    public byte[] query(byte[] question) {
      return Long.toString(count).getBytes(UTF_8);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      byte[] held = ByteBuffer.allocate(16).putLong(count).putLong(dueAt).array();
      return out -> out.write(held);
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] held = ByteBuffer.allocate(16).putLong(count).putLong(dueAt).array();
      return Optional.of(() -> held);
    }

    @Override
    public boolean needsTrial() {
      return needsTrial;
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count += in.readLong();
      loadedInVersion = version;
      dueAt = in.readLong();
      if (isUnreadable) {
        throw new IOException("an unknown format");
      }
    }

    @Override
    public void close() {
      closes++;
    }
  }

  private static long count(Node node, int group) {
    return Long.parseLong(
        new String(node.query(group, ID, new byte[0], ReadConsistency.LINEARIZABLE).join(), UTF_8));
  }

  private static void write(Node node, int group, int commands, int bytes) {
    for (int i = 0; i < commands; i++) {
      ProposeResult result =
          node.propose(group, new byte[bytes], ProposeOptions.DEFAULT.withMachine(ID)).join();
      assertEquals(Status.OK, result.status(), result.detail());
    }
  }

  private static void checkpoint(Node node, int group) {
    var _ = count(node, group);
    node.control().local().checkpoint(group).join();
  }

  private static int start(ManagedCluster cluster, GroupType type) throws IOException {
    cluster.managedOptions = managed -> managed.groupType(TYPE, type);
    int group = cluster.startFirst(3).node(0).group("visits").create(TYPE, 3).join();
    cluster
        .runningNodes()
        .forEach(node ->
            Wait.seconds(30)
                .until(() -> node.groups().contains(group) && node.health().problems().isEmpty()));
    return group;
  }

  private static String status(Node node) {
    Request request = new Request(Operations.named("status"), List.of(), 0);
    return request.show(Report.of(VirtualBed.current().awaitable(request.runOn(node)).join()));
  }

  private long trials() {
    return created.stream().filter(each -> each.loadedInVersion >= 0).count();
  }

  @Test
  void aLaggingReplicaLoadsACheckpointIntoANewMachine() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      GroupType type = group -> group.machine(Counter::new).keptInstances(0).keptCheckpoints(1);
      int group = start(cluster, type);
      write(cluster.node(0), group, 3, 0);
      assertEquals(3, count(cluster.node(2), group));
      cluster.stop(2);
      write(cluster.node(0), group, 3, 0);
      for (int place = 0; place < 2; place++) {
        checkpoint(cluster.node(place), group);
        cluster.stop(place); // Drops the values in memory.
        cluster.start(place);
      }
      int before = created.size();
      cluster.start(2).ready().join();
      assertEquals(6, count(cluster.node(2), group));
      assertEquals(
          1, created.stream().skip(before).filter(it -> it.closes > 0 && it.count > 0).count());

      write(cluster.node(0), group, 1, 1);
      Wait.seconds(30).until(() -> count(cluster.node(2), group) == 1007);
    }
    created.forEach(each -> assertEquals(1, each.closes));
    created.forEach(
        each -> assertTrue(each.loadedInVersion != 0, "it knows the version of the group"));
  }

  @Test
  void aTrialReplacesTheRunningMachineAndKeepsItsTimer() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      int group = start(cluster, options -> options.machine(Counter::new));
      Node node = cluster.node(0);
      write(node, group, 1, 1);
      checkpoint(node, group);
      assertEquals(1, trials());
      assertEquals(3, created.stream().filter(each -> each.closes == 0).count());
      Wait.seconds(30).until(() -> count(node, group) == 1001);
      assertFalse(status(node).contains("Note"), status(node));
    }
    created.forEach(each -> assertEquals(1, each.closes));
  }

  @Test
  void theWarningEndsWithACheckpointThatPasses() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      int group = start(cluster, options -> options.machine(Counter::new));
      Node node = cluster.node(0);
      write(node, group, 1, 0);
      isUnreadable = true;
      assertThrows(CompletionException.class, () -> checkpoint(node, group));
      assertTrue(node.health().warnings().toString().contains("an unknown format"));
      isUnreadable = false;
      Wait.seconds(30).until(() -> node.health().isReady());
      assertThrows(CompletionException.class, () -> checkpoint(node, group), "during the pause");
      VirtualBed.pass(Duration.ofSeconds(10));
      checkpoint(node, group);
      assertEquals(1, count(node, group));
      assertEquals(List.of(), node.health().warnings());
    }
  }

  private Node startStatic(UnaryOperator<GroupOptions.Builder> machines) throws IOException {
    port = port == 0 ? TestBed.current().freePort() : port;
    Member self = new Member(1, "127.0.0.1", port);
    GroupOptions group =
        machines.apply(GroupOptions.builder(0).foundingMembers(List.of(self))).build();
    return TestBed.current()
        .start(
            NodeOptions.builder()
                .self(self)
                .dataDirectory(directory)
                .segmentBytes(4 << 20)
                .diskReserveBytes(0)
                .group(group)
                .build());
  }

  private void writeUnreadableCheckpoint() throws IOException {
    needsTrial = false;
    try (Node node = startStatic(group -> group.machine(new Counter()))) {
      node.ready().join();
      write(node, 0, 5, 0);
      checkpoint(node, 0);
    }
    isUnreadable = true;
  }

  private void assertBuiltFromLog(Node node) {
    Wait.seconds(30).until(() -> node.health().isReady());
    assertEquals(5, count(node, 0));
    Wait.seconds(30).until(() -> LocalReplica.of(node, 0).report().checkpointInstance() == 0);
    assertTrue(Files.exists(directory.resolve("groups/0/suspect/manifest")));
  }

  @Test
  void aStaticGroupWithAFactoryUsesItsLogAtOnce() throws IOException {
    writeUnreadableCheckpoint();
    try (Node node = startStatic(group -> group.machine(Counter::new))) {
      Wait.seconds(30).until(() -> Files.exists(directory.resolve("groups/0/suspect")));
      assertBuiltFromLog(node);
    }
    created.forEach(each -> assertEquals(1, each.closes));
  }

  @Test
  void theLogAlsoReplacesTheLastCheckpointBeforeACrash(@TempDir Path crashed) throws IOException {
    needsTrial = false;
    try (Node node = startStatic(group -> group.machine(new Counter()))) {
      node.ready().join();
      write(node, 0, 5, 0);
      checkpoint(node, 0);
      TestCluster.copy(directory, crashed.resolve("node"));
    }
    directory = crashed.resolve("node");
    isUnreadable = true;
    try (Node node = startStatic(group -> group.machine(Counter::new))) {
      Wait.seconds(30).until(() -> Files.exists(directory.resolve("groups/0/suspect")));
      assertBuiltFromLog(node);
    }
  }

  @Test
  void aStaticGroupWithAnObjectUsesItsLogAfterARestart() throws IOException {
    writeUnreadableCheckpoint();
    try (Node node = startStatic(group -> group.machine(new Counter()))) {
      Wait.seconds(30).until(() -> LocalReplica.of(node, 0).report().needsRestart());
      assertTrue(node.health().toString().contains("an unknown format"));
    }
    try (Node node = startStatic(group -> group.machine(new Counter()))) {
      assertBuiltFromLog(node);
    }
  }

  /** Counts the commands of each group. */
  private record Shared(MachineScope machineScope, Map<Integer, Integer> counts)
      implements StateMachine {
    @Override
    public int machineId() {
      return ID;
    }

    @Override
    public Integer execute(Execution execution) {
      return counts.merge(execution.group(), 1, Integer::sum);
    }
  }

  @Test
  void aDeclaredMachineServesSeveralGroupsButNoLogTwice() throws IOException {
    Shared byGroup = new Shared(MachineScope.STATE_BY_GROUP, new HashMap<>());
    try (Node node = startStatic(group -> group.machine(byGroup))) {
      node.ready().join();
      write(node, 0, 2, 0);
      node.control()
          .createGroup(
              GroupOptions.builder(1)
                  .foundingMembers(List.of(node.self()))
                  .machine(byGroup)
                  .build())
          .join();
      Wait.seconds(30).until(() -> LocalReplica.of(node, 1).isMaster());
      write(node, 1, 1, 0);
      assertEquals(Map.of(0, 2, 1, 1), byGroup.counts());
      assertEquals(List.of(), node.health().warnings());
    }
    IOException refused =
        assertThrows(IOException.class, () -> startStatic(group -> group.machine(byGroup)));
    assertTrue(refused.toString().contains("would execute it twice"), refused.toString());

    Shared stateless = new Shared(MachineScope.STATELESS, new HashMap<>());
    for (int start = 0; start < 2; start++) {
      try (Node node = startStatic(group -> group.machine(stateless))) {
        node.ready().join();
        write(node, 0, 1, 0);
      }
    }
  }
}
