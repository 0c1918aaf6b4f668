package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ImmutableList;
import com.google.common.reflect.Reflection;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.keyspace.StoredScripts;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.Maintenance;
import io.github.skywalker.examples.journey.store.MemoryBudget;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A fake node that executes each proposal at once, with the state machine of the group. While it is
 * on hold, proposals and read barriers wait in their order.
 */
public final class FakeNode implements Node {

  private final Member self;
  private final SortedMap<Integer, StateMachine> machines = new TreeMap<>();
  private final SortedMap<Integer, Long> instances = new TreeMap<>();
  private final Queue<ProposeResult> refusals = new ArrayDeque<>();
  private final Queue<Runnable> held = new ArrayDeque<>();
  private volatile boolean leads = true;
  private volatile boolean hasRoom = true;
  private boolean holding;
  private int started;
  private boolean closed;

  private FakeNode(NodeOptions options, List<byte[]> first) {
    this.self = options.self();
    for (GroupOptions group : options.groups()) {
      open(group.id(), group.machines().get(0));
      if (instances.get(group.id()) == 0) {
        first.forEach(value -> assertEquals(Status.OK, execute(group.id(), value).status()));
      }
    }
  }

  /** Starts a node whose groups use hash slots. */
  public static FakeNode start(NodeOptions options) {
    return new FakeNode(
        options,
        ImmutableList.<byte[]>builder().add(Maintenance.found()).addAll(notes(options)).build());
  }

  /** Starts a node that has not received the state of its groups yet. */
  static FakeNode startLoading(NodeOptions options) {
    FakeNode node = new FakeNode(options, List.of());
    node.leads = false;
    return node;
  }

  /** Starts a node whose groups assign keys by checksums. Any proposal ends format 1. */
  static FakeNode startWithoutSlots(NodeOptions options) {
    return new FakeNode(options, notes(options));
  }

  /** Returns the notes that the server would otherwise propose in the background of a test. */
  private static List<byte[]> notes(NodeOptions options) {
    String bytes = Long.toString(MemoryBudget.SCRIPT_BYTES);
    return List.of(
        Maintenance.note(ScriptMemory.OFFER_NOTE + options.self().nodeId(), bytes),
        Maintenance.note(ScriptMemory.LIMIT_NOTE, bytes),
        Maintenance.note(StoredScripts.NOTE, StoredScripts.FROM_NOW_ON));
  }

  void setRoom(boolean present) {
    hasRoom = present;
  }

  @Override
  public Formats formats() {
    throw new UnsupportedOperationException();
  }

