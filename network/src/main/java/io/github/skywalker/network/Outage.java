package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that a peer cannot be reached. The first line follows after a few seconds, because nodes
 * that are started together cannot reach each other at first. It is no warning, because a restart
 * of the peer also takes that long. Warnings follow after growing pauses. Thread: network loop,
 * except {@link #reason}.
 */
final class Outage {

  /** The time after the first failure until the first line. */
  static final long FIRST_LINE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long GROWTH = 12;
  private static final long MAX_PAUSE_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final Logger log = LoggerFactory.getLogger(Outage.class);

  /** The reason of the last failure; null if the peer was reached since. */
  private volatile @Nullable String lastReason;

  private boolean isOpen;
  private long since;
  private long pauseNanos;
  private long nextWarning;

  void failed(Member peer, String reason, long now) {
    lastReason = reason;
    if (!isOpen) {
      isOpen = true;
      since = now;
      pauseNanos = FIRST_LINE_NANOS;
      nextWarning = now + pauseNanos;
    } else if (now - nextWarning >= 0) {
      String line = "Node {} has been unreachable for {} s: {}. This node keeps trying to connect.";
      long seconds = TimeUnit.NANOSECONDS.toSeconds(now - since);
      if (pauseNanos == FIRST_LINE_NANOS) {
        log.info(line, peer, seconds, reason);
      } else {
        log.warn(line, peer, seconds, reason);
      }
      pauseNanos = Math.min(pauseNanos * GROWTH, MAX_PAUSE_NANOS);
      nextWarning = now + pauseNanos;
    }
  }

  /** Called when the peer was reached. */
  void ended() {
    isOpen = false;
    lastReason = null;
  }

  /** Returns the reason of the last failure; null if the peer was reached since. Thread: any. */
  @Nullable String reason() {
    return lastReason;
  }
}
