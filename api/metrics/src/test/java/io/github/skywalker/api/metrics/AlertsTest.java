package io.github.skywalker.api.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.util.CiScripts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the alerts of {@code api/docs/alerts.yml} with {@code promtool test rules}. */
@Tag("extended")
@Tag("real-time")
@EnabledOnOs(OS.LINUX)
final class AlertsTest {
  private static final int NODES = 3;

  /** The series of each healthy node, in the notation of promtool, with a sample every 15 s. */
  private static final String HEALTHY =
      """
      up{} 1+0x80
      skywalker_groups{} 10+0x80
      skywalker_groups_unavailable{} 0+0x80
      skywalker_groups_lacking_replicas{} 0+0x80
      skywalker_groups_hung{} 0+0x80
      skywalker_groups_broken{} 0+0x80
      skywalker_groups_disputed{} 0+0x80
      skywalker_repairs_total{} 0+0x80
      skywalker_commands_skipped_total{} 0+0x80
      skywalker_proposals_total{status="OK"} 0+1000x80
      skywalker_proposals_total{status="TIMEOUT"} 0+1x80
      skywalker_proposal_duration_seconds_bucket{le="0.016"} 0+1000x80
      skywalker_proposal_duration_seconds_bucket{le="1.024"} 0+1000x80
      skywalker_proposal_duration_seconds_bucket{le="+Inf"} 0+1000x80
      skywalker_log_damaged{} 0+0x80
      skywalker_log_sync_duration_seconds_bucket{le="0.016"} 0+100x80
      skywalker_log_sync_duration_seconds_bucket{le="1.024"} 0+100x80
      skywalker_log_sync_duration_seconds_bucket{le="+Inf"} 0+100x80
      skywalker_learning_lag_max_instances{} 5+0x80
      skywalker_applying_lag_max_instances{} 5+0x80
      skywalker_feed_lag_events{} 5+0x80
      skywalker_feed_consumers_overtaken{} 0+0x80
      skywalker_feed_unanswered_max_messages{} 5+0x80
      skywalker_queue_requests{} 5+0x80
      skywalker_queue_limit_requests{} 100+0x80
      skywalker_queue_bytes{} 5+0x80
      skywalker_queue_limit_bytes{} 100+0x80
      skywalker_elections_total{} 10+0x80
      skywalker_checkpoints_failed_total{} 0+0x80
      skywalker_certificate_expiry_timestamp_seconds{} 9000000+0x80
      """;

  /**
   * A situation, and the alerts that fire in it after 20 minutes.
   *
   * @param silentNodes the number of nodes, from the first on, that have no series of their own
   * @param changes lines with a node, a series and its values
   */
  record Situation(String name, List<String> alerts, int silentNodes, String changes) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static String rules;
  private static Path promtool;

  @TempDir private Path directory;

  @BeforeAll
  static void prepare() throws Exception {
    rules = Files.readString(Path.of("../docs/alerts.yml"));
    promtool = Path.of(CiScripts.pathFrom("rare-programs", "promtool"), "promtool");
  }

