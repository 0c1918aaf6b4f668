package io.github.skywalker.examples.journey.server.statistics;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The memory and processor time of this process, for INFO. They are known only on Linux. */
public final class ProcessUsage {
  private static final Logger log = LoggerFactory.getLogger(ProcessUsage.class);

  /** The unit of the times in /proc, on all architectures that journey supports. */
  private static final int TICKS_PER_SECOND = 100;

  private ProcessUsage() {}

  static Optional<Long> residentBytes() {
    return size("/proc/self/status", "VmRSS");
  }

  static Optional<Long> systemBytes() {
    return size("/proc/meminfo", "MemTotal");
  }

  private static Optional<Long> size(String file, String field) {
    return find(file, field + ":\\s*(\\d+) kB").map(found -> 1024 * Long.parseLong(found.group(1)));
  }

  /** Returns the lines of the section "CPU". */
  public static List<String> describeProcessor() {
    return find("/proc/self/stat", ".*\\)(?: \\S+){11} (\\d+) (\\d+)")
        .map(found ->
            List.of(
                "used_cpu_sys:" + seconds(found.group(2)),
                "used_cpu_user:" + seconds(found.group(1))))
        .orElse(List.of());
  }

  private static String seconds(String ticks) {
    return String.format(Locale.ROOT, "%.6f", Double.parseDouble(ticks) / TICKS_PER_SECOND);
  }

  private static Optional<MatchResult> find(String file, String pattern) {
    try {
      return Pattern.compile(pattern)
          .matcher(Bytes.text(Files.readAllBytes(Path.of(file))))
          .results()
          .findFirst();
    } catch (IOException unreadable) {
      log.debug("INFO omits the figures of {}: {}", file, unreadable.toString());
      return Optional.empty();
    }
  }
}
