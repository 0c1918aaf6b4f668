package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Scheduler;
import org.jspecify.annotations.NullMarked;

/**
 * One direction of a link with limited bandwidth. All connections that use the link share its
 * queue, as in a router, so a heartbeat waits for all data that was sent before it.
 */
@NullMarked
final class Bottleneck {
  private final long bytesPerSecond;
  private long freeAt;
  private long bytes;

  Bottleneck(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Adds a message to the queue, and returns the time at which its last byte leaves. */
  long pass(int size, long now) {
    bytes += size;
    freeAt = Math.max(freeAt, now) + size * Scheduler.SECONDS / bytesPerSecond;
    return freeAt;
  }

  /** The time for which a new message waits in the queue. */
  long waitNanos(long now) {
    return Math.max(0, freeAt - now);
  }

  /** The bytes of all messages so far. */
  long bytes() {
    return bytes;
  }
}
