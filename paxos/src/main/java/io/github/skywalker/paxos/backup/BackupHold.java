package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.util.ExceptionText;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pause of all messages during a part of a backup. It begins with the first {@link #renew}. Not
 * thread-safe.
 */
final class BackupHold implements Closeable {
  private static final Duration LEAST_TIME = Duration.ofSeconds(30);
  private static final Logger log = LoggerFactory.getLogger(BackupHold.class);

  private final BackupSource source;
  private final CallClock clock;
  private final long holder;
  private long calledAt;
  private long endsAt;
  private long longestStepNanos;

  BackupHold(BackupSource source, CallClock clock) {
    this.source = source;
    this.clock = clock;
    this.holder = clock.randomId();
    this.calledAt = clock.nanos();
    this.endsAt = calledAt;
  }

  /** Makes the hold last beyond the next step, judging by the times between the earlier calls. */
  void renew() throws IOException {
    long now = clock.nanos();
    longestStepNanos = Math.max(longestStepNanos, now - calledAt);
    calledAt = now;
    long nanos =
        Math.min(LEAST_TIME.toNanos() + 3 * longestStepNanos, Catalog.MAX_HOLD_TIME.toNanos());
    if (endsAt - now < nanos / 3 * 2) {
      source.holdMessages(holder, Duration.ofNanos(nanos));
      endsAt = now + nanos;
    }
  }

  @Override
  public void close() throws InterruptedIOException {
    try {
      source.holdMessages(holder, Duration.ZERO);
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (IOException failed) {
      log.warn(
          "The messages between groups pause until the hold of the backup expires: {}",
          ExceptionText.rawMessage(failed));
    }
  }
}