  @Override
  public ClusterControl control() {
    NodeControl local =
        Reflection.newProxy(
            NodeControl.class,
            (proxy, method, arguments) -> {
              assertEquals("updateAddresses", method.getName());
              return results(Status.OK, "updated");
            });
    return Reflection.newProxy(
        ClusterControl.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "nodes" -> new TreeSet<>(List.of(self));
              case "isWitness" -> false;
              case "local" -> local;
              case "replica" -> replicaOf((int) arguments[0]);
              case "catalog" -> throw new NodeException(Status.INVALID_NODE, "not managed");
              case "changeEverywhere" -> results(Status.NOT_CAUGHT_UP, arguments[0].toString());
              default -> throw new AssertionError(method);
            });
  }

  /** Returns a result for each group, with a status for group 0 and OK for the others. */
  private CompletableFuture<SortedMap<Integer, ControlResult>> results(
      Status first, String detail) {
    SortedMap<Integer, ControlResult> results = new TreeMap<>();
    for (int group : groups()) {
      Status status = group == 0 ? first : Status.OK;
      results.put(group, new ControlResult(status, detail, OptionalLong.of(9), Optional.empty()));
    }
    return CompletableFuture.completedFuture(results);
  }

  private void open(int group, StateMachine machine) {
    machines.put(group, machine);
    instances.put(group, machine.executedUpTo());
  }

  /** Answers the next proposal with this status instead of executing it. */
  synchronized void refuseNext(Status status) {
    refusals.add(ProposeResult.of(status, "requested by the test"));
  }

  Checkpoint checkpointOf(int group) {
    return machines.get(group).checkpoint().orElseThrow();
  }

  Database databaseOf(int group) {
    return (Database) machines.get(group);
  }

  void stepDown() {
    leads = false;
  }

  synchronized void hold() {
    holding = true;
  }

  /** Executes everything that waits, and ends the hold. */
  synchronized void release() {
    holding = false;
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }

  /** Ends the hold for further work. The waiting work still needs {@link #release}. */
  synchronized void resume() {
    holding = false;
  }

  /** Executes the first thing that waits. */
  synchronized void releaseOne() {
    held.remove().run();
  }

  /**
   * Waits until the node has received this number of proposals and read barriers since its start.
   */
  synchronized void awaitStarted(int count) throws InterruptedException {
    while (started < count) {
      wait();
    }
  }

  synchronized int started() {
    return started;
  }

  synchronized boolean isClosed() {
    return closed;
  }

  private synchronized void begin(Runnable work) {
    started++;
    notifyAll();
    if (holding) {
      held.add(work);
    } else {
      work.run();
    }
  }

  @Override
  public Member self() {
    return self;
  }

  @Override
  public SortedSet<Integer> groups() {
    return new TreeSet<>(machines.keySet());
  }

  @Override
  public synchronized void propose(
      int group, byte[] value, ProposeOptions options, ProposeCallback callback) {
    ProposeResult refusal = refusals.poll();
    begin(() -> callback.done(refusal == null ? execute(group, value) : refusal));
  }

  private ProposeResult execute(int group, byte[] value) {
    long instance = instances.merge(group, 1L, Long::sum);
    ByteBuffer bytes = ByteBuffer.wrap(value).asReadOnlyBuffer();
    try {
      Object[] outputs =
          machines
              .get(group)
              .executeAll(
                  List.of(Execution.of(group, instance, self.nodeId(), bytes, Instant.now())));
      return new ProposeResult(Status.OK, instance, outputs[0], Optional.of(self), "", true, false);
    } catch (Exception fault) {
      return ProposeResult.of(Status.HALTED, fault.getMessage());
    }
  }

  private CompletableFuture<Long> readBarrier(int group) {
    CompletableFuture<Long> passed = new CompletableFuture<>();
    begin(() -> passed.complete(instances.get(group)));
    return passed;
  }

  @Override
  public Health health() {
    return new Health(
        List.of(Health.Problem.of(new TreeSet<>(List.of(1)), "no master")),
        List.of(),
        new TreeSet<>(),
        new TreeSet<>(),
        false,
        false);
  }

  private Membership membership() {
    return Membership.founding(List.of(self));
  }

  private Optional<Master> master() {
    return Optional.of(new Master(self, 1));
  }

  synchronized GroupReport report(int group) {
    long upTo = instances.get(group);
    return new GroupReport(
        group,
        self.nodeId(),
        GroupReport.Phase.PREPARED,
        membership(),
        master(),
        true,
        "1.1",
        upTo,
        upTo,
        0,
        0,
        0,
        new TreeMap<>(),
        0,
        upTo,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        "",
        GroupReport.State.SERVING,
        false,
        Optional.empty());
  }

  @Override
  public synchronized void close() {
    closed = true;
  }

  @Override
  public boolean close(Duration timeout) {
    close();
    return true;
  }

  @Override
  public String clusterName() {
    return "";
  }

  @Override
  public CompletableFuture<ProposeResult> propose(int group, byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    propose(group, value, options, result::complete);
    return result;
  }

  @Override
  public Optional<LocalReplica> replica(int group) {
    return machines.containsKey(group) ? Optional.of(replicaOf(group)) : Optional.empty();
  }

  private LocalReplica replicaOf(int group) {
    return Reflection.newProxy(
        LocalReplica.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "hasRoom" -> hasRoom;
              case "readBarrier" -> readBarrier(group);
              case "membership" -> membership();
              case "cluster" -> new Cluster(membership(), membership(), new TreeSet<>());
              case "master" -> master();
              case "isMaster" -> leads;
              case "report" -> report(group);
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }

  @Override
  public GroupHandle group(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Shards shards(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<byte[]> query(int group, byte[] question, ReadConsistency consistency) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<byte[]> query(
      int group, int machineId, byte[] question, ReadConsistency consistency) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Feeds feeds() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Void> ready() {
    throw new UnsupportedOperationException();
  }

  @Override
  public NodeStatistics statistics() {
    throw new UnsupportedOperationException();
  }
}
