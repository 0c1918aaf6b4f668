package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.paxos.simulation.SimulatedAddress;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.StepLoop;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of operators on a managed node that has only the test's thread, and virtual time. */
final class VirtualCallsTest {

  private static final String ADDRESS = "127.0.0.1:7001";

  private final StepLoop loop = new StepLoop();
  private final SteppedWorld world = new SteppedWorld();
  private PaxosNode node;
  private int group;

  @BeforeEach
  void start(@TempDir Path data) throws IOException {
    NodeOptions options =
        NodeOptions.builder()
            .dataDirectory(data)
            .diskReserveBytes(0)
            .managed(
                ManagedOptions.builder()
                    .address(ADDRESS)
                    .join(ADDRESS)
                    .groupType("notes", each -> each.machine(new TestCluster.Recorder()))
                    .build())
            .build();
    node = new PaxosNode(PaxosNode.withNodeId(options, world), world, StepObserver.NONE);
    get(node.ready());
    group = get(node.control().catalog().createGroup("g", "notes", 1));
    assertEquals(Status.OK, get(node.propose(group, TestCluster.bytes("a"))).status());
  }

  @AfterEach
  void close() {
    node.close();
  }

  private <T> T get(CompletableFuture<T> future) {
    assertTrue(world.await(future, Duration.ofMinutes(1).toNanos()));
    return future.join();
  }

  @Test
  void aReportRunsOnTheLoopOfTheWorldAlsoAfterTheNodeIsClosed() {
    assertTrue(node.close(Duration.ofSeconds(10)));

    CompletableFuture<Thread> reporter =
        node.control()
            .report(node.self().nodeId(), GroupSelection.NONE)
            .thenApply(report -> Thread.currentThread());
    assertFalse(reporter.isDone());
    loop.runAll();

    assertEquals(Thread.currentThread(), reporter.getNow(null));
  }

  @Test
  void aBackupWaitsAndPausesInVirtualTime(@TempDir Path directory) throws IOException {
    long began = loop.nanos();

    BackupManifest backup = ClusterBackup.of(node).bytesPerSecond(1).writeTo(directory);

    assertEquals(
        Stream.of(Catalog.GROUP, group).sorted().toList(),
        backup.groups().stream().map(BackupManifest.Group::id).toList());
    long bytes = backup.groups().stream().mapToLong(BackupManifest.Group::bytes).sum();
    assertTrue(bytes > 0 && Duration.ofNanos(loop.nanos() - began).toSeconds() >= bytes);
  }

  /** A world in which all loops are the one that the test advances. */
  private final class SteppedWorld implements World {
    private final Disk disk = new FileDisk();

    @Override
    public Clock clock() {
      return loop;
    }

    @Override
    public RunLoop loop(String name) {
      return loop;
    }

    @Override
    public RunLoop networkLoop(String name, Duration polling) {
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
    public Disk disk() {
      return disk;
    }

    @Override
    public int segmentBytes(NodeOptions options) {
      return 64 << 10;
    }

    @Override
    public SegmentIndex index(Path directory, long reserveBytes) {
      return new MemoryIndex();
    }

    @Override
    public BoundAddress bind(RunLoop itsLoop, NodeOptions options) {
      return new SimulatedAddress((dataId, boot, admission, receiver) -> new NoPeers(admission));
    }

    @Override
    public byte[] freshDataId() {
      return new byte[16];
    }

    @Override
    public long seed() {
      return 1;
    }
  }

  /** A network in which the node can only visit itself. */
  private record NoPeers(Admission admission) implements Network {
    @Override
    public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
      return CompletableFuture.completedFuture(admission.visitors().card());
    }

    @Override
    public void send(int to, Lane lane, Envelope message) {}

    @Override
    public void know(Member peer) {}

    @Override
    public void forget(int node) {}

    @Override
    public void close() {}
  }
}
