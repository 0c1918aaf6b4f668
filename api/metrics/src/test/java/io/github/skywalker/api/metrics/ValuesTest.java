package io.github.skywalker.api.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.NodeStatistics.Checkpoints;
import io.github.skywalker.api.NodeStatistics.Connections;
import io.github.skywalker.api.NodeStatistics.Durations;
import io.github.skywalker.api.NodeStatistics.Groups;
import io.github.skywalker.api.NodeStatistics.Log;
import io.github.skywalker.api.NodeStatistics.Proposals;
import io.github.skywalker.api.NodeStatistics.Queue;
import io.github.skywalker.api.NodeStatistics.Queue.Unit;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Gives each field of the statistics another value, and finds it in the right series. */
final class ValuesTest {

  private static Durations durations(long upToMilli, long upToSecond, long all, int seconds) {
    return new Durations(
        new TreeMap<>(Map.of(Duration.ofMillis(1), upToMilli, Duration.ofSeconds(1), upToSecond)),
        all,
        Duration.ofSeconds(seconds));
  }

  private static final NodeStatistics STATISTICS =
      new NodeStatistics(
          new Proposals(Map.of(Status.OK, 11L, Status.TIMEOUT, 12L), durations(1, 3, 6, 13)),
          new Log(durations(2, 5, 9, 14), 15, 16, 17, true),
          new Groups(21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 39),
          new Checkpoints(31, 32, 33),
          List.of(
              new Queue("proposals", Unit.REQUESTS, 41, 42),
              new Queue("proposals", Unit.BYTES, 43, 44),
              new Queue("outgoing", Unit.BYTES, 45, 46)),
          new Connections(51, 52, 53, 54, 55),
          Optional.of(Instant.ofEpochSecond(61)),
          new FeedStatistics(
              81,
              82,
              83,
              List.of(
                  new Lag("index", 1, 5, 0),
                  new Lag("index", 2, 84, 0),
                  new Lag("cache", 1, 85, 3)),
              List.of(new Backlog("a", 1, 2), new Backlog("b", 1, 86))),
          new NodeStatistics.Repairs(Map.of(RepairCause.NO_ROOM, 34L), 35, 71, 83),
          background());

  private static Map<BackgroundJob, NodeStatistics.Job> background() {
    Map<BackgroundJob, NodeStatistics.Job> jobs = new TreeMap<>();
    for (BackgroundJob job : BackgroundJob.values()) {
      int number = jobs.size() + 1;
      jobs.put(job, new NodeStatistics.Job(Duration.ofSeconds(90 + number), number / 8.0));
    }
    return jobs;
  }

  /** Returns a layout with three groups that lack replicas, of which two move. */
  private static Layout layout() {
    Layout.Group resting =
        new Layout.Group(
            1, "a", "t", 1, List.of(), 0, Optional.empty(), 0, false, Optional.empty());
    Layout.Group moving =
        new Layout.Group(
            2,
            "b",
            "t",
            1,
            List.of(),
            0,
            Optional.of(new Layout.Move(0, 7, 0, 0)),
            0,
            false,
            Optional.empty());
    Layout.Group complete =
        new Layout.Group(
            3,
            "c",
            "t",
            1,
            List.of(new Layout.Replica(7, true, 0)),
            7,
            Optional.empty(),
            0,
            false,
            Optional.empty());
    return new Layout(
        "",
        List.of(
            host(6, new Layout.Volume(9, 0, 8, true)),
            host(7, new Layout.Volume(73, 72, 71, false))),
        List.of(resting, moving, moving, complete),
        false,
        List.of(),
        List.of());
  }

  private static Layout.Host host(int id, Layout.Volume volume) {
    return new Layout.Host(
        new Member(id, "127.0.0.1", id),
        "a",
        Layout.State.ACTIVE,
        true,
        1,
        Optional.of(volume),
        false,
        Optional.empty());
  }

