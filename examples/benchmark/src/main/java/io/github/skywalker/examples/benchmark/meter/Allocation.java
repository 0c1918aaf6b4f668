package io.github.skywalker.examples.benchmark.meter;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

/** Counts the heap memory that the threads of this process allocate. */
public final class Allocation {

  private static final ThreadMXBean threads =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  /** The total of each thread at the last call, by thread id. */
  private final Map<Long, Long> before = new HashMap<>();

  /**
   * Returns the bytes since the last call. Threads that have ended since then are not counted. Nor
   * is the calling thread, which copies the histograms of the measurement.
   */
  public long takeBytes() {
    long[] ids = threads.getAllThreadIds();
    long[] totals = threads.getThreadAllocatedBytes(ids);
    long bytes = 0;
    for (int i = 0; i < ids.length; i++) {
      if (ids[i] != Thread.currentThread().threadId()) {
        bytes += Math.max(0, totals[i] - before.getOrDefault(ids[i], 0L));
      }
      before.put(ids[i], totals[i]);
    }
    return bytes;
  }
}
