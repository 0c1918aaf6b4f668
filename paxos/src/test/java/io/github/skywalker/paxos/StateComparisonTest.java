package io.github.skywalker.paxos;

import static io.github.skywalker.api.RepairCause.DIFFERENT_STATE;
import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The comparison of the states of real nodes. */
@VirtualTime
final class StateComparisonTest {

  private static final ProposeOptions SECOND = ProposeOptions.DEFAULT.withMachine(SecondMachine.ID);

  @TempDir Path directory;

  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.github.skywalker.paxos.group.digest");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final List<Set<Integer>> observed = new CopyOnWriteArrayList<>();
  private final AtomicInteger digestsSent = new AtomicInteger();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };

  @BeforeEach
  void captureLog() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  /** Creates a cluster in which the states are compared after every tenth instance. */
  private TestCluster cluster() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    NodeObserver observer =
        new NodeObserver() {
          @Override
          public void statesDiffer(int group, long instance, Set<Integer> nodes) {
            observed.add(nodes);
          }
        };
    cluster.nodeOptions = node -> node.observer(observer);
    for (int node = 1; node <= 3; node++) {
      cluster.world(node).alters =
          message -> {
            if (message.hasStateDigests()) {
              digestsSent.incrementAndGet();
            }
            return message;
          };
    }
    return cluster;
  }

  static void start(TestCluster cluster, int node, SecondMachine machine) throws Exception {
    cluster.groupOptions = group -> group.digestInstances(10).machine(machine);
    cluster.start(node);
  }

  static void propose(TestCluster cluster, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      CompletableFuture<ProposeResult> result = TestBed.future();
      cluster.node(1).propose(0, TestCluster.bytes("value " + i), SECOND, result::complete);
      assertEquals(Status.OK, result.get(30, TimeUnit.SECONDS).status());
    }
  }

  /** Different digests begin a dispute, which must be stored. Rule Q3. */
  @Test
  void digestsAreDroppedWhileTooManyBytesWaitForTheLog() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 3).withStableMasters()) {
      cluster.nodeOptions = node -> node.maxIncomingBytes(1 << 20);
      for (int node = 1; node <= 3; node++) {
        start(cluster, node, new SecondMachine());
      }
      cluster.awaitFinalized();
      int slowNode = cluster.master() == 3 ? 2 : 3;
      HookedWorld slow = cluster.world(slowNode);
      propose(cluster, 10);
      SlowLoops loops = new SlowLoops();
      loops.take(slow, "-log");
      try {
        for (int i = 0; i < 8; i++) {
          CompletableFuture<ProposeResult> result = TestBed.future();
          cluster.node(1).propose(0, new byte[200 << 10], SECOND, result::complete);
          assertEquals(Status.OK, result.join().status());
        }
        VirtualBed.pass(Duration.ofSeconds(5));
        cluster.world(1).alters = StateComparisonTest::withOtherDigests;

        propose(cluster, 10);
        Wait.seconds(10).until(() -> isInDispute(cluster, 5 - slowNode));
        VirtualBed.pass(Duration.ofSeconds(5));

        assertFalse(isInDispute(cluster, slowNode));
      } finally {
        loops.giveBack(slow);
      }
      Wait.seconds(30).until(() -> isInDispute(cluster, slowNode));
    }
  }

  private static Envelope withOtherDigests(Envelope message) {
    Envelope.Builder altered = message.toBuilder();
    if (message.hasStateDigests()) {
      altered
          .getStateDigestsBuilder()
          .getMachinesBuilderList()
          .forEach(each -> each.setDigest(ByteString.copyFromUtf8("another digest")));
    }
    return altered.build();
  }

  private static boolean isInDispute(TestCluster cluster, int node) {
    return LocalReplica.of(cluster.node(node), 0).report().dispute().isPresent();
  }

  @Test
  void aMachineThatIsNotDeterministicIsReportedAndReplacedByADecision() throws Exception {
    try (TestCluster cluster = cluster()) {
      SecondMachine first = new SecondMachine();
      SecondMachine differing = new SecondMachine(" on node 3");
      start(cluster, 1, first);
      start(cluster, 2, new SecondMachine());
      start(cluster, 3, differing);
      cluster.awaitFinalized();
      propose(cluster, 10);

      await(() -> observed.contains(Set.of(3)));

      assertTrue(
          lines.stream()
              .anyMatch(line ->
                  line.startsWith("ERROR The state of machine 1002 differs")
                      && line.contains("group 0 after instance ")
                      && line.contains("nodes [3] differ from them")),
          lines::toString);
      await(
          () -> LocalReplica.of(cluster.node(3), 0).report().state() == GroupReport.State.DISPUTED);
      assertTrue(cluster.node(3).health().isReady());
      assertEquals(Status.OK, cluster.node(2).control().resolveDispute(0, 1).join().status());
      await(() -> cluster.node(3).statistics().repairs().begun().get(DIFFERENT_STATE) == 1);
      await(
          () -> LocalReplica.of(cluster.node(3), 0).report().state() == GroupReport.State.SERVING);
      await(() -> differing.executed.equals(first.executed));
      assertTrue(Files.exists(cluster.dataDirectory(3).resolve("groups/0/suspect/manifest")));
    }
  }

  @Test
  void equalStatesAreNotReported() throws Exception {
    try (TestCluster cluster = cluster()) {
      for (int node = 1; node <= 3; node++) {
        start(cluster, node, new SecondMachine());
      }
      propose(cluster, 30);
      cluster.node(2).control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
      cluster.stop(2);
      propose(cluster, 30);
      start(cluster, 2, new SecondMachine()); // Loads its checkpoint, and replays the log.
      propose(cluster, 30);
      int enough = digestsSent.get() + 12;
      while (digestsSent.get() < enough) { // A busy node skips some digests.
        propose(cluster, 10);
      }
      assertEquals(List.of(), lines);
      assertEquals(List.of(), observed);
    }
  }
}