  static Stream<Situation> situations() {
    return Stream.of(
        new Situation("a healthy cluster", List.of(), 0, ""),
        new Situation(
            "a node restarts within a minute",
            List.of(),
            0,
            "1 up{} 1+0x77 0 0 0\n2 skywalker_groups_lacking_replicas{} 0+0x77 1 1 1"),
        new Situation("a node is dead", List.of("NodeDown"), 1, "1 up{} 0+0x80"),
        new Situation(
            "a dead node is no longer a target",
            List.of("ReplicasMissing"),
            1,
            "2 skywalker_groups_lacking_replicas{} 1+0x80"),
        new Situation(
            "all nodes are dead",
            List.of("ClusterDown", "NodeDown"),
            NODES,
            "1 up{} 0+0x80\n2 up{} 0+0x80\n3 up{} 0+0x80"),
        new Situation("no target is left", List.of("ClusterDown"), NODES, ""),
        fault("GroupsUnavailable", "groups_unavailable{} 1+0x80"),
        fault("MachineHangs", "groups_hung{} 1+0x80"),
        fault("GroupsBroken", "groups_broken{} 1+0x80"),
        fault("StatesDiffer", "groups_disputed{} 1+0x80"),
        fault("ReplicaRepaired", "repairs_total{} 0+0x40 1+0x40"),
        fault("CommandsSkipped", "commands_skipped_total{} 0+0x40 1+0x40"),
        fault("ProposalsFail", "proposals_total{status=\"TIMEOUT\"} 0+100x80"),
        fault("ProposalsSlow", "proposal_duration_seconds_bucket{le=\"0.016\"} 0+0x80"),
        fault("LogDamaged", "log_damaged{} 1+0x80"),
        fault("DiskSlow", "log_sync_duration_seconds_bucket{le=\"0.016\"} 0+0x80"),
        fault("NodeLags", "learning_lag_max_instances{} 2000+0x80"),
        fault("StateMachineLags", "applying_lag_max_instances{} 2000+0x80"),
        fault("ConsumersLag", "feed_lag_events{} 20000+0x80"),
        fault("ConsumerOvertaken", "feed_consumers_overtaken{} 1+0x80"),
        fault("MessagesWait", "feed_unanswered_max_messages{} 200+0x80"),
        fault("QueueNearlyFull", "queue_requests{} 90+0x80"),
        fault("QueueNearlyFull", "queue_bytes{} 90+0x80"),
        fault("ManyElections", "elections_total{} 0+10x80"),
        fault("CheckpointsFail", "checkpoints_failed_total{} 0+0x40 1+0x40"),
        fault("CertificateExpires", "certificate_expiry_timestamp_seconds{} 86400+0x80"));
  }

  private static Situation fault(String alert, String seriesOfOneNode) {
    return new Situation(seriesOfOneNode, List.of(alert), 0, "1 skywalker_" + seriesOfOneNode);
  }

  @Test
  void eachAlertHasASituation() {
    assertEquals(
        situations().flatMap(each -> each.alerts.stream()).collect(toSet()),
        Pattern.compile("alert: (\\w+)")
            .matcher(rules)
            .results()
            .map(found -> found.group(1))
            .collect(toSet()));
  }

  @ParameterizedTest
  @MethodSource("situations")
  void exactlyTheExpectedAlertsFire(Situation situation) throws Exception {
    Files.writeString(directory.resolve("rules.yaml"), rules);
    Files.writeString(
        directory.resolve("test.yaml"),
        """
        rule_files: [rules.yaml]
        evaluation_interval: 15s
        tests:
          - interval: 15s
            input_series: [%s]
            promql_expr_test:
              - expr: group by (alertname) (ALERTS{alertstate="firing"})
                eval_time: 20m
                exp_samples: [%s]
        """
            .formatted(
                seriesOf(situation),
                situation.alerts.stream()
                    .map(alert -> "{labels: '{alertname=\"" + alert + "\"}', value: 1}")
                    .collect(joining(", "))));

    Process test =
        new ProcessBuilder(promtool.toString(), "test", "rules", "test.yaml")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(test.getInputStream().readAllBytes(), UTF_8);

    assertEquals(0, test.waitFor(), output);
  }

  private static String seriesOf(Situation situation) {
    Map<String, String> values = new TreeMap<>();
    values.put("up{job=\"other\"}", "1+0x80");
    values.put("up{job=\"dead\"}", "0+0x80");
    for (int node = situation.silentNodes + 1; node <= NODES; node++) {
      for (String line : HEALTHY.lines().toList()) {
        add(values, node + " " + line);
      }
    }
    situation.changes.lines().forEach(line -> add(values, line));
    return values.entrySet().stream()
        .map(each -> "{series: '" + each.getKey() + "', values: '" + each.getValue() + "'}")
        .collect(joining(", "));
  }

  private static void add(Map<String, String> values, String line) {
    String[] words = line.split(" ", 3);
    String labels = "job=\"skywalker\",instance=\"db" + words[0] + ":9001\",";
    if (!words[1].startsWith("up{")) {
      labels += "node_id=\"" + words[0] + "\",";
    }
    values.put(words[1].replace("{", "{" + labels), words[2]);
  }
}
