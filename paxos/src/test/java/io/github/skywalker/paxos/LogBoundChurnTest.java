package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedCalls;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.storage.checkpoint.CheckpointCopies;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The bound of the log and the copies of small checkpoints, together with other features. Each
 * group has a feed with a consumer that never commits, and each command has a request id.
 */
@VirtualTime
@Tag("extended")
final class LogBoundChurnTest {
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final long BOUND = 3L * SEGMENT_BYTES;
  private static final int GROUPS = 6;
  private static final int VALUE_BYTES = 64 << 10;
  private static final int ROUNDS_FOR_BOUND = (int) (BOUND / GROUPS / VALUE_BYTES);
  private static final String TYPE = "counter";

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;

  /** The options of all commands of each group, in order. */
  private final Map<String, List<ProposeOptions>> commands = new TreeMap<>();

  /** Returns and emits the number of its commands. */
  private static final class Counter implements QueryMachine, StreamCheckpoint {
    private long count;

    @Override
    public byte[] execute(Execution command) {
      count++;
      command.effects().emit(new byte[1], Longs.toByteArray(count));
      return Longs.toByteArray(count);
    }

    @Override
    public byte[] query(byte[] question) {
      return Longs.toByteArray(count);
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return out -> out.writeLong(held);
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }

  private void configure(String name, Set<Integer> witnesses) throws IOException {
    cluster = new ManagedCluster(directory.resolve(name), 4);
    cluster.witnesses = witnesses;
    cluster.nodeOptions = node -> node.segmentBytes(SEGMENT_BYTES);
  }

  private void start(int place) throws IOException {
    HookedWorld world = new HookedWorld();
    world.logBound = BOUND;
    cluster.worlds.put(place, world);
    cluster.groupOptions = group -> group.maxValueBytes(128 << 10).maxProposalBytes(128 << 10);
    cluster.managedOptions =
        managed ->
            cluster.witnesses.contains(place)
                ? managed
                : managed
                    .clientsMaySubscribe(true)
                    .groupType(
                        TYPE, group -> cluster.groupOptions.apply(group).machine(new Counter()));
    cluster.start(place);
  }

  private void startThreeNodes() throws IOException {
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    cluster.awaitSettled(0, layout -> layout.nodes().size() == 3);
    client = VirtualClient.connect(cluster.address(0), cluster.address(1));
  }

  private void startCluster(Set<Integer> witnesses) throws IOException {
    configure("first", witnesses);
    startThreeNodes();
    for (int i = 0; i < GROUPS; i++) {
      create("g" + i);
    }
    write(2 * ROUNDS_FOR_BOUND);
    Wait.slowly(60, "copies")
        .until(() -> Files.exists(cluster.dataDirectory(0).resolve(CheckpointCopies.FILE)));
  }

