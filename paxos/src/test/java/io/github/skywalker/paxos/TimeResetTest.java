package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.Restore;
import io.github.skywalker.paxos.controllers.time.TimeCheck;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose clocks were a year ahead. */
@VirtualTime
final class TimeResetTest {

  private static final long YEAR = Duration.ofDays(365).toMillis();

  @TempDir Path directory;

  private static void setClocks(TestCluster cluster, long ahead) {
    for (int id = 1; id <= 3; id++) {
      cluster.world(id).wallAheadMillis = ahead;
    }
  }

  private static ProposeResult request(Node node, RequestId id) {
    return node.propose(0, bytes("request " + id), ProposeOptions.DEFAULT.withRequestId(id)).join();
  }

  private static boolean executesNewRequests(Node node) {
    return request(node, TestBed.current().requestId()).status() == Status.OK;
  }

  private static void reset(Node node) {
    await(() -> node.control().resetTime(0).join().status() == Status.OK);
  }

  @Test
  void aJumpIsReportedAndNotFollowed() throws Exception {
    try (LogLines lines = new LogLines(TimeCheck.class);
        TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      Node node = cluster.node(1);
      for (int id = 1; id <= 3; id++) {
        cluster.node(id).ready().get(30, SECONDS);
      }
      setClocks(cluster, YEAR);
      await(() -> lines.count("ERROR", "jumped ahead by 365 days", "skywalker reset-time") == 3);
      assertTrue(
          node.health().toString().contains("warning: the clock has jumped"),
          node.health()::toString);
      await(() -> executesNewRequests(node));
      setClocks(cluster, 0);
      assertEquals(List.of(), node.health().warnings());
      await(() ->
          node.control()
              .resetTime(0)
              .join()
              .detail()
              .equals("the time follows the clocks already"));
    }
  }

  @Test
  @Tag("extended")
  void aTimeThatIsAheadIsReportedAndResetAfterARestoreAndTheResetSurvivesAnother()
      throws Exception {
    RequestId early =
        new RequestId(
            Instant.ofEpochMilli(TestBed.current().clock().wallMillis()).toEpochMilli() + YEAR, 1);
    try (TestCluster cluster = new TestCluster(directory, 3, 3).startFounders()) {
      for (int id = 1; id <= 3; id++) {
        cluster.node(id).ready().get(30, SECONDS);
      }
      setClocks(cluster, YEAR);
      reset(cluster.node(2)); // The operator confirms the wrong time.
      await(() -> request(cluster.node(1), early).status() == Status.OK);
      ClusterBackup.of(cluster.node(1)).writeTo(directory.resolve("ahead"));
    }

    try (LogLines lines = new LogLines(TimeCheck.class);
        Node node = restore("ahead", new TestCluster.Recorder())) {
      await(() -> lines.count("ERROR", "group 0", "365 days ahead", "skywalker reset-time") == 1);
      assertTrue(
          node.health().toString().contains("skywalker reset-time"), node.health()::toString);
      assertEquals(Status.TIMEOUT, request(node, TestBed.current().requestId()).status());
      reset(node);
      assertEquals(List.of(), node.health().warnings());
      assertTrue(executesNewRequests(node));
      ClusterBackup.of(node).writeTo(directory.resolve("reset"));
    }

    TestCluster.Recorder machine = new TestCluster.Recorder();
    try (Node node = restore("reset", machine)) {
      assertTrue(executesNewRequests(node));
      assertEquals(Status.OK, request(node, early).status());
      assertEquals(1, Collections.frequency(machine.executed, "request " + early));
    }
  }

  @Test
  void aRequestThatWasForgottenBeforeAResetIsRefusedWhenItsDateComes() throws Exception {
    Duration ahead = Duration.ofMinutes(25);
    Duration retention = Duration.ofMinutes(11);
    try (TestCluster cluster = new TestCluster(directory, 1, 3).withStableMasters()) {
      setClocks(cluster, ahead.toMillis());
      Node node = cluster.startFounders().node(1);
      node.ready().join();
      RequestId early = new RequestId(cluster.world(1).clock().wallMillis(), 1);
      assertEquals(Status.OK, request(node, early).status());
      VirtualBed.pass(retention);
      RequestId next = new RequestId(cluster.world(1).clock().wallMillis(), 2);
      assertEquals(Status.OK, request(node, next).status());

      setClocks(cluster, 0);
      reset(node);
      VirtualBed.pass(ahead.minus(retention).plusMinutes(1));
      assertEquals(Status.TIMEOUT, request(node, early).status());
      assertTrue(executesNewRequests(node));
    }
  }

  private Node restore(String backup, StateMachine machine) throws Exception {
    Member self = new Member(7, "127.0.0.1", TestBed.current().freePort());
    Path data = directory.resolve(backup + "-node");
    try (Restore restore = Restore.fromBackup(directory.resolve(backup))) {
      restore.createNode(backup, List.of(self), 7, data);
    }
    Node node =
        TestBed.current()
            .start(
                NodeOptions.builder()
                    .self(self)
                    .clusterName(backup)
                    .dataDirectory(data)
                    .segmentBytes(4 << 20)
                    .diskReserveBytes(1 << 20)
                    .group(
                        GroupOptions.builder(0)
                            .foundingMembers(List.of(self))
                            .machine(machine)
                            .build())
                    .build());
    node.ready().get(30, SECONDS);
    return node;
  }
}
