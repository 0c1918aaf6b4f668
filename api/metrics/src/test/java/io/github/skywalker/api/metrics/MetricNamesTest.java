package io.github.skywalker.api.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.MachineTypes.Label;
import io.github.skywalker.api.RequestListener.Served;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the names of the metrics that Prometheus reads, and their use in the manual. */
@Tag("real-time")
final class MetricNamesTest {

  private static final Pattern NAME = Pattern.compile("\\bskywalker_\\w+");

  @TempDir private Path directory;

  private Exposition metrics;

  @BeforeEach
  void read() throws Exception {
    PrometheusMeterRegistry registry =
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      new NodeMetrics(nodes.node(1))
          .withConsumers(List.of("index"))
          .withGroups(List.of(0))
          .bindTo(registry);
      // This timer exists from the first request of its type on.
      Optional<Label> label = Optional.of(new Label("Add", Optional.empty()));
      new RequestMeters(registry, Tags.empty()).served(new Served("0", false, label, 1, 0, 1));
      metrics = Exposition.of(registry);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "repair.md"})
  void theManualUsesExistingSeries(String file) throws IOException {
    String page = Files.readString(Path.of("../docs", file));
    Set<String> series = new HashSet<>(metrics.types().keySet());
    metrics.series().keySet().forEach(name -> series.add(name.replaceAll("\\{.*", "")));

    List<String> unknown =
        NAME.matcher(page)
            .results()
            .map(found -> found.group())
            .filter(name -> !series.contains(name))
            .toList();
    assertEquals(List.of(), unknown);
  }

  @Test
  void theNamesFollowTheConventionsOfPrometheus() {
    assertFalse(metrics.types().isEmpty());
    metrics
        .types()
        .forEach((name, type) -> {
          assertTrue(name.matches("skywalker(_[a-z]+)+"), name);
          assertEquals(type.equals("counter"), name.endsWith("_total"), name);
          assertFalse(name.matches(".*_(count|sum|bucket|gauge|counter|histogram)"), name);
          assertFalse(name.matches(".*_(ms|millis|milliseconds|kb|kib|mb|mib|percent)"), name);
          assertEquals(
              name.contains("_duration") || name.contains("_timestamp"),
              name.matches(".*_seconds(_max)?"),
              "unit of " + name);
          assertEquals(type.equals("histogram"), name.matches(".*_duration_seconds"), name);
          assertFalse(metrics.help().getOrDefault(name, "").isBlank(), "help of " + name);
        });
  }
}