  private void create(String name) {
    int id = cluster.catalog(0).createGroup(name, TYPE, 3).join();
    commands.put(name, new ArrayList<>());
    try (FeedSubscription first =
        client.feeds().group(name).forConsumer("of-" + id).listen(event -> {})) {
      VirtualBed.current().awaitable(first.started()).join();
    }
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private void write(int rounds) {
    for (int round = 0; round < rounds; round++) {
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      commands.forEach((name, sent) -> {
        sent.add(ProposeOptions.DEFAULT.withRequestId(VirtualBed.current().requestId()));
        results.add(client.handle(name).propose(new byte[VALUE_BYTES], sent.get(sent.size() - 1)));
      });
      results.forEach(each -> assertEquals(Status.OK, each.join().status(), each.join().detail()));
    }
  }

  private long logBytes(int place) {
    return Stream.of(cluster.dataDirectory(place).resolve("log").toFile().listFiles())
        .mapToLong(file -> file.length())
        .sum();
  }

  private void awaitBoundedLog(int place) {
    Wait.slowly(60, "a short log")
        .until(() -> logBytes(place), bytes -> bytes <= BOUND + 4 * SEGMENT_BYTES);
  }

  private void assertCompleteAndBounded(int place) {
    assertComplete(place);
    awaitBoundedLog(place);
  }

  /** Checks the state, the outputs of repeated requests, and the events, through one node. */
  private void assertComplete(int place) {
    cluster.node(place).ready().join();
    commands.forEach((name, sent) -> {
      GroupHandle group = cluster.node(place).group(name);
      for (int index : List.of(0, sent.size() / 2, sent.size() - 1)) {
        byte[] output = group.propose(new byte[VALUE_BYTES], sent.get(index)).join().outputBytes();
        assertEquals(index + 1, Longs.fromByteArray(output), name);
      }
      byte[] count = group.query(new byte[0], ReadConsistency.LINEARIZABLE).join();
      assertEquals(sent.size(), Longs.fromByteArray(count), name);
      List<Long> events = new ArrayList<>();
      FeedSubscription feed =
          group.feed().fromOldest().listen(event -> events.add(Longs.fromByteArray(event.value())));
      try (feed) {
        Wait.seconds(30).until(events::size, size -> size >= sent.size());
      }
      assertEquals(LongStream.rangeClosed(1, sent.size()).boxed().toList(), events, name);
    });
    Wait.slowly(60, "health").until(() -> cluster.node(place).health().problems(), List::isEmpty);
  }

  /** Stops a node, and leaves its files as they were before it began to close. */
  private void kill(int place) throws IOException {
    Path data = cluster.dataDirectory(place);
    Path image = directory.resolve("image");
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, image.resolve(data.relativize(file)));
      }
    }
    cluster.worlds.get(place).losesTo = node -> true;
    cluster.stop(place);
    DurableFiles.deleteTree(new FileDisk(), data);
    Files.move(image, data);
  }

  @Test
  void killedNodesReturnAfterTheOthersHaveDeletedTheirLogs() throws IOException {
    startCluster(Set.of());
    for (int place = 0; place < 3; place++) {
      kill(place);
      write(place * ROUNDS_FOR_BOUND + 1);
      start(place);
      write(1);
      assertCompleteAndBounded(place);
    }
  }

  @Test
  void groupsAreDeletedAndMovedWhileANodeIsAway() throws IOException {
    startCluster(Set.of());
    int deleted = cluster.catalog(0).findGroup("g0").join();
    start(3);
    cluster.node(3).ready().join();
    cluster.catalog(0).drain(cluster.id(0)).join();
    cluster.awaitSettled(0, layout -> ManagedCluster.replicasOn(layout, cluster.id(0)) == 0);
    kill(2);
    cluster.catalog(0).deleteGroup("g0").join();
    create("g0");
    write(2 * ROUNDS_FOR_BOUND);
    start(2);
    assertCompleteAndBounded(2);

    kill(0);
    start(0);
    cluster.node(0).ready().join();
    cluster.catalog(1).undrain(cluster.id(0)).join();
    cluster.catalog(1).drain(cluster.id(3)).join();
    cluster.awaitSettled(1, layout -> ManagedCluster.replicasOn(layout, cluster.id(3)) == 0);
    write(ROUNDS_FOR_BOUND);
    for (int place = 0; place < 3; place++) {
      kill(place);
      start(place);
      assertCompleteAndBounded(place);
      assertTrue(Files.notExists(cluster.dataDirectory(place).resolve("groups/" + deleted)));
    }
  }

  @Test
  void fullNodesReturnToAGroupWithAWitness() throws IOException {
    startCluster(Set.of(2));
    kill(1);
    write(3 * ROUNDS_FOR_BOUND);
    awaitBoundedLog(0);
    kill(2);
    start(2);
    start(1);
    assertCompleteAndBounded(1);
    kill(0);
    write(1);
    start(0);
    assertCompleteAndBounded(0);
  }

  @Test
  void aNodeReturnsFromAFullDisk() throws IOException {
    startCluster(Set.of());
    cluster.worlds.get(2).full = true;
    cluster.worlds.get(2).faults =
        (operation, file) ->
            operation == Operation.WRITE && file.endsWith(CheckpointCopies.FILE)
                ? new IOException("No space left on device")
                : null;
    write(3 * ROUNDS_FOR_BOUND);
    VirtualBed.pass(Duration.ofSeconds(12));
    cluster.worlds.get(2).full = false;
    cluster.worlds.get(2).faults = (operation, file) -> null;
    write(2 * ROUNDS_FOR_BOUND);
    assertCompleteAndBounded(2);
    kill(2);
    start(2);
    assertCompleteAndBounded(2);
  }

  @Test
  void aBackupUnderLoadIsRestored() throws IOException {
    startCluster(Set.of());
    boolean[] hasWritten = {false};
    ClusterBackup.of(cluster.node(0))
        .onProgress(progress -> {
          if (!hasWritten[0] && progress.bytes() > 0) {
            hasWritten[0] = true;
            write(3 * ROUNDS_FOR_BOUND);
          }
        })
        .writeTo(directory.resolve("disturbed"));
    assertTrue(hasWritten[0]);
    ClusterBackup.of(cluster.node(0)).writeTo(directory.resolve("backup"));
    close();

    configure("restored", Set.of());
    List<ManagedRestore.Host> hosts = new ArrayList<>();
    for (int place = 0; place < 3; place++) {
      hosts.add(ManagedRestore.Host.parse(cluster.address(place) + "=zone-" + place));
    }
    ManagedRestore restore = ManagedCalls.restoreOf(directory.resolve("backup"), hosts);
    for (int place = 0; place < 3; place++) {
      restore.createNode(hosts.get(place).address(), cluster.dataDirectory(place));
    }
    startThreeNodes();
    write(3 * ROUNDS_FOR_BOUND);
    kill(0);
    start(0);
    assertComplete(0);
  }
}
