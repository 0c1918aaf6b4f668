package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.storage.checkpoint.CheckpointCopies;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * The default bound of a node's log, with groups that never reach their own distance. Rules C20,
 * C24.
 */
@VirtualTime
@Tag("extended")
final class LogBoundTest {
  private static final int SEGMENT_BYTES = 4 << 20;
  private static final long BOUND = 3L * SEGMENT_BYTES;
  private static final int GROUPS = 20;
  private static final int VALUE_BYTES = 32 << 10;
  private static final int ROUNDS_FOR_BOUND = (int) (BOUND / GROUPS / VALUE_BYTES);

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private long logBound = BOUND;
  private long replayBound = Long.MAX_VALUE;
  private int valueBytes = VALUE_BYTES;
  private UnaryOperator<GroupOptions.Builder> groupOptions = group -> group;
  private boolean hasCheckpoints = true;
  private int stateBytes;
  private int rounds;
  private long executed;
  private long loads;

  private final class Counter implements QueryMachine, StreamCheckpoint {
    private long count;

    @Override
    public byte[] execute(Execution command) {
      executed++;
      count++;
      return null;
    }

    @Override
    public byte[] query(byte[] question) {
      return TestCluster.bytes(Long.toString(count));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return hasCheckpoints ? Optional.of(this) : Optional.empty();
    }

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return out -> {
        out.writeLong(held);
        out.write(new byte[stateBytes]);
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // The test counts the loads.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      loads++;
      count = in.readLong();
    }
  }

