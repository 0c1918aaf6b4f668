package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.NodeReport.ProblemKind;
import io.github.skywalker.paxos.controllers.health.HealthCheck.Finding;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that groups have no master, with the reasons: one line for all groups. Short outages, such
 * as an election, are not logged. Later warnings follow after growing pauses. Thread: monitor loop.
 */
public final class ServiceMonitor {

  /** The time without a master after which a group is reported. */
  static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The shortest time between two warnings, when further groups have lost their master. */
  static final long MIN_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** So long after its start, a node may wait for the start of the others without a warning. */
  private static final long START_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long MAX_PAUSE_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long GROWTH = 10;

  /** The time between two checks while all groups have a master. Checking thousands takes time. */
  private static final long QUIET_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time between two checks while a group has no master. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Logger log = LoggerFactory.getLogger(ServiceMonitor.class);

  private final Supplier<Map<Finding, SortedSet<Integer>>> findings;
  private final BooleanSupplier hasServed;
  private final Labels labels;
  private final Clock clock;
  private final long startedAt;

  /** The groups without a master, with the time at which that was noticed. */
  private final Map<Integer, Long> since = new HashMap<>();

  /** The groups that the last warning has named. Empty if no outage was reported. */
  private Set<Integer> warned = Set.of();

  private long outageSince;
  private long lastWarning;
  private long pauseNanos;
  private long nextCheck = Long.MIN_VALUE;

  /**
   * Creates a monitor.
   *
   * @param findings returns {@link HealthCheck#findings}
   * @param hasServed whether the node has been ready since its start
   */
  public ServiceMonitor(
      Supplier<Map<Finding, SortedSet<Integer>>> findings,
      BooleanSupplier hasServed,
      Clock clock,
      Labels labels) {
    this.hasServed = hasServed;
    this.findings = findings;
    this.labels = labels;
    this.clock = clock;
    this.startedAt = clock.nanos();
  }

  /** Checks the groups, unless it has done so a short time ago. */
  public void check() {
    long now = clock.nanos();
    if (nextCheck != Long.MIN_VALUE && now - nextCheck < 0) {
      return;
    }
    Map<Finding, SortedSet<Integer>> found = findings.get();
    found.keySet().removeIf(finding -> finding.kind() != ProblemKind.NO_MASTER);
    Set<Integer> without = new HashSet<>();
    found.values().forEach(without::addAll);
    nextCheck = now + (without.isEmpty() ? QUIET_PERIOD_NANOS : PERIOD_NANOS);
    since.keySet().retainAll(without);
    without.forEach(group -> since.putIfAbsent(group, now));
    if (without.isEmpty()) {
      end(now);
      return;
    }
    Set<Integer> lasting = new HashSet<>(without);
    lasting.removeIf(group -> now - since.getOrDefault(group, now) < FIRST_WARNING_NANOS);
    if (!lasting.isEmpty() && isDue(lasting, now)) {
      warn(found, lasting, now);
    }
  }

  private boolean isDue(Set<Integer> lasting, long now) {
    return warned.isEmpty()
        || now - lastWarning >= pauseNanos
        || (now - lastWarning >= MIN_PAUSE_NANOS && !warned.containsAll(lasting));
  }

  private void warn(Map<Finding, SortedSet<Integer>> found, Set<Integer> lasting, long now) {
    if (warned.isEmpty()) {
      outageSince =
          lasting.stream().mapToLong(group -> since.getOrDefault(group, now)).min().orElse(now);
      pauseNanos = MIN_PAUSE_NANOS;
    } else {
      pauseNanos = Math.min(pauseNanos * GROWTH, MAX_PAUSE_NANOS);
    }
    StringJoiner problems = new StringJoiner("; ");
    found.forEach((finding, groups) -> {
      SortedSet<Integer> named = new TreeSet<>(groups);
      named.retainAll(lasting);
      if (!named.isEmpty()) {
        problems.add(
            NodeLabels.named(Health.Problem.of(named, finding.reason()), labels).toString());
      }
    });
    String line =
        "For {} s, this node has not been able to serve {} of its groups. Proposals and"
            + " linearizable reads wait. {}";
    long seconds = TimeUnit.NANOSECONDS.toSeconds(now - outageSince);
    if (now - startedAt < START_NANOS && !hasServed.getAsBoolean()) {
      log.info(line, seconds, lasting.size(), problems);
    } else {
      log.warn(line, seconds, lasting.size(), problems);
    }
    warned = lasting;
    lastWarning = now;
  }

  private void end(long now) {
    if (!warned.isEmpty()) {
      log.info(
          "All groups have a master again, after {} s.",
          TimeUnit.NANOSECONDS.toSeconds(now - outageSince));
      warned = Set.of();
    }
  }
}
