package io.github.skywalker.api.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.MachineTypes.Label;
import io.github.skywalker.api.RequestListener.Served;
import io.github.skywalker.util.Version;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares {@code api/docs/metrics.md} with the metrics that Prometheus reads, and checks their
 * names by the conventions of Prometheus.
 */
@Tag("real-time")
final class MetricsPageTest {

  private static final Path PAGE =
      Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("../docs/metrics.md");

  private static final Pattern ROW =
      Pattern.compile("^\\| `(skywalker_\\w+)` \\| (\\w*) ?\\| ([^|]+) \\|.*$", Pattern.MULTILINE);

  private static final Pattern NAME = Pattern.compile("\\bskywalker_\\w+");

  /** The units of Prometheus that are used, and the things that are counted. */
  private static final Set<String> UNITS =
      Set.of("seconds", "bytes", "instances", "requests", "proposals", "events", "messages");

  @TempDir private Path directory;

  private Exposition metrics;
  private String page;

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
    page = Files.readString(PAGE);
  }

  /** Returns the unit of each metric in the tables of the page. */
  private Map<String, String> documented() {
    Map<String, String> units = new TreeMap<>();
    ROW.matcher(page).results().forEach(row -> units.put(row.group(1), row.group(2)));
    return units;
  }

  @Test
  void thePageHasExactlyTheRegisteredMetrics() {
    assertEquals(metrics.types().keySet(), documented().keySet());
  }

  @Test
  void theUnitsOnThePageAreThoseInTheNames() {
    documented()
        .forEach((name, unit) -> {
          String last = name.replaceAll("_total$", "").replaceAll("^.*_", "");
          assertEquals(UNITS.contains(last) && !isCount(name) ? last : "", unit, name);
        });
  }

  @Test
  void theDependencyHasTheVersionOfThisBuild() {
    assertTrue(page.contains("<version>" + Version.CURRENT + "</version>"), Version.CURRENT);
  }

  /** Whether the last word of a counter names the counted things, and is no unit. */
  private static boolean isCount(String name) {
    return name.equals("skywalker_proposals_total");
  }

  @Test
  void theAlertsUseExistingSeries() {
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
