package io.github.skywalker.examples.benchmark.meter;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The processor time of the Java threads of a process. The compilers and the garbage collector are
 * not among them.
 *
 * @param nanos the time of each thread, by its name
 */
public record ThreadTimes(SortedMap<String, Long> nanos) {

  /** Returns the times of this process since the starts of the threads. */
  public static ThreadTimes ofThisProcess() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    SortedMap<String, Long> nanos = new TreeMap<>();
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null) { // It may have ended.
        long time = threads.getThreadCpuTime(thread.getThreadId());
        nanos.merge(thread.getThreadName(), Math.max(0, time), Long::sum);
      }
    }
    return new ThreadTimes(nanos);
  }

  public static ThreadTimes parse(String line) {
    SortedMap<String, Long> nanos = new TreeMap<>();
    for (String thread : line.split("\t", -1)) {
      int space = thread.indexOf(' ');
      nanos.put(thread.substring(space + 1), Long.valueOf(thread.substring(0, space)));
    }
    return new ThreadTimes(nanos);
  }

  /** Returns the times that the threads have used since an earlier measurement. */
  public ThreadTimes since(ThreadTimes earlier) {
    SortedMap<String, Long> used = new TreeMap<>(nanos);
    used.replaceAll((name, time) -> Math.max(0, time - earlier.nanos.getOrDefault(name, 0L)));
    return new ThreadTimes(used);
  }

  public long total() {
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the share of the busiest thread whose name contains a match of a pattern. */
  public double largestShare(Pattern names) {
    long most =
        nanos.entrySet().stream()
            .filter(thread -> names.matcher(thread.getKey()).find())
            .mapToLong(Map.Entry::getValue)
            .max()
            .orElse(0);
    return (double) most / Math.max(1, total());
  }

  @Override
  public String toString() {
    return nanos.entrySet().stream()
        .map(thread -> thread.getValue() + " " + thread.getKey())
        .collect(Collectors.joining("\t"));
  }
}