  private static <T> T returning(Class<T> type, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> result));
  }

  private static Object control() {
    Runnable removal = () -> {};
    return Proxy.newProxyInstance(
        Node.class.getClassLoader(),
        new Class<?>[] {ClusterControl.class},
        (proxy, method, arguments) ->
            method.getName().equals("listen") ? removal : returning(Catalog.class, layout()));
  }

  private static Node node() {
    return (Node)
        Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "self" -> new Member(7, "127.0.0.1", 1);
                  case "statistics" -> STATISTICS;
                  case "control" -> control();
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  @Test
  void eachSeriesHasItsOwnValue() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Node node = node();
    new NodeMetrics(node).withConsumers(List.of("index", "absent")).bindTo(registry);

    Map<String, Double> found = new TreeMap<>();
    Exposition.of(registry)
        .series()
        .forEach((name, value) -> {
          if (value != 0) {
            found.put(
                name.replace("skywalker_", "")
                    .replace("node_id=\"7\"", "")
                    .replace("{,", "{")
                    .replace(",}", "}")
                    .replace("{}", "")
                    .replace("\"", ""),
                value);
          }
        });
    assertEquals(new TreeMap<>(expected()), found);
    assertEquals(7, node.self().nodeId()); // Keeps the node, to which the registry refers weakly.
  }

  @Test
  void tooManyNamedConsumersAreRefused() {
    List<String> names =
        IntStream.rangeClosed(0, NodeMetrics.MAX_CONSUMERS).mapToObj(i -> "c" + i).toList();
    NodeMetrics metrics = new NodeMetrics(node());
    assertThrows(IllegalArgumentException.class, () -> metrics.withConsumers(names));
  }

  /** The pom runs all tests with several versions of Micrometer. */
  @Test
  void micrometerHasTheVersionInThePom() {
    String version = System.getProperty("micrometer.version");
    for (Class<?> type : List.of(MeterRegistry.class, PrometheusMeterRegistry.class)) {
      String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
      assertTrue(jar.endsWith("-" + version + ".jar"), jar);
    }
  }

  private static Map<String, Double> expected() {
    Map<String, Double> values = new LinkedHashMap<>();
    values.put("certificate_expiry_timestamp_seconds", 61.0);
    values.put("groups_lacking_replicas", 3.0);
    values.put("groups_moving", 2.0);
    values.put("nodes_filling_up", 1.0);
    values.put("disk_capacity_bytes", 73.0);
    values.put("disk_free_bytes", 72.0);
    values.put("disk_groups_bytes", 71.0);
    values.put("proposals_total{status=OK}", 11.0);
    values.put("proposals_total{status=TIMEOUT}", 12.0);
    values.put("proposal_duration_seconds_bucket{le=0.001}", 1.0);
    values.put("proposal_duration_seconds_bucket{le=1.0}", 3.0);
    values.put("proposal_duration_seconds_bucket{le=+Inf}", 6.0);
    values.put("proposal_duration_seconds_count", 6.0);
    values.put("proposal_duration_seconds_sum", 13.0);
    values.put("log_sync_duration_seconds_bucket{le=0.001}", 2.0);
    values.put("log_sync_duration_seconds_bucket{le=1.0}", 5.0);
    values.put("log_sync_duration_seconds_bucket{le=+Inf}", 9.0);
    values.put("log_sync_duration_seconds_count", 9.0);
    values.put("log_sync_duration_seconds_sum", 14.0);
    values.put("log_records_total", 15.0);
    values.put("log_written_bytes_total", 16.0);
    values.put("log_size_bytes", 17.0);
    values.put("log_damaged", 1.0);
    values.put("groups", 21.0);
    values.put("groups_led", 22.0);
    values.put("groups_unavailable", 23.0);
    values.put("groups_hung", 39.0);
    values.put("groups_broken", 30.0);
    values.put("groups_rebuilding", 35.0);
    values.put("groups_disputed", 71.0);
    values.put("repairs_total{cause=NO_ROOM}", 34.0);
    values.put("commands_skipped_total", 83.0);
    values.put("elections_total", 24.0);
    values.put("elections_won_total", 25.0);
    values.put("learning_lag_instances", 26.0);
    values.put("learning_lag_max_instances", 27.0);
    values.put("applying_lag_instances", 28.0);
    values.put("applying_lag_max_instances", 29.0);
    values.put("checkpoints_written_total", 31.0);
    values.put("checkpoints_failed_total", 32.0);
    values.put("checkpoint_size_bytes", 33.0);
    values.put("queue_requests{queue=proposals}", 41.0);
    values.put("queue_limit_requests{queue=proposals}", 42.0);
    values.put("queue_bytes{queue=proposals}", 43.0);
    values.put("queue_limit_bytes{queue=proposals}", 44.0);
    values.put("queue_bytes{queue=outgoing}", 45.0);
    values.put("queue_limit_bytes{queue=outgoing}", 46.0);
    values.put("connected_nodes", 51.0);
    values.put("connections", 52.0);
    values.put("connections_limit", 53.0);
    values.put("messages_dropped_total", 54.0);
    values.put("refusals_total", 55.0);
    values.put("feed_size_bytes", 81.0);
    values.put("feed_lag_events", 82.0);
    values.put("feed_unanswered_messages", 83.0);
    values.put("feed_unanswered_max_messages", 86.0);
    values.put("feed_consumers_overtaken", 1.0);
    values.put("consumer_lag_events{consumer=index}", 84.0);
    values.put("consumer_lag_events{consumer=absent}", Double.NaN);
    STATISTICS
        .background()
        .forEach((kind, job) -> {
          values.put(
              "background_work_seconds_total{kind=" + kind + "}",
              (double) job.worked().toSeconds());
          values.put("background_share{kind=" + kind + "}", job.share());
        });
    return values;
  }
}
