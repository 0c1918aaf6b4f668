package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Health;
import io.github.skywalker.util.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each warning of {@link Health} once, when it has lasted for some seconds. Shorter ones are
 * normal while a program opens a group on one node after the other. Thread: monitor loop.
 */
public final class WarningLog {

  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Logger log = LoggerFactory.getLogger(WarningLog.class);

  private final Supplier<List<Health.Problem>> warnings;

  private final Clock clock;
  private final Set<Health.Problem> logged = new HashSet<>();
  private List<Health.Problem> before = List.of();
  private long nextCheck;

  public WarningLog(Supplier<List<Health.Problem>> warnings, Clock clock) {
    this.warnings = warnings;

    this.clock = clock;
    this.nextCheck = clock.nanos();
  }

  /** Checks the warnings, unless it has done so a short time ago. */
  public void check() {
    long now = clock.nanos();
    if (now - nextCheck < 0) {
      return;
    }
    nextCheck = now + PERIOD_NANOS;
    List<Health.Problem> present = warnings.get();
    logged.retainAll(present);
    for (Health.Problem warning : present) {
      if (before.contains(warning) && logged.add(warning)) {
        log.warn("There is a lasting problem in {}.", warning);
      }
    }
    before = present;
  }
}
