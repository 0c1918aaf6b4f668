package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.PeerAdmissionTest.assertExcluded;
import static io.github.skywalker.paxos.PeerAdmissionTest.delete;
import static io.github.skywalker.paxos.PeerAdmissionTest.propose;
import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.copy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.node.peers.OwnExclusion;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Refused nodes that need real sockets, or whose start blocks its thread. */
@Tag("real-time")
final class RefusedProcessTest {

  @TempDir Path directory;

  private TestCluster cluster() throws IOException {
    TestCluster cluster = new TestCluster(directory.resolve("cluster"), 3, 3).startFounders();
    await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.node(id).formats().isFinalized()));
    return cluster;
  }

  @Test
  void aSecondProcessOnACopyIsRefusedAndTheFirstContinues() throws Exception {
    try (TestCluster cluster = cluster()) {
      propose(cluster, 2, "before the copy", 5);
      Path copied = directory.resolve("copied");
      copy(cluster.dataDirectory(2), copied);
      int port = FreePorts.find();
      TestCluster.Recorder machine = new TestCluster.Recorder();
      try (Node second =
          PaxosNode.start(
              NodeOptions.builder()
                  .self(cluster.member(2))
                  .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                  .dataDirectory(copied)
                  .diskReserveBytes(0)
                  .group(cluster.group(0, 2, machine))
                  .build())) {
        await(() -> LocalReplica.of(second, 0).report().phase() == Phase.HALTED);
        String why = LocalReplica.of(second, 0).report().haltReason().orElseThrow();
        assertTrue(why.contains("another running process of node 2"), why);
      }
      propose(cluster, 2, "the first process goes on", 5);
      assertEquals(
          List.of(), LocalReplica.of(cluster.node(2), 0).report().haltReason().stream().toList());
    }
  }

  @Test
  void aNodeThatIsRefusedWhileOpeningItsGroupsHaltsThem() throws Exception {
    startRefused((cluster, excluded) ->
        cluster.probe =
            new StepObserver() {
              @Override
              public void recovered(int group, Replica replica) {
                await(() -> excluded.getCount() == 0);
              }
            });
  }

  /** The node knows no peer yet, and connects to those that take it for the earlier one. */
  @Test
  void aNodeThatIsRefusedWhileItStartsClosesItsNetwork() throws Exception {
    startRefused((cluster, excluded) -> {
      cluster.world(1).expectsAnyDirectory = true;
      cluster.world(3).expectsAnyDirectory = true;
      cluster.world(2).networkOpened =
          () -> {
            await(() -> excluded.getCount() == 0);
            boolean shared = TestCluster.GROUP_LOOPS == 1;
            passThrough(cluster, shared ? "skywalker-2-groups-0" : "skywalker-2-network");
            passThrough(cluster, "skywalker-2-background-0");
          };
    });
  }

  /** Waits until a loop of node 2 has run all tasks that it has now. */
  private static void passThrough(TestCluster cluster, String loop) {
    CountDownLatch passed = new CountDownLatch(1);
    cluster.world(2).loopNamed(loop).execute(passed::countDown);
    await(() -> passed.getCount() == 0);
  }

  /** Starts node 2 with an empty directory, and lets a test delay a step until it is refused. */
  private void startRefused(BiConsumer<TestCluster, CountDownLatch> delay) throws Exception {
    CountDownLatch excluded = new CountDownLatch(1);
    AppenderBase<ILoggingEvent> watch =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("halts all its groups")) {
              excluded.countDown();
            }
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger(OwnExclusion.class);
    watch.start();
    logger.addAppender(watch);
    try (TestCluster cluster = cluster()) {
      cluster.stop(2);
      delete(cluster.dataDirectory(2));
      delay.accept(cluster, excluded);

      cluster.start(2);

      assertExcluded(cluster, 2, "with another data directory");
      await(() -> isFree(cluster.member(2).port()));
    } finally {
      logger.detachAppender(watch);
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
