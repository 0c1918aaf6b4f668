package io.github.skywalker.api.metrics;

import static io.github.skywalker.api.metrics.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The number and the life of the series in a registry. */
@Tag("extended")
@Tag("real-time")
final class RegistrationTest {

  private static final String SYNCS = "skywalker_log_sync_duration_seconds_count";

  @TempDir private Path directory;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();

  private Set<String> series() {
    return Exposition.of(registry).series().keySet();
  }

  @Test
  void tenThousandGroupsHaveAsManySeriesAsOne() throws Exception {
    try (TestNodes small = new TestNodes(directory.resolve("small"), 1).startAll()) {
      new NodeMetrics(small.node(1)).bindTo(registry);
      Set<String> ofOne = series();
      assertTrue(ofOne.size() < 130, ofOne.size() + " series");

      try (TestNodes large = new TestNodes(directory.resolve("large"), 1)) {
        large.groups = 10_000;
        large.startAll();
        new NodeMetrics(large.node(1)).bindTo(registry);
        assertEquals(ofOne, series());
        assertEquals(10_000, Exposition.of(registry).value("skywalker_groups{node_id=\"1\"}"));
      }
    }
  }

  @Test
  void onlyNamedGroupsHaveSeriesOfTheirOwn() throws Exception {
    try (TestNodes nodes = new TestNodes(directory, 1)) {
      nodes.groups = 3;
      nodes.startAll();
      nodes.master();
      new NodeMetrics(nodes.node(1)).withGroups(List.of(1, 7)).bindTo(registry);

      Exposition read = Exposition.of(registry);
      assertEquals(1, read.value("skywalker_group_led{group=\"1\",node_id=\"1\"}"));
      assertEquals(
          Double.NaN,
          read.value("skywalker_group_led{group=\"7\",node_id=\"1\"}"),
          "a group that is not open");
      assertFalse(read.series().containsKey("skywalker_group_led{group=\"2\",node_id=\"1\"}"));

      nodes
          .node(1)
          .control()
          .createGroup(nodes.group(7, nodes.machine(1)))
          .get(30, TimeUnit.SECONDS);
      await(() ->
          Exposition.of(registry).value("skywalker_group_led{group=\"7\",node_id=\"1\"}") == 1);
    }
  }

  @Test
  void tooManyNamedGroupsAreRefused() throws Exception {
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      NodeMetrics metrics = new NodeMetrics(nodes.node(1));
      List<Integer> ids = IntStream.range(0, 101).boxed().toList();

      assertThrows(IllegalArgumentException.class, () -> metrics.withGroups(ids));
    }
  }

  @Test
  void aRestartedNodeReplacesTheMetersOfTheOldOne() throws Exception {
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      NodeMetrics old = new NodeMetrics(nodes.node(1));
      old.bindTo(registry);
      Set<String> before = series();
      nodes.stop(1);
      nodes.start(1);
      new NodeMetrics(nodes.node(1)).bindTo(registry);
      old.close();

      assertEquals(before, series());
      await(() -> Exposition.of(registry).value("skywalker_groups_led{node_id=\"1\"}") == 1);
      await(() -> Exposition.of(registry).value(SYNCS + "{node_id=\"1\"}") > 0);
    }
  }

  @Test
  void aRegistryDoesNotKeepAClosedNode() throws Exception {
    WeakReference<Node> closed = new WeakReference<>(startAndClose());
    await(() -> {
      System.gc();
      return closed.get() == null;
    });

    assertNull(closed.get());
    assertFalse(registry.scrape().isEmpty());
  }

  private Node startAndClose() throws Exception {
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      new NodeMetrics(nodes.node(1)).bindTo(registry);
      assertFalse(registry.scrape().isEmpty());
      return nodes.node(1);
    }
  }

  @Test
  void filtersAlsoApplyToHistograms() throws Exception {
    registry
        .config()
        .commonTags("application", "shop")
        .meterFilter(MeterFilter.denyNameStartsWith("skywalker.proposal.duration"));
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      new NodeMetrics(nodes.node(1), Tags.of("cluster", "a")).bindTo(registry);

      Set<String> series = series();
      assertTrue(
          series.contains(SYNCS + "{application=\"shop\",cluster=\"a\",node_id=\"1\"}"),
          series::toString);
      assertTrue(series.stream().noneMatch(name -> name.contains("proposal_duration")));
    }
  }

  @Test
  void eachPartOfACompositeHasAllMeters() throws Exception {
    SimpleMeterRegistry simple = new SimpleMeterRegistry();
    CompositeMeterRegistry composite = new CompositeMeterRegistry();
    composite.add(registry).add(simple);
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      NodeMetrics metrics = new NodeMetrics(nodes.node(1));
      metrics.bindTo(composite);

      await(() -> Exposition.of(registry).value(SYNCS + "{node_id=\"1\"}") > 0);
      assertTrue(simple.get("skywalker.log.sync.duration").functionTimer().count() > 0);
      assertEquals(1, simple.get("skywalker.groups").gauge().value());

      metrics.close();
      assertEquals("", registry.scrape().strip());
      assertEquals(List.of(), simple.getMeters());
    }
  }

  @Test
  void twoNodesShareARegistry() throws Exception {
    try (TestNodes nodes = new TestNodes(directory, 3).startAll()) {
      new NodeMetrics(nodes.node(1)).bindTo(registry);
      new NodeMetrics(nodes.node(2)).bindTo(registry);

      await(() -> Exposition.of(registry).value(SYNCS + "{node_id=\"1\"}") > 0);
      await(() -> Exposition.of(registry).value(SYNCS + "{node_id=\"2\"}") > 0);
    }
  }

  @Test
  void countersNeverDecreaseWhileSeveralThreadsReadThem() throws Exception {
    ExecutorService readers = Executors.newFixedThreadPool(3);
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      Node node = nodes.node(1);
      new NodeMetrics(node).bindTo(registry);
      AtomicBoolean ended = new AtomicBoolean();
      List<Future<String>> findings = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        findings.add(readers.submit(() -> findDecrease(ended)));
      }
      for (int i = 0; i < 50; i++) {
        List<CompletableFuture<ProposeResult>> results = new ArrayList<>();
        for (int j = 0; j < 100; j++) {
          results.add(node.propose(0, new byte[10]));
        }
        for (CompletableFuture<ProposeResult> result : results) {
          assertEquals(Status.OK, result.get(30, TimeUnit.SECONDS).status());
        }
      }
      ended.set(true);
      for (Future<String> finding : findings) {
        assertEquals("", finding.get(30, TimeUnit.SECONDS));
      }
      await(() ->
          Exposition.of(registry).value("skywalker_proposals_total{node_id=\"1\",status=\"OK\"}")
              == 5_000);
    } finally {
      readers.shutdownNow();
    }
  }

  /** Reads all counters until the end. Returns the first one that has decreased, or "". */
  private String findDecrease(AtomicBoolean ended) {
    Map<String, Double> before = Map.of();
    while (!ended.get()) {
      Map<String, Double> now = Exposition.of(registry).series();
      for (Map.Entry<String, Double> series : before.entrySet()) {
        boolean isCounter = series.getKey().matches(".*_(total|count|bucket|sum)\\{.*");
        if (isCounter && now.getOrDefault(series.getKey(), 0.0) < series.getValue()) {
          return series + " became " + now.get(series.getKey());
        }
      }
      before = now;
    }
    return "";
  }
}
