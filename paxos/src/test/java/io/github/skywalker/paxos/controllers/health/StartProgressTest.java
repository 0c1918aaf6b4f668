package io.github.skywalker.paxos.controllers.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.NodeReport.ProblemKind;
import io.github.skywalker.paxos.controllers.health.HealthCheck.Finding;
import io.github.skywalker.util.LogLines;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A node whose groups catch up after a start. */
final class StartProgressTest {

  private final SortedSet<Integer> lagging = new TreeSet<>(List.of(1, 2, 3));
  private long now;
  private final StartProgress progress =
      new StartProgress(
          () ->
              lagging.isEmpty()
                  ? Map.of()
                  : Map.of(new Finding(ProblemKind.NO_MASTER, "lags"), lagging),
          () -> 10,
          () -> now);

  private void passPeriod() {
    now += StartProgress.PERIOD_NANOS;
    progress.check();
  }

  @Test
  void eachChangeIsLoggedUntilTheNodeServesAllGroups() {
    try (LogLines log = new LogLines(StartProgress.class)) {
      progress.check();
      passPeriod();
      passPeriod();
      lagging.remove(1);
      passPeriod();
      lagging.clear();
      passPeriod();
      lagging.add(1);
      passPeriod();

      assertEquals(1, log.count("for 5 s. Open groups: 10. Groups that are not ready: 3.", "lags"));
      assertEquals(1, log.count("for 15 s. Open groups: 10. Groups that are not ready: 2."));
      assertEquals(1, log.count("After 20 s, this node serves all its 10 groups."));
      assertEquals(3, log.count("INFO"));
    }
  }

  @Test
  void aShortStartLogsNothing() {
    try (LogLines log = new LogLines(StartProgress.class)) {
      lagging.clear();
      passPeriod();
      assertEquals(0, log.count());
    }
  }
}
