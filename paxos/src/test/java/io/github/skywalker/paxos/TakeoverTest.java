package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.paxos.simulation.SimulatedAddress;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.storage.StepLoop;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests how long a group has no master after the node of the master has failed. The nodes run in
 * virtual time, so the load of the machine does not affect the result.
 */
final class TakeoverTest {

  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration ELECTION_DELAY = Duration.ofMillis(300);
  private static final long STEP_NANOS = 1_000_000;
  private static final List<Member> MEMBERS =
      List.of(
          new Member(1, "127.0.0.1", 7001),
          new Member(2, "127.0.0.1", 7002),
          new Member(3, "127.0.0.1", 7003));

  private final StepLoop loop = new StepLoop();
  private final Map<Integer, PaxosNode> nodes = new TreeMap<>();
  private final Map<Integer, Network.Receiver> receivers = new TreeMap<>();

  /** The node that is cut off from all others; 0 if there is none. */
  private int cutOff;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 50);
  }

  /**
   * An election takes less time than the random delay. The second delay is for candidates that have
   * collided.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void anotherNodeAnswersWithinALeaseAndTwoElectionDelays(long seed) throws Exception {
    for (Member self : MEMBERS) {
      start(self, seed);
    }
    while (master() == 0) {
      loop.advance(STEP_NANOS);
    }
    int master = master();
    assertEquals(Status.OK, propose(master).status());

    cutOff = master;
    long begun = loop.nanos();
    assertEquals(Status.OK, propose(1 + master % 3).status());
    Duration took = Duration.ofNanos(loop.nanos() - begun);
    assertTrue(took.compareTo(LEASE.plus(ELECTION_DELAY.multipliedBy(2))) <= 0, took::toString);
  }

  private int master() {
    return nodes.keySet().stream()
        .filter(id -> LocalReplica.of(nodes.get(id), 0).isMaster())
        .findAny()
        .orElse(0);
  }

  /** Proposes a value, and lets time pass until it is answered. */
  private ProposeResult propose(int node) throws Exception {
    CompletableFuture<ProposeResult> answer = nodes.get(node).propose(0, new byte[1]);
    while (!answer.isDone()) {
      loop.advance(STEP_NANOS);
    }
    return answer.get();
  }

  private void start(Member self, long seed) throws IOException {
    NodeOptions options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(Path.of("/data").toAbsolutePath())
            .diskReserveBytes(0)
            .lease(LEASE)
            .group(
                GroupOptions.builder(0)
                    .membership(Membership.founding(MEMBERS))
                    .machine(new TestCluster.Recorder())
                    .maxElectionDelay(ELECTION_DELAY)
                    .build())
            .build();
    nodes.put(
        self.nodeId(), new PaxosNode(options, new SteppedWorld(self, seed), StepObserver.NONE));
    for (Member other : MEMBERS) {
      if (other.nodeId() < self.nodeId()) {
        receivers.get(self.nodeId()).connected(other, 1);
        receivers.get(other.nodeId()).connected(self, 1);
      }
    }
  }

  /** The environment of a node, in which all loops are the one that the test advances. */
  private final class SteppedWorld implements World {
    private final Member self;
    private final long seed;
    private final CrashDisk disk;

    SteppedWorld(Member self, long seed) {
      this.self = self;
      this.seed = seed * 10 + self.nodeId();
      this.disk = new CrashDisk(this.seed);
    }

    @Override
    public Clock clock() {
      return loop;
    }

    @Override
    public RunLoop loop(String name) {
      return loop;
    }

    @Override
    public RunLoop onDemandLoop(String name) {
      return loop;
    }

    @Override
    public Executor subscribers() {
      return loop;
    }

    @Override
    public boolean await(CompletableFuture<?> future, long nanos) {
      long end = loop.nanos() + nanos;
      while (!future.isDone() && loop.nanos() < end) {
        loop.advance(Math.min(end - loop.nanos(), Duration.ofMillis(10).toNanos()));
      }
      return future.isDone();
    }

    @Override
    public RunLoop networkLoop(String name, Duration polling) {
      return loop;
    }

    @Override
    public Disk disk() {
      return disk;
    }

    @Override
    public int segmentBytes(NodeOptions options) {
      return 16 << 10;
    }

    @Override
    public SegmentIndex index(Path directory, long reserveBytes) {
      return new MemoryIndex();
    }

    @Override
    public BoundAddress bind(RunLoop itsLoop, NodeOptions options) {
      return new SimulatedAddress((dataId, boot, admission, receiver) -> {
        receivers.put(self.nodeId(), receiver);
        return new DelayedNetwork(self.nodeId());
      });
    }

    @Override
    public byte[] freshDataId() {
      return new byte[] {(byte) self.nodeId()};
    }

    @Override
    public long seed() {
      return seed;
    }
  }

  /** Delivers each message a millisecond later. */
  private final class DelayedNetwork implements Network {
    private final int from;

    DelayedNetwork(int from) {
      this.from = from;
    }

    @Override
    public void send(int to, Lane lane, Envelope message) {
      var _ =
          loop.at(
              loop.nanos() + STEP_NANOS,
              () -> {
                if (from != cutOff && to != cutOff) {
                  receivers.get(to).received(from, 1, message);
                }
              });
    }

    @Override
    public void know(Member peer) {}

    @Override
    public void forget(int node) {}

    @Override
    public void close() {}
  }
}
