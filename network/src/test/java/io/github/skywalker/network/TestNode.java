package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** A network with a receiver and an observer that record everything. */
final class TestNode implements Network.Receiver, NodeObserver, AutoCloseable {

  record Received(int node, int boot, Envelope message) {}

  /** The default time limits in the tests. */
  static final Timeouts TIMEOUTS = new Timeouts(2_000, 5_000, 10_000, 5_000);

  final Member self;
  final Queue<Received> received = new ConcurrentLinkedQueue<>();
  final List<String> events = new CopyOnWriteArrayList<>();
  final Map<String, LongAdder> dropped = new ConcurrentHashMap<>();
  final Map<String, LongAdder> refused = new ConcurrentHashMap<>();
  final Map<Integer, Integer> connected = new ConcurrentHashMap<>();

  /** The number of messages that were read from the connections. */
  final LongAdder offered = new LongAdder();

  final NettyNetwork network;
  private final SocketLoop loop;

  private TestNode(Setup setup) {
    this.self = setup.self;
    this.loop = new SocketLoop("skywalker-network-" + self.nodeId(), Clock.SYSTEM);
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(setup.self)
            .dataDirectory(Path.of("nowhere"))
            .clusterName(Messages.CLUSTER)
            .reconnectPeriod(Duration.ofMillis(10))
            .connectionLoops(self.nodeId() % 2 == 0 ? 2 : 0) // So each test covers both kinds.
            .observer(this);
    setup.tune.accept(options);
    try {
      network =
          NettyAddress.bind(loop, options.build(), setup.timeouts)
              .open(Messages.dataId(self.nodeId()), setup.boot, setup.admission, this);
    } catch (IOException failure) {
      loop.close();
      throw new UncheckedIOException(failure);
    }
  }

  static TestNode start(int id) {
    return new Setup(id).start();
  }

  /** The settings of a test node. */
  static final class Setup {
    private final Member self;
    private int boot = 1;
    private Timeouts timeouts = TIMEOUTS;
    private Admission admission =
        hello -> CompletableFuture.completedFuture(Admission.Verdict.ADMITTED);
    private Consumer<NodeOptions.Builder> tune = options -> {};

    Setup(int id) {
      this(new Member(id, "127.0.0.1", FreePorts.find()));
    }

    Setup(Member self) {
      this.self = self;
    }

    Setup boot(int count) {
      this.boot = count;
      return this;
    }

    Setup timeouts(Timeouts limits) {
      this.timeouts = limits;
      return this;
    }

    Setup admission(Admission newAdmission) {
      this.admission = newAdmission;
      return this;
    }

    Setup options(Consumer<NodeOptions.Builder> change) {
      this.tune = change;
      return this;
    }

    TestNode start() {
      return new TestNode(this);
    }
  }

  /** Connects two nodes, and waits until both have received {@code connected}. */
  static void join(TestNode a, TestNode b) {
    a.network.know(b.self);
    b.network.know(a.self);
    a.awaitConnected(b.self.nodeId());
    b.awaitConnected(a.self.nodeId());
  }

  void awaitConnected(int node) {
    Await.until(self + " is connected to " + node, () -> connected.containsKey(node));
  }

  void awaitReceived(int count) {
    Await.until(self + " has received " + count, () -> received.size() >= count);
  }

  void awaitRefused(String reason) {
    Await.until(
        self + " has refused: " + reason + "; it has " + refused, () -> refusals(reason) > 0);
  }

  long refusals(String reason) {
    return refused.entrySet().stream()
        .filter(entry -> entry.getKey().contains(reason))
        .mapToLong(entry -> entry.getValue().sum())
        .sum();
  }

  long drops(String reason) {
    return dropped.getOrDefault(reason, new LongAdder()).sum();
  }

  /** Runs a task on the loop of the network. */
  void onLoop(Runnable task) {
    loop.execute(task);
  }

  void send(TestNode to, Envelope message) {
    network.send(to.self.nodeId(), Lane.PROMPT, message);
  }

  @Override
  public void received(int node, int boot, Envelope message) {
    received.add(new Received(node, boot, message));
  }

  @Override
  public boolean receivedEncoded(int node, byte[] bytes, int offset, int length) {
    offered.increment();
    return false;
  }

  @Override
  public void connected(Member peer, int boot) {
    events.add("connected " + peer + " boot " + boot);
    connected.put(peer.nodeId(), boot);
  }

  @Override
  public void disconnected(int node) {
    events.add("disconnected " + node);
    connected.remove(node);
  }

  @Override
  public void dropped(int toNode, String reason) {
    dropped.computeIfAbsent(reason, none -> new LongAdder()).increment();
  }

  @Override
  public void refused(String peer, String reason) {
    refused.computeIfAbsent(peer + ": " + reason, none -> new LongAdder()).increment();
  }

  @Override
  public void close() {
    network.close();
    loop.close();
  }
}
