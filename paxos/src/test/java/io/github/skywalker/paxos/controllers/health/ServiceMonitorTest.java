package io.github.skywalker.paxos.controllers.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.NodeReport.ProblemKind;
import io.github.skywalker.paxos.controllers.health.HealthCheck.Finding;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.LogLines;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when the lack of a master is logged. */
final class ServiceMonitorTest {

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final Finding NO_MAJORITY = new Finding(ProblemKind.NO_MASTER, "no majority");

  private final Map<Finding, SortedSet<Integer>> findings =
      new TreeMap<>(Comparator.comparing(Finding::reason));
  private long now;
  private boolean hasServed;
  private final ServiceMonitor monitor =
      new ServiceMonitor(() -> new HashMap<>(findings), () -> hasServed, () -> now, Labels.NONE);

  private void pass(int seconds) {
    for (int i = 0; i < 4 * seconds; i++) {
      now += SECOND / 4;
      monitor.check();
    }
  }

  private void lose(int from, int upTo) {
    NavigableSet<Integer> groups = new TreeSet<>();
    IntStream.range(from, upTo).forEach(groups::add);
    findings.put(NO_MAJORITY, groups);
  }

  @Test
  void thousandsOfGroupsAreReportedInOneLine() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      pass(60);
      lose(0, 10_000);
      pass(4);
      assertEquals(List.of(), log.texts(), "an election may take this long");
      pass(60);
      assertEquals(1, log.texts().size(), () -> log.texts().toString());
      String line = log.texts().get(0);
      assertTrue(line.contains("10000 of its groups"), line);
      assertTrue(line.endsWith(" groups 0-9999: no majority"), line);
    }
  }

  @Test
  void theWarningIsRepeatedRarely() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      pass(60);
      lose(0, 1);
      pass(3600);
      assertEquals(3, log.texts().size(), () -> log.texts().toString());
    }
  }

  @Test
  void furtherGroupsAreReportedWithinAMinute() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      lose(0, 1);
      pass(100);
      int before = log.texts().size();
      lose(0, 2);
      pass(66);
      assertEquals(before + 1, log.texts().size(), () -> log.texts().toString());
      assertTrue(log.texts().get(before).endsWith("groups 0-1: no majority"));
    }
  }

  @Test
  void eachOutageIsReportedAgain() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      pass(60);
      for (int outage = 1; outage <= 3; outage++) {
        lose(0, 1);
        pass(12);
        assertEquals(outage, log.texts().size());
        findings.clear();
        pass(2);
      }
    }
  }

  @Test
  void otherProblemsAreNoLackOfAMaster() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      findings.put(new Finding(ProblemKind.LAGS, "lags"), new TreeSet<>(List.of(1)));
      findings.put(new Finding(ProblemKind.HALTED, "halted"), new TreeSet<>(List.of(2)));
      pass(100);
      assertEquals(List.of(), log.texts());
    }
  }

  @Test
  void aMajorityThatIsLostSoonAfterTheStartIsAWarning() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      hasServed = true;
      pass(10);
      lose(0, 1);
      pass(12);
      assertEquals(1, log.count("WARN", "no majority"));
    }
  }

  @Test
  void aNodeThatStartsBeforeTheOthersWarnsOnlyAfterAMinute() {
    try (LogLines log = new LogLines(ServiceMonitor.class)) {
      lose(0, 1);
      pass(59);
      assertEquals(1, log.count("INFO", "no majority"));
      assertEquals(List.of(), log.texts());
      pass(10);
      assertEquals(1, log.texts().size());
    }
  }
}
