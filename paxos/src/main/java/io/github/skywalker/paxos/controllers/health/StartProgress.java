package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.paxos.controllers.health.HealthCheck.Finding;
import io.github.skywalker.util.Clock;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the progress of a long start, until the node serves all its groups. Thread: monitor loop.
 */
public final class StartProgress {

  static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Logger log = LoggerFactory.getLogger(StartProgress.class);

  private final Supplier<Map<Finding, SortedSet<Integer>>> findings;

  private final IntSupplier openGroups;
  private final Clock clock;
  private final long startedAt;
  private long checkedAt;
  private String lastState = "";
  private boolean hasEnded;

  /**
   * Creates the report of a node that starts now.
   *
   * @param findings returns {@link HealthCheck#findings}
   */
  public StartProgress(
      Supplier<Map<Finding, SortedSet<Integer>>> findings, IntSupplier openGroups, Clock clock) {
    this.findings = findings;

    this.openGroups = openGroups;
    this.clock = clock;
    this.startedAt = clock.nanos();
    this.checkedAt = startedAt;
  }

  /** Logs a line if a period has passed, and the state has changed. */
  public void check() {
    long now = clock.nanos();
    if (hasEnded || now - checkedAt < PERIOD_NANOS) {
      return;
    }
    checkedAt = now;
    Map<Finding, SortedSet<Integer>> found = findings.get();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(now - startedAt);
    hasEnded = found.isEmpty();
    if (hasEnded && !lastState.isEmpty()) {
      log.info("After {} s, this node serves all its {} groups.", seconds, openGroups.getAsInt());
    }
    found.entrySet().stream()
        .max(Comparator.comparingInt(each -> each.getValue().size()))
        .map(commonest ->
            String.format(
                "Open groups: %s. Groups that are not ready: %s. The commonest reason: %s",
                openGroups.getAsInt(),
                found.values().stream().mapToInt(Set::size).sum(),
                commonest.getKey().reason()))
        .filter(state -> !state.equals(lastState))
        .ifPresent(state -> {
          lastState = state;
          log.info("This node has been starting for {} s. {}", seconds, state);
        });
  }
}
