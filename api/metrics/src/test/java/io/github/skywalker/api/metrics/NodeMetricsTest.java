package io.github.skywalker.api.metrics;

import static io.github.skywalker.api.metrics.TestNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Causes each event in real nodes, and finds it in the text that Prometheus reads. */
@Tag("extended")
@Tag("real-time")
final class NodeMetricsTest {

  @TempDir private Path directory;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
  private TestNodes nodes;

  @AfterEach
  void close() {
    nodes.close();
  }

  /** Starts nodes, and binds the metrics of the first one. */
  private Node start(int count) throws Exception {
    nodes = new TestNodes(directory, count);
    return bindFirst();
  }

  private Node bindFirst() throws Exception {
    nodes.startAll();
    nodes.master();
    new NodeMetrics(nodes.node(1)).bindTo(registry);
    return nodes.node(1);
  }

  private double read(String series) {
    return Exposition.of(registry).value(series.replace("{", "{node_id=\"1\",").replace(",}", "}"));
  }

  private double total(String name) {
    return read(name + "{}");
  }

  private static ProposeResult propose(Node node, int group, int bytes) throws Exception {
    return node.propose(group, new byte[bytes]).get(30, TimeUnit.SECONDS);
  }

  private double proposals(Status status) {
    return read("skywalker_proposals_total{status=\"" + status + "\"}");
  }

  @Test
  void proposalsAreCountedByStatus() throws Exception {
    Node node = start(1);
    for (int i = 0; i < 3; i++) {
      assertEquals(Status.OK, propose(node, 0, 10).status());
    }
    assertEquals(Status.TOO_LARGE, propose(node, 0, 20 << 20).status());
    assertEquals(Status.INVALID_NODE, propose(node, 99, 10).status());

    await(() -> proposals(Status.INVALID_NODE) == 1);
    assertEquals(3, proposals(Status.OK));
    assertEquals(1, proposals(Status.TOO_LARGE));
    assertEquals(0, proposals(Status.OVERLOADED));
  }

  @Test
  void theLatencyIsAHistogramWithoutRefusals() throws Exception {
    Node node = start(1);
    propose(node, 99, 10);
    nodes.machine(1).hold();
    CompletableFuture<ProposeResult> slow = node.propose(0, new byte[10]);
    long begin = System.nanoTime();
    await(() -> System.nanoTime() - begin > TimeUnit.MILLISECONDS.toNanos(64));
    nodes.machine(1).release();
    slow.get(30, TimeUnit.SECONDS);

    await(() -> total("skywalker_proposal_duration_seconds_count") == 1);
    assertTrue(total("skywalker_proposal_duration_seconds_sum") > 0.064);
    assertEquals(0, read("skywalker_proposal_duration_seconds_bucket{le=\"0.064\"}"));
    assertEquals(1, read("skywalker_proposal_duration_seconds_bucket{le=\"+Inf\"}"));
  }

  @Test
  void theLogIsMeasured() throws Exception {
    Node node = start(1);
    await(() -> total("skywalker_log_records_total") > 0);
    double syncs = total("skywalker_log_sync_duration_seconds_count");
    double records = total("skywalker_log_records_total");
    double bytes = total("skywalker_log_written_bytes_total");
    propose(node, 0, 100_000);

    await(() -> total("skywalker_log_written_bytes_total") > bytes + 100_000);
    assertTrue(total("skywalker_log_sync_duration_seconds_count") > syncs);
    assertTrue(total("skywalker_log_records_total") > records);
    assertEquals(4 << 20, total("skywalker_log_size_bytes"), "one segment");
  }

  @Test
  void checkpointsAreCountedAndMeasured() throws Exception {
    Node node = start(1);
    propose(node, 0, 10);
    node.control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
    await(() -> total("skywalker_checkpoints_written_total") == 1);
    assertEquals(1234, total("skywalker_checkpoint_size_bytes"));

    propose(node, 0, 10);
    nodes.machine(1).failsCheckpoints = true;
    CompletableFuture<Long> failing = node.control().local().checkpoint(0);
    await(failing::isCompletedExceptionally);
    await(() -> total("skywalker_checkpoints_failed_total") == 1);

    nodes.stop(1);
    nodes.start(1);
    new NodeMetrics(nodes.node(1)).bindTo(registry);
    assertEquals(1234, total("skywalker_checkpoint_size_bytes"), "after a restart");
  }

