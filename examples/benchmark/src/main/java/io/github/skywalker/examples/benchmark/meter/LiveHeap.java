package io.github.skywalker.examples.benchmark.meter;

import java.lang.management.ManagementFactory;

/** Measures the heap that this process needs. */
public final class LiveHeap {

  private LiveHeap() {}

  /** Collects the garbage, and returns the size of the remaining objects. */
  public static long bytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
