package io.github.skywalker.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps a replica from taking commands while the holders of a former group may rely on their
 * leases. It is no part of the replicated state. Rule Y7. Thread: any.
 */
final class Succession {
  private final LongSupplier nanos;
  private final long openedAt;
  private final long inheritedUpTo;
  private final long limitMillis;
  private final AtomicLong longestMillis;
  private volatile boolean isOver;

  /** Begins the wait. See {@link io.github.skywalker.api.GroupOptions.Builder#inheritedUpTo()}. */
  Succession(OptionalLong inheritedUpTo, Duration longestLease, LongSupplier nanos) {
    this.nanos = nanos;
    this.openedAt = nanos.getAsLong();
    this.inheritedUpTo = inheritedUpTo.orElse(0);
    this.limitMillis = longestLease.toMillis();
    this.longestMillis = new AtomicLong(limitMillis);
    this.isOver = inheritedUpTo.isEmpty();
  }

  /**
   * Notes the state of the machine. A command after the inherited ones proves that a replica has
   * waited, so a restart does not wait again.
   *
   * @param lastCommand the instance of the last command, or a lower one
   */
  void reached(long lastCommand, long longestLeaseMillis) {
    if (!isOver) {
      longestMillis.accumulateAndGet(longestLeaseMillis, Math::max);
      if (lastCommand > inheritedUpTo) {
        isOver = true;
      }
    }
  }

  /** Returns the least wait of a new history, which no holder may outlast; 0 for no limit. */
  long limitMillis() {
    return limitMillis;
  }

  /** Returns why the replica takes no command now; empty if it does. */
  Optional<String> obstacle() {
    long millis = longestMillis.get();
    return isOver || nanos.getAsLong() - openedAt >= MILLISECONDS.toNanos(millis)
        ? Optional.empty()
        : Optional.of(
            ("the group is new, restored or recovered, and takes no commands in its first "
                    + millis)
                + " ms, because the holders of a former group may still act");
  }
}