  @Test
  void electionsAndGroupsAreCounted() throws Exception {
    nodes = new TestNodes(directory, 1);
    nodes.groups = 3;
    Node node = bindFirst();

    await(() -> total("skywalker_groups_led") == 3);
    assertEquals(3, total("skywalker_groups"));
    assertEquals(3, total("skywalker_elections_won_total"));
    assertTrue(total("skywalker_elections_total") >= 3);
    assertEquals(0, total("skywalker_groups_unavailable"));

    node.control().local().removeGroup(2).get(30, TimeUnit.SECONDS);
    await(() -> total("skywalker_groups") == 2);
    assertEquals(2, total("skywalker_groups_led"));
    assertEquals(3, total("skywalker_elections_won_total"), "also of removed groups");
  }

  @Test
  void groupsWithoutAMajorityAreUnavailable() throws Exception {
    start(3);
    await(() -> total("skywalker_connected_nodes") == 2);
    assertTrue(total("skywalker_connections") >= 2);
    assertEquals(256, total("skywalker_connections_limit"));
    nodes.stop(2);
    nodes.stop(3);

    await(() -> total("skywalker_groups_unavailable") == 1);
    assertEquals(0, total("skywalker_connected_nodes"));
    await(() -> total("skywalker_messages_dropped_total") > 0);
  }

  @Test
  void aHeldMachineLagsAndItsRequestsWait() throws Exception {
    Node node = start(1);
    nodes.machine(1).hold();
    CompletableFuture<ProposeResult> proposal = node.propose(0, new byte[1000]);
    await(() -> total("skywalker_applying_lag_instances") > 0);
    CompletableFuture<Long> read =
        LocalReplica.of(node, 0).readBarrier(ReadConsistency.LINEARIZABLE);

    await(() -> total("skywalker_applying_lag_max_instances") > 0);
    await(() -> read("skywalker_queue_requests{queue=\"proposals\"}") == 1);
    await(() -> read("skywalker_queue_bytes{queue=\"proposals\"}") == 1000);
    await(() -> read("skywalker_queue_requests{queue=\"reads\"}") == 1);
    assertEquals(1 << 17, read("skywalker_queue_limit_requests{queue=\"reads\"}"));

    nodes.machine(1).release();
    proposal.get(30, TimeUnit.SECONDS);
    read.get(30, TimeUnit.SECONDS);
    await(() -> total("skywalker_applying_lag_instances") == 0);
    await(() -> read("skywalker_queue_requests{queue=\"proposals\"}") == 0);
  }

  @Test
  void aNodeThatWasAwayLagsUntilItHasLearned() throws Exception {
    nodes = new TestNodes(directory, 3);
    nodes.nodeOptions = options -> options.catchUpBytesPerSecond(64 << 10);
    // The rate applies only to values that are read from the log. The others keep two windows in
    // memory.
    nodes.groupOptions = options -> options.windowInstances(1);
    bindFirst();
    nodes.stop(1);
    int other = nodes.master();
    // These values need three messages. Each of the other nodes can send one before the rate
    // applies.
    for (int i = 0; i < 25; i++) {
      assertEquals(Status.OK, propose(nodes.node(other), 0, 100_000).status());
    }
    nodes.start(1);
    new NodeMetrics(nodes.node(1)).bindTo(registry);
    await(() -> total("skywalker_learning_lag_instances") > 0);
    await(() -> total("skywalker_learning_lag_max_instances") > 0);

    nodes.nodeOptions = options -> options;
    for (int id = 2; id <= 3; id++) {
      nodes.stop(id);
      nodes.start(id);
    }
    await(() -> total("skywalker_learning_lag_instances") == 0);
  }

  @Test
  void aConnectionThatIsNoNodeIsRefused() throws Exception {
    start(1);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.member(1).port())) {
      socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      await(() -> total("skywalker_refusals_total") > 0);
    }
  }

  @Test
  void aClosedNodeCanStillBeScraped() throws Exception {
    Node node = start(1);
    propose(node, 0, 10);
    nodes.stop(1);

    await(() -> total("skywalker_groups_led") == 0);
    assertEquals(1, proposals(Status.OK));
    assertEquals(Status.INVALID_NODE, propose(node, 0, 10).status());
    await(() -> proposals(Status.INVALID_NODE) == 1);
  }

  @Test
  void closingRemovesAllMeters() throws Exception {
    Node node = start(1);
    NodeMetrics metrics = new NodeMetrics(node);
    metrics.bindTo(registry);
    metrics.close();

    assertEquals("", registry.scrape().strip());
    assertEquals(0, registry.getMeters().size());
  }
}
