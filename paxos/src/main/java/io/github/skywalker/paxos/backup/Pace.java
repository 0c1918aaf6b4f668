package io.github.skywalker.paxos.backup;

import io.github.skywalker.paxos.runtime.CallClock;
import java.io.InterruptedIOException;

/** Limits the average rate of a copy by pausing after each piece. Not thread-safe. */
final class Pace {

  private final long bytesPerSecond;
  private final CallClock clock;
  private long freeAt;

  Pace(CallClock clock, long bytesPerSecond) {
    this.clock = clock;
    this.freeAt = clock.nanos();
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Waits until the rate allows the next piece, after a piece of this size was copied. */
  void await(int bytes) throws InterruptedIOException {
    long now = clock.nanos();
    freeAt = (freeAt - now > 0 ? freeAt : now) + (long) (bytes * 1e9 / bytesPerSecond);
    try {
      clock.sleep(freeAt - now);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The copy was interrupted");
    }
  }
}