  private void startCluster() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(
                    "counter",
                    group -> {
                      var _ = groupOptions.apply(group.machine(new Counter()));
                    })
                .groupType("plain", group -> group.machine(command -> null));
    for (int place = 0; place < 3; place++) {
      cluster.worlds.put(place, world());
    }
    cluster.startFirst(3);
    for (int i = 0; i < GROUPS; i++) {
      cluster.catalog(0).createGroup("g" + i, "counter", 3).join();
    }
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
  }

  private HookedWorld world() {
    HookedWorld world = new HookedWorld();
    world.logBound = logBound;
    world.replayBound = replayBound;
    return world;
  }

  private void start(int place) throws IOException {
    cluster.worlds.put(place, world());
    cluster.start(place).ready().join();
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  /** Writes one value to each group in each round. */
  private void write(int count) {
    for (int round = 0; round < count; round++, rounds++) {
      List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
      for (int i = 0; i < GROUPS; i++) {
        results.add(client.group("g" + i).propose(new byte[valueBytes]));
      }
      results.forEach(result -> assertEquals(Status.OK, result.join().status()));
    }
  }

  private long logBytes(int place) {
    try (Stream<Path> files = Files.list(cluster.dataDirectory(place).resolve("log"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void awaitBoundedLog(int place) {
    Wait.slowly(60, "a short log")
        .until(() -> logBytes(place), bytes -> bytes <= BOUND + 3 * SEGMENT_BYTES + (1 << 20));
  }

  private void assertAllCounted(int place) {
    for (int i = 0; i < GROUPS; i++) {
      byte[] answer =
          cluster.node(place).group("g" + i).query(new byte[0], ReadConsistency.LOCAL).join();
      assertEquals(Integer.toString(rounds), ManagedCluster.text(answer));
    }
  }

  @Test
  void theLogAndTheReplayStayWithinTheBound() throws IOException {
    startCluster();
    write(5 * ROUNDS_FOR_BOUND);
    awaitBoundedLog(0);
    cluster.stop(0);
    executed = 0;

    start(0);

    assertTrue(executed * VALUE_BYTES <= BOUND, executed + " commands");
    assertAllCounted(0);
  }

  @Test
  void aStartReadsTheLogOnceAndTheValuesThatItExecutesOnceMore() throws IOException {
    logBound = Long.MAX_VALUE / 2;
    startCluster();
    write(3 * ROUNDS_FOR_BOUND);
    TestCluster.await(() -> executed == 3L * rounds * GROUPS);
    cluster.stop(0);
    long files = logBytes(0);
    executed = 0;
    HookedWorld world = world();
    world.faults = // The machines are faster than the disk.
        (operation, file) -> {
          if (operation == Operation.READ) {
            VirtualBed.work(Duration.ofNanos(200_000));
          }
          return null;
        };
    cluster.worlds.put(0, world);

    cluster.start(0).ready().join();
    assertAllCounted(0);

    long values = executed * VALUE_BYTES;
    long read = world.readBytes.get();
    assertEquals((long) rounds * GROUPS, executed);
    assertTrue(
        read <= files + 1.25 * values,
        read + " bytes for files of " + files + " and values of " + values);
  }

  @Test
  void aNodeThatWasAwayBrieflyLearnsFromTheLogAndAnotherFromCheckpoints() throws IOException {
    startCluster();
    write(2 * ROUNDS_FOR_BOUND);
    cluster.stop(0);
    write(ROUNDS_FOR_BOUND / 2);
    awaitBoundedLog(1);
    loads = 0;
    start(0);
    assertTrue(loads <= GROUPS, loads + " checkpoints, with those of the start");
    assertAllCounted(0);

    cluster.stop(0);
    write(3 * ROUNDS_FOR_BOUND);
    awaitBoundedLog(1);
    awaitBoundedLog(2);
    start(0);
    assertAllCounted(0);
  }

  @Test
  void aLongLogShrinksAfterAStartWithoutFurtherWrites() throws IOException {
    logBound = Long.MAX_VALUE / 2;
    startCluster();
    write(5 * ROUNDS_FOR_BOUND);
    cluster.stop(0);
    assertTrue(logBytes(0) > 4 * BOUND);

    logBound = BOUND;
    start(0);

    awaitBoundedLog(0);
    assertAllCounted(0);
  }

  @Test
  void smallCheckpointsShareTheirSyncsAndAStartRestoresTheirFiles() throws IOException {
    startCluster();
    int lastGroup = cluster.node(0).groups().stream().max(Integer::compare).orElseThrow();
    Path groups = cluster.dataDirectory(0).resolve("groups");
    AtomicInteger syncs = new AtomicInteger();
    AtomicInteger checkpoints = new AtomicInteger();
    write(2 * ROUNDS_FOR_BOUND);
    cluster.worlds.get(0).faults =
        (operation, file) -> {
          boolean isSync = operation == Operation.FORCE || operation == Operation.SYNC_DIRECTORY;
          if (isSync && (file.startsWith(groups) || file.endsWith(CheckpointCopies.FILE))) {
            syncs.incrementAndGet();
          } else if (operation == Operation.OPEN
              && file.toString().matches(".*taking-.*manifest.*")) {
            checkpoints.incrementAndGet();
          }
          return null;
        };
    for (int step = 0; step < 3; step++) { // Each step outdates values of all groups.
      write(2 * ROUNDS_FOR_BOUND);
      awaitBoundedLog(0);
    }
    cluster.stop(0);
    assertTrue(checkpoints.get() >= 2 * GROUPS, checkpoints + " checkpoints");
    assertTrue(4 * syncs.get() <= checkpoints.get(), syncs + " syncs for " + checkpoints);

    cluster.stop(1);
    cluster.stop(2);
    for (int place = 0; place < 3; place++) {
      DurableFiles.deleteTree(new FileDisk(), cluster.dataDirectory(place).resolve("groups"));
      try (SurvivingNode stopped = new SurvivingNode(cluster.dataDirectory(place))) {
        assertNotNull(stopped.checkpoint(lastGroup), "the checkpoint for a recovery");
      }
      cluster.worlds.put(place, world());
      cluster.start(place);
    }

    cluster.node(0).ready().join();
    assertAllCounted(0);
  }

  @Test
  void theLogCopiesNoValuesThatACheckpointCovers() throws IOException {
    startCluster();
    Path log = cluster.dataDirectory(0).resolve("log");
    AtomicInteger reads = new AtomicInteger();
    cluster.worlds.get(0).faults =
        (operation, file) -> {
          if (operation == Operation.READ && file.startsWith(log)) {
            reads.incrementAndGet();
          }
          return null;
        };
    for (int step = 0; step < 8; step++) {
      write(ROUNDS_FOR_BOUND / 3);
      cluster
          .node(0)
          .groups()
          .forEach(id -> cluster.node(0).control().local().checkpoint(id).join());
      VirtualBed.pass(Duration.ofSeconds(2));
    }
    awaitBoundedLog(0);

    // The states of the groups are still copied.
    assertTrue(reads.get() <= 4 * GROUPS, reads + " reads for " + rounds * GROUPS + " values");
  }

  @Test
  void theBoundGrowsWithTheCheckpoints() throws IOException {
    stateBytes = (int) (BOUND / GROUPS);
    startCluster();
    write(1);
    cluster.node(0).groups().forEach(id -> cluster.node(0).control().local().checkpoint(id).join());
    write(3 * ROUNDS_FOR_BOUND);

    Wait.slowly(25, "a longer log").throughout(() -> logBytes(0) > 2 * BOUND);
  }

  private List<GroupReport> reports() {
    return IntStream.range(0, GROUPS)
        .mapToObj(i ->
            LocalReplica.of(cluster.node(0), cluster.catalog(0).findGroup("g" + i).join()).report())
        .toList();
  }

  /** Writes three times the bound, with time for the checkpoints after each part. */
  private void writeSlowly() {
    for (int part = 0; part < 9; part++) {
      write(ROUNDS_FOR_BOUND / 3);
      VirtualBed.pass(Duration.ofSeconds(2));
    }
  }

  @Test
  void theKeptInstancesOfTheProgramWinOverTheBound() throws IOException {
    int kept = 2 * ROUNDS_FOR_BOUND;
    groupOptions = group -> group.keptInstances(kept);
    startCluster();
    writeSlowly();
    writeSlowly();

    for (GroupReport report : reports()) {
      long deleted = report.chosenUpTo() - report.logInstances();
      assertTrue(deleted > 0 && deleted <= report.checkpointInstance() - kept, report.toString());
    }
  }

  @Test
  void theKeptCheckpointsOfTheProgramWinOverTheBound() throws IOException {
    groupOptions = group -> group.keptCheckpoints(3);
    startCluster();
    writeSlowly();
    writeSlowly();
    writeSlowly();
    List<GroupReport> reports = reports();
    cluster.stop(0);

    for (GroupReport report : reports) {
      List<Long> kept =
          GroupCheckpoints.openReadOnly(cluster.dataDirectory(0), report.group()).instances();
      assertEquals(3, kept.size(), report.toString());
      long deleted = report.chosenUpTo() - report.logInstances();
      assertTrue(deleted > 0 && deleted <= kept.get(2), report + " with " + kept);
    }
  }

  @Test
  void theCheckpointBytesOfTheProgramWinOverTheBound() throws IOException {
    groupOptions = group -> group.checkpointBytes(1 << 30);
    startCluster();
    writeSlowly();

    reports().forEach(report -> assertEquals(0, report.checkpointInstance(), report.toString()));
  }

  @Test
  void checkpointBytesBelowTheDefaultKeepTheBound() throws IOException {
    groupOptions = group -> group.checkpointBytes(16 << 20);
    startCluster();
    writeSlowly();

    awaitBoundedLog(0);
  }

  @Test
  void checkpointInstancesBelowTheDefaultKeepTheBoundOfCommands() throws IOException {
    groupOptions = group -> group.checkpointInstances(10_000);

    long again = executedAgainAfterSmallCommands();

    assertTrue(again <= replayBound, again + " commands");
  }

  /** Writes four times the bound of commands. Returns how many of them a start executes. */
  private long executedAgainAfterSmallCommands() throws IOException {
    replayBound = 3_000;
    valueBytes = 1;
    startCluster();
    while ((long) rounds * GROUPS < 4 * replayBound) {
      write(10);
      VirtualBed.pass(Duration.ofMillis(500));
    }
    cluster.stop(0);
    executed = 0;
    start(0);
    assertAllCounted(0);
    return executed;
  }

  @Test
  void aStartExecutesOnlyABoundedNumberOfSmallCommands() throws IOException {
    long again = executedAgainAfterSmallCommands();

    assertTrue(again <= replayBound, again + " commands");
  }

  @Test
  void theCheckpointInstancesOfTheProgramWinOverTheBoundOfCommands() throws IOException {
    groupOptions = group -> group.checkpointInstances(100_000);

    long again = executedAgainAfterSmallCommands();

    assertEquals((long) rounds * GROUPS, again);
  }

  @Test
  void aPausedCleanerKeepsTheLog() throws IOException {
    startCluster();
    cluster
        .node(0)
        .groups()
        .forEach(id -> cluster.node(0).control().local().pauseLogCleaner(id).join());
    write(3 * ROUNDS_FOR_BOUND);
    Wait.slowly(25, "the whole log").throughout(() -> logBytes(0) > 2.5 * BOUND);

    cluster
        .node(0)
        .groups()
        .forEach(id -> cluster.node(0).control().local().resumeLogCleaner(id).join());

    awaitBoundedLog(0);
  }

  @Test
  void anIdleGroupWithoutCheckpointsDoesNotKeepTheLogOfTheOthers() throws IOException {
    startCluster();
    cluster.catalog(0).createGroup("plain", "plain", 3).join();
    for (int i = 0; i < SEGMENT_BYTES / 500_000; i++) {
      assertEquals(Status.OK, client.group("plain").propose(new byte[500_000]).join().status());
    }

    write(5 * ROUNDS_FOR_BOUND);

    awaitBoundedLog(0);
  }

  @Test
  void machinesWithoutCheckpointsKeepTheirLogAndCauseOneWarningOnEachNode() throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger("io.github.skywalker.paxos.controllers.disk");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      hasCheckpoints = false;
      startCluster();
      write(4 * ROUNDS_FOR_BOUND);
      Wait.seconds(30).until(lines.list::size, count -> count == 3);
      write(ROUNDS_FOR_BOUND);
      Wait.slowly(25, "no further warning").throughout(() -> lines.list.size() == 3);
      assertTrue(lines.list.get(0).getFormattedMessage().contains("keeps its whole log"));
    } finally {
      logger.detachAppender(lines);
    }
    cluster.stop(0);
    start(0);
    assertAllCounted(0);
  }
}
