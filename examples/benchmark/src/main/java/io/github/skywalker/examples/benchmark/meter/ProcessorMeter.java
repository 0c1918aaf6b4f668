package io.github.skywalker.examples.benchmark.meter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.benchmark.meter.ProcessorTimes.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Divides the processor time of this JVM among the application, the garbage collector and the
 * compilers. The JVM does not report the times of its own threads, so they are read from {@code
 * /proc}. Without those files, only the total is known.
 *
 * <p>Thread: one at a time.
 */
public final class ProcessorMeter {
  /** The file that begins with the processor time of a thread, in nanoseconds. */
  private static final String TIME_FILE = "schedstat";

  /** HotSpot's names, which Linux cuts to 15 bytes. The serial collector runs in the VM thread. */
  private static final Pattern COLLECTOR =
      Pattern.compile("GC Thread|G1 |VM Thread|Shenandoah|[XZ](Worker|Driver|Director)");

  private static final Pattern COMPILERS = Pattern.compile("C[12] Compiler|JVMCI|Sweeper thread");

  private final Path process;
  private final LongSupplier totalNanos;
  private long totalBefore;

  /** The time of each thread at the end of the last lap, by its directory. */
  private Map<Path, Long> threadsBefore = Map.of();

  /** Creates a meter whose first lap has begun with this process. */
  public ProcessorMeter() {
    this(
        Path.of("/proc/self"),
        () -> ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos());
  }

  ProcessorMeter(Path process, LongSupplier totalNanos) {
    this.process = process;
    this.totalNanos = totalNanos;
  }

  /**
   * Returns the times since the last call. A thread that has ended since then counts only in the
   * total.
   */
  public ProcessorTimes lap() throws IOException {
    long total = totalNanos.getAsLong();
    long used = total - totalBefore;
    totalBefore = total;
    return new ProcessorTimes(
        used, Files.exists(process.resolve(TIME_FILE)) ? lapOfParts() : Map.of());
  }

  private Map<Part, Long> lapOfParts() throws IOException {
    Map<Part, Long> parts = new EnumMap<>(Part.class);
    for (Part part : Part.values()) {
      parts.put(part, 0L);
    }
    Map<Path, Long> now = new HashMap<>();
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      for (Path thread : threads.toList()) {
        try {
          // A name can be cut in the middle of a character of UTF-8.
          Part part = partOf(Files.readString(thread.resolve("comm"), ISO_8859_1));
          long nanos = Long.parseLong(Files.readString(thread.resolve(TIME_FILE)).split(" ", 2)[0]);
          now.put(thread, nanos);
          parts.merge(part, nanos - threadsBefore.getOrDefault(thread, 0L), Long::sum);
        } catch (IOException failure) {
          if (Files.exists(thread)) { // Otherwise the thread has ended since the listing.
            throw failure;
          }
        }
      }
    }
    threadsBefore = now;
    return parts;
  }

  private static Part partOf(String threadName) {
    if (COLLECTOR.matcher(threadName).lookingAt()) {
      return Part.COLLECTOR;
    }
    return COMPILERS.matcher(threadName).lookingAt() ? Part.COMPILERS : Part.APPLICATION;
  }
}
