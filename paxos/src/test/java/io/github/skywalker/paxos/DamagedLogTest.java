package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.controllers.disk.LogWatch;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.Journal;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.LogLines;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One bit flips in the log of one of three managed nodes. It belongs to an idle group, and another
 * group then fills the log. Rule X4.
 */
@Tag("extended")
@VirtualTime
final class DamagedLogTest {

  private static final int SEGMENT_BYTES = 2 << 20;
  private static final long MAX_LOG_BYTES = 8L * SEGMENT_BYTES;
  private static final int VALUE_BYTES = 60 << 10;
  private static final String MARKER = "the value with the flipped bit";

  /** A machine without a state, so that its checkpoints are small. */
  private static final class Sink implements StateMachine, StreamCheckpoint {
    @Override
    public Object execute(Execution execution) {
      return null;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return out -> {};
    }

    @Override
    public boolean needsTrial() {
      return false; // The checkpoint is empty.
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }

  @TempDir Path directory;

  private final List<String> values = new ArrayList<>();
  private ManagedCluster cluster;
  private VirtualClient client;
  private int idle;
  private int victim;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.segmentBytes(SEGMENT_BYTES).maxLogBytes(MAX_LOG_BYTES);
    cluster.groupOptions = DamagedLogTest::small;
    cluster.managedOptions =
        managed -> managed.groupType("sink", group -> small(group).machine(new Sink()));
    cluster.startFirst(3);
    idle = cluster.catalog(0).createGroup("idle", ManagedCluster.TYPE, 3).join();
    cluster.catalog(0).createGroup("busy", "sink", 3).join();
    cluster.awaitSettled(0, layout -> layout.group("busy").isPresent());
    victim = LocalReplica.of(cluster.node(0), idle).isMaster() ? 1 : 0;
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    write("first");
    write(MARKER);
  }

  private static GroupOptions.Builder small(GroupOptions.Builder group) {
    return group.maxValueBytes(128 << 10).maxProposalBytes(64 << 10).balanceMaster(false);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aLogThatHasLostAChosenValueWarnsAndIsCleanedAgain() throws IOException {
    writeLaterValues();
    restartWithDamage(bytes(MARKER));
    assertWarns("checkpoints");
    assertTrue(cluster.node(victim).health().isReady());

    assertTrue(fillLog() <= MAX_LOG_BYTES);

    assertIsIntactAfterARestart();
  }

  @Test
  void aPromiseInTheLostBatchIsStoredAgain() throws IOException {
    writeLaterValues();
    LogRecord state = log().state(idle);
    restartWithDamage(state.head());
    assertWarns("checkpoints");

    assertTrue(fillLog() <= MAX_LOG_BYTES);

    assertNotNull(log().state(idle));
    assertEquals(
        LogRecordCodec.readState(state).promised(),
        LogRecordCodec.readState(log().state(idle)).promised());
    assertIsIntactAfterARestart();
  }

  @Test
  void aValueThatIsDamagedWhileTheNodeRunsIsReplacedByACheckpoint() throws IOException {
    writeBusy(2); // The log writes its last page again with each batch.
    var _ = DiskFaultTest.flip(cluster.dataDirectory(victim).resolve("log"), bytes(MARKER));

    try (LogLines lines = new LogLines(Journal.class)) {
      assertTrue(fillLog() <= MAX_LOG_BYTES);
      assertEquals(1, lines.count("ERROR", "the log is damaged"));
    }

    assertIsIntactAfterARestart();
  }

  @Test
  void aLogThatMayHaveLostAnOpenVoteKeepsItsDamageAndItsWarning() throws IOException {
    restartWithDamage(bytes(MARKER));
    assertWarns("Replace the node");

    assertTrue(fillLog() > MAX_LOG_BYTES);
    cluster.stop(victim);
    startVictim();

    assertWarns("Replace the node");
    assertEquals(
        GroupReport.Phase.LEARNING, LocalReplica.of(cluster.node(victim), idle).report().phase());
  }

  @Test
  void aNodeThatHasLostTheCreationOfItsGroupsIsReadyOnlyWhenItKnowsThemAgain() throws IOException {
    List.of(0, 1, 2).forEach(cluster::stop);
    var _ = DiskFaultTest.flip(cluster.dataDirectory(victim).resolve("log"), bytes("idle"));

    Node node = cluster.start(victim);
    VirtualBed.pass(Duration.ofSeconds(30));
    assertFalse(node.health().isReady(), node.health()::toString);

    cluster.start(1 - victim);
    cluster.start(2);
    Wait.seconds(60).until(() -> node.health().isReady() && node.groups().contains(idle));
  }

  private void assertWarns(String remedy) {
    Node node = cluster.node(victim);
    List<Health.Problem> warnings = node.health().warnings();
    assertTrue(
        warnings.stream()
            .filter(each -> each.groups().contains(idle))
            .map(Health.Problem::reason)
            .anyMatch(reason -> reason.contains("the log is damaged") && reason.contains(remedy)),
        warnings::toString);
    assertTrue(node.statistics().log().isDamaged());
  }

  /** The last write needs the vote of the victim. */
  private void assertIsIntactAfterARestart() throws IOException {
    assertEquals(List.of(), cluster.node(victim).health().warnings());
    cluster.stop(victim);
    startVictim();
    assertFalse(cluster.node(victim).statistics().log().isDamaged());
    cluster.stop(2);
    write("last");
    byte[] answer = cluster.node(victim).group("idle").query(new byte[0]).join();
    assertEquals(String.join(",", values), ManagedCluster.text(answer));
  }

  /** Returns the largest size of the victim's log. The node checks its space after each segment. */
  private long fillLog() {
    long largest = 0;
    for (int segment = 0; segment < 11; segment++) {
      writeBusy(SEGMENT_BYTES / VALUE_BYTES);
      largest = Math.max(largest, log().usedBytes());
      long end = TestBed.current().clock().nanos() + 4 * LogWatch.PERIOD_NANOS;
      Wait.seconds(10).until(() -> TestBed.current().clock().nanos() >= end);
    }
    return largest;
  }

  private void writeBusy(int count) {
    for (int i = 0; i < count; i++) {
      assertEquals(Status.OK, client.handle("busy").propose(new byte[VALUE_BYTES]).join().status());
    }
  }

  private LogStore log() {
    return TestBed.current().inside(cluster.node(victim)).resources.storage().log();
  }

  /** Their records show that the earlier values are chosen. */
  private void writeLaterValues() {
    IntStream.range(0, 8).forEach(i -> write("value " + i));
  }

  private void write(String value) {
    ProposeResult result = client.handle("idle").propose(bytes(value)).join();
    assertEquals(Status.OK, result.status(), result::detail);
    values.add(value);
    Wait.seconds(10).until(() -> log().last(idle) >= result.instance());
  }

  private void restartWithDamage(byte[] content) throws IOException {
    cluster.stop(victim);
    var _ = DiskFaultTest.flip(cluster.dataDirectory(victim).resolve("log"), content);
    startVictim();
  }

  private void startVictim() throws IOException {
    Node node = cluster.start(victim);
    Wait.seconds(30)
        .until(() ->
            node.groups().contains(idle)
                && (node.health().isReady()
                    || LocalReplica.of(node, idle).report().haltReason().isPresent()));
  }
}
