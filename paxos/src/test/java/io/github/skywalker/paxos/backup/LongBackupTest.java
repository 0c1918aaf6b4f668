package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.SlowCopyCluster.CATCH_UP_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.COMMAND_BYTES;
import static io.github.skywalker.paxos.SlowCopyCluster.COPY_BYTES_PER_SECOND;
import static io.github.skywalker.paxos.SlowCopyCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.SlowCopyCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.RunLoop;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups that need many minutes, while the writes and the messages go on. Rule G22. */
@VirtualTime
@Tag("extended")
final class LongBackupTest {
  private static final String TARGET = "target";

  @TempDir Path directory;
  private SlowCopyCluster cluster;

  /** The checkpoints that the backup has begun to copy, by group. */
  private final Multiset<Integer> copies = HashMultiset.create();

  /** The messages from before the creation of their target. */
  private long undelivered;

  private int bytesPerSecond = COPY_BYTES_PER_SECOND;
  private Duration checkpointOfTarget = Duration.ZERO;

  /** The places that stop, one before each of the next reads of values. */
  private final Queue<Integer> stopsBeforeValues = new ArrayDeque<>();

  /** Counts the messages that it gets. */
  private final class Target implements QueryMachine, StreamCheckpoint {
    private long count;

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public byte[] execute(Execution command) {
      count++;
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return ManagedCalls.bytes(Long.toString(count));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return out -> {
        VirtualBed.work(checkpointOfTarget);
        out.writeLong(held);
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Commands must continue while a checkpoint is written.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }

  /** Counts the copies, and ends a backup that takes too long. */
  private final class Source implements BackupSource, CallClock.Owner {
    private final NodeSource real = new NodeSource(cluster.nodes.node(0));
    private final Duration limit;
    private final long began = now();

    Source(Duration limit) {
      this.limit = limit;
    }

    @Override
    public CallClock callClock() {
      return real.callClock();
    }

    @Override
    public String clusterName() {
      return real.clusterName();
    }

    @Override
    public SortedSet<Integer> groups() throws IOException {
      return real.groups();
    }

    @Override
    public boolean isManaged() {
      return true;
    }

    @Override
    public long checkpoint(int group) throws IOException {
      return real.checkpoint(group);
    }

    @Override
    public byte[] read(int group, long instance, int file, long offset, int length)
        throws IOException {
      assertTrue(now() - began <= limit.toNanos(), "The backup has not ended after " + limit);
      if (file == 0 && offset == 0) {
        copies.add(group);
      }
      if (file == ClusterControl.LOG_FILE && length > 1 && !stopsBeforeValues.isEmpty()) {
        cluster.nodes.stop(stopsBeforeValues.remove());
      }
      return real.read(group, instance, file, offset, length);
    }
  }

  private static long now() {
    return VirtualBed.current().clock().nanos();
  }

  @BeforeEach
  void create() throws IOException {
    cluster = withTarget(new SlowCopyCluster(directory.resolve("former"), 3));
  }

  private SlowCopyCluster withTarget(SlowCopyCluster fresh) {
    fresh.messageTarget = TARGET;
    fresh.managedOptions =
        managed -> managed.groupType(TARGET, group -> group.machine(new Target()));
    return fresh;
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start() throws IOException {
    cluster.start(3, 3);
    cluster.stopWrites();
    undelivered = cluster.written();
    cluster.nodes.catalog(0).createGroup(TARGET, TARGET, 3).join();
    cluster.resumeWrites();
    VirtualBed.pass(Duration.ofSeconds(5));
  }

  private void backUpWithin(Duration limit) throws IOException {
    ClusterBackup.of(new Source(limit))
        .bytesPerSecond(bytesPerSecond)
        .writeTo(directory.resolve("backup"));
    assertEquals(1, copies.count(cluster.id()), "the copies of the state");
  }

  /**
   * Checks that the restored groups have the commands, and execute the message of each one once.
   */
  private void assertRestores(List<String> senders, long leastCommands) throws IOException {
    cluster.close();
    cluster = withTarget(new SlowCopyCluster(directory.resolve("new"), 1));
    cluster.stateBytes = Long.BYTES;
    ManagedRestore.Host host = ManagedRestore.Host.parse(cluster.nodes.address(0) + "=zone-0");
    ManagedCalls.restoreOf(directory.resolve("backup"), List.of(host))
        .createNode(host.address(), cluster.nodes.dataDirectory(0));
    Node node = cluster.startNode(0);
    node.ready().join();

    long commands = senders.stream().mapToLong(name -> count(node, name)).sum();
    assertTrue(commands >= leastCommands, commands + " commands");
    Wait.slowly(60, commands - undelivered + " messages")
        .until(() -> count(node, TARGET), got -> got >= commands - undelivered);
    VirtualBed.pass(Duration.ofSeconds(10));
    assertEquals(commands - undelivered, count(node, TARGET));
  }

  private static long count(Node node, String group) {
    byte[] answer = node.group(group).query(new byte[0], ReadConsistency.LINEARIZABLE).join();
    return Long.parseLong(ManagedCluster.text(answer));
  }

  @Test
  void aBackupCopiesALargeStateOnce() throws IOException {
    start();
    long before = cluster.written() - 1;

    backUpWithin(CATCH_UP_TIME);

    assertRestores(List.of(GROUP), before);
  }

  @Test
  void theLogsEndTogetherEvenIfTheGroupsWriteFasterThanTheBackupReads() throws IOException {
    cluster.stateBytes = 2 * COPY_BYTES_PER_SECOND;
    start();
    List<String> others = List.of("a", "b", "c", "d", "e", "f", "g");
    others.forEach(
        name -> cluster.nodes.catalog(0).createGroup(name, SlowCopyCluster.TYPE, 3).join());
    writeSteadily(VirtualBed.current().clock().loop("others"), others, cluster);
    VirtualBed.pass(Duration.ofSeconds(5));

    // The states take 16 s. The logs of that time take at most four times as long.
    backUpWithin(Duration.ofSeconds(100));

    assertRestores(List.of(GROUP, "a", "b", "c", "d", "e", "f", "g"), 5 * 8);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theMessagesAgreeIfANodeStopsAfterTheEndsAreFixed(int place) throws IOException {
    cluster.stateBytes = 4 * COPY_BYTES_PER_SECOND;
    start();
    List<String> others = List.of("a", "b", "c");
    others.forEach(
        name -> cluster.nodes.catalog(0).createGroup(name, SlowCopyCluster.TYPE, 3).join());
    writeSteadily(VirtualBed.current().clock().loop("others"), others, cluster);
    VirtualBed.pass(Duration.ofSeconds(5));
    stopsBeforeValues.add(place);

    backUpWithin(Duration.ofMinutes(5));

    assertTrue(stopsBeforeValues.isEmpty());
    assertRestores(List.of(GROUP, "a", "b", "c"), 5 * 4);
  }

  private void writeSteadily(RunLoop loop, List<String> groups, SlowCopyCluster target) {
    if (target.equals(cluster)) {
      for (String name : groups) {
        var _ = target.client().group(name).propose(new byte[COMMAND_BYTES]);
      }
      loop.at(now() + 1_000_000_000, () -> writeSteadily(loop, groups, target));
    }
  }

  @Test
  void aLowRateDoesNotLetTheCheckpointExpireBetweenTwoPieces() throws IOException {
    cluster.stateBytes = 600 << 10;
    cluster.commandBytes = 1;
    cluster.groupOptions = group -> group.checkpointInstances(20).keptCheckpoints(1);
    bytesPerSecond = 4 << 10;
    start();

    backUpWithin(Duration.ofMinutes(5));
  }

  @Test
  void theLogOfACopyStaysDuringALongCheckpointOfAnotherGroup() throws IOException {
    cluster.stateBytes = COPY_BYTES_PER_SECOND;
    cluster.groupOptions =
        group -> group.checkpointInstances(20).keptCheckpoints(1).keptInstances(0);
    start();
    long before = cluster.written() - 1;
    checkpointOfTarget = Duration.ofMinutes(5);

    backUpWithin(Duration.ofMinutes(10));

    checkpointOfTarget = Duration.ZERO;
    assertRestores(List.of(GROUP), before);
  }
}
