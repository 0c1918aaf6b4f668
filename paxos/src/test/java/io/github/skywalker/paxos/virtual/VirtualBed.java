package io.github.skywalker.paxos.virtual;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Shards;
import io.github.skywalker.network.VirtualPorts;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.node.NodeAccess;
import io.github.skywalker.paxos.node.NodeShutdown;
import io.github.skywalker.paxos.runtime.World;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Runs the nodes of one test on a {@link Timeline}. */
public final class VirtualBed implements TestBed {
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

  /** JUnit runs the methods of a test on new threads. */
  private static final ThreadLocal<VirtualBed> RUNNING = new InheritableThreadLocal<>();

  private final Timeline timeline;
  private final VirtualPorts ports;
  private final UnsyncedDisk disk = new UnsyncedDisk();
  private final IdentityHashMap<Node, NodeShutdown> shutdowns = new IdentityHashMap<>();

  private VirtualBed(Timeline timeline) {
    this.timeline = timeline;
    this.ports = new VirtualPorts(timeline);
  }

  static void enter(Timeline timeline) {
    RUNNING.set(new VirtualBed(timeline));
  }

  static void leave() {
    RUNNING.remove();
  }

  /** Returns the test bed of the running test; empty if that test uses real time. */
  public static Optional<TestBed> ofRunningTest() {
    return Optional.ofNullable(RUNNING.get());
  }

  /** Returns the test bed of the running test, which must use virtual time. */
  public static VirtualBed current() {
    return Objects.requireNonNull(RUNNING.get(), "The class of the test lacks @VirtualTime");
  }

  /** Begins the close of a node. The result completes when only {@link Node#close} is left. */
  public static CompletableFuture<Void> beginClose(Node node) {
    return current().shutdowns.get(node).begin();
  }

  /** Lets the nodes run for a time, for a test that shows that nothing happens meanwhile. */
  public static void pass(Duration time) {
    current().timeline.advance(time.toNanos());
  }

  /**
   * Lets the present task take some time, for which its loop runs no further one. The effects of
   * the task are not delayed.
   */
  public static void work(Duration time) {
    current().timeline.addWork(time.toNanos());
  }

  /** Runs the next event, for a test that checks a condition all the time. */
  public static void step() {
    current().timeline.runOneEvent();
  }

  @Override
  public Timeline clock() {
    return timeline;
  }

  public VirtualPorts ports() {
    return ports;
  }

  @Override
  public World world() {
    return new VirtualWorld(timeline, ports, disk);
  }

  @Override
  public int freePort() {
    return ports.next();
  }

  @Override
  public Node start(NodeOptions options) throws IOException {
    return start(options, world(), StepObserver.NONE);
  }

  @Override
  public Node start(NodeOptions options, World world, StepObserver probe) throws IOException {
    Reflection.initialize(PaxosNode.class);
    NodeAccess.Parts parts = NodeAccess.starter().start(options, world, probe);
    Node node = (Node) new AwaitableCalls(parts.api(), timeline).proxy();
    shutdowns.put(node, parts.shutdown());
    return node;
  }

  @Override
  public PaxosNode inside(Node node) {
    return (PaxosNode) AwaitableCalls.of(node).target();
  }

  @Override
  public void closeTogether(Collection<Node> nodes) {
    for (Node node : nodes) {
      var _ = shutdowns.get(node).begin();
    }
    nodes.forEach(Node::close);
  }

  @Override
  public void tearDown(Collection<Node> nodes) {
    List<CompletableFuture<Void>> closes = nodes.stream().map(VirtualBed::beginClose).toList();
    if (!poll(
        GRACE_PERIOD,
        Duration.ofMillis(100),
        () -> closes.stream().allMatch(CompletableFuture::isDone))) {
      nodes.forEach(node -> shutdowns.get(node).await(GRACE_PERIOD.toNanos()));
    }
    nodes.forEach(Node::close);
  }

  @Override
  public <T> CompletableFuture<T> awaitable(CompletableFuture<T> future) {
    return AwaitableFuture.of(future, timeline);
  }

  /** Returns a handle for whose futures the test can wait. */
  public GroupHandle awaitable(GroupHandle group) {
    return (GroupHandle) new AwaitableCalls(group, timeline).proxy();
  }

  /** Returns shards for whose futures the test can wait. */
  public Shards awaitable(Shards shards) {
    return (Shards) new AwaitableCalls(shards, timeline).proxy();
  }

  /** Returns feeds for whose futures the test can wait. */
  public Feeds awaitable(Feeds feeds) {
    return (Feeds) new AwaitableCalls(feeds, timeline).proxy();
  }

  @Override
  public boolean poll(Duration limit, Duration interval, BooleanSupplier condition) {
    long end = timeline.nanos() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (timeline.nanos() >= end) {
        return false;
      }
      timeline.advance(interval.toNanos());
    }
    return true;
  }

  @Override
  public RequestId requestId() {
    return new RequestId(timeline.wallMillis(), timeline.random().nextLong(Long.MAX_VALUE));
  }
}
