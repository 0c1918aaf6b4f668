package io.github.skywalker.api;

/** Computes default limits from the maximum size of the heap. */
final class HeapShare {

  /** The lowest default. The largest possible proposal fits into it. */
  private static final long MIN_BYTES = 16L << 20;

  private HeapShare() {}

  /** Returns a share of the heap, between 16 MiB and {@code mostBytes}. */
  static long of(int divisor, long mostBytes) {
    return Math.max(MIN_BYTES, Math.min(mostBytes, Runtime.getRuntime().maxMemory() / divisor));
  }
}
