package io.github.skywalker.paxos.admin.gateway;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes of the requests and answers that a gateway holds. Thread: any. */
final class TransitBytes {
  static final long LIMIT = 64 << 20;

  private final AtomicLong held = new AtomicLong();

  /** Adds bytes, or takes them away if the number is negative. Returns whether all still fit. */
  boolean add(long bytes) {
    return held.addAndGet(bytes) <= LIMIT;
  }
}
