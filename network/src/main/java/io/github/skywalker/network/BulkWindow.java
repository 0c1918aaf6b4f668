package io.github.skywalker.network;

import java.util.concurrent.TimeUnit;

/**
 * The number of bytes that may be on their way on the bulk lane to one peer. It keeps the link
 * busy, and the queues of sockets and routers short, because heartbeats pass through the same
 * routers. TCP alone fills each queue, however long it is.
 *
 * <p>As in FAST TCP, the window follows the delay: it is the number of bytes that the link carries
 * in its shortest round trip plus an allowed time in queues. It doubles or halves at most once in a
 * round trip. Not thread-safe.
 */
final class BulkWindow {
  static final int MIN_BYTES = 16 << 10;
  static final int INITIAL_BYTES = 32 << 10;

  /** The time after which the shortest round trip is measured anew, as routes change. */
  private static final long ROUTE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final long leaseNanos;
  private final long maxBytes;
  private long bytes = INITIAL_BYTES;

  /** The shortest round trip; 0 if none was measured. */
  private long shortestNanos;

  private long shortestAt;

  BulkWindow(long leaseNanos, long maxBytes) {
    this.leaseNanos = leaseNanos;
    this.maxBytes = Math.max(INITIAL_BYTES, maxBytes);
  }

  long bytes() {
    return bytes;
  }

  long shortestNanos() {
    return shortestNanos;
  }

  /** The part of the window that does not wait in queues. */
  long roundTripBytes() {
    return (long) ((double) bytes * shortestNanos / targetNanos());
  }

  /** Forgets the bandwidth, because the lane was idle. */
  void restart() {
    bytes = INITIAL_BYTES;
  }

  /** Forgets the bandwidth and the round trip, because the connection has ended. */
  void reset() {
    restart();
    shortestNanos = 0;
  }

  /** Notes the round trip of any message. */
  void measured(long nanos, long now) {
    // The queue of a larger window would count as distance, and grow with each measurement.
    boolean isOutdated = now - shortestAt > ROUTE_NANOS && bytes == MIN_BYTES;
    if (shortestNanos == 0 || nanos <= shortestNanos || isOutdated) {
      shortestNanos = Math.max(1, nanos);
      shortestAt = now;
    }
  }

  /**
   * Adapts the window to a receipt.
   *
   * @param arrived the bytes that the receipt is the first to confirm
   * @param onTheWay the bytes without a receipt when the last of them was sent
   * @param nanos the time since then
   */
  void confirmed(long arrived, long onTheWay, long nanos, long now) {
    measured(nanos, now);
    long fitting = (long) (onTheWay * Math.min(2, (double) targetNanos() / Math.max(1, nanos)));
    long next =
        nanos > targetNanos()
            ? Math.min(bytes, Math.max(fitting, bytes - arrived / 2))
            : Math.max(bytes, Math.min(fitting, bytes + arrived));
    bytes = Math.max(MIN_BYTES, Math.min(next, maxBytes));
  }

  /** The round trip with the allowed time in queues, which is a small part of the lease. */
  private long targetNanos() {
    return shortestNanos + Math.max(leaseNanos / 20, Math.min(shortestNanos, leaseNanos / 5));
  }
}
