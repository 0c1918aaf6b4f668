package io.github.skywalker.examples.journey.server.statistics;

import io.github.skywalker.examples.journey.keyspace.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The sizes in the section "Memory" of INFO, and their peak. Thread: any. */
public final class MemoryReport {
  private static final String UNITS = "KMGTP";

  private final Supplier<List<Usage>> groups;
  private final AtomicLong peak = new AtomicLong();

  public MemoryReport(Supplier<List<Usage>> groups) {
    this.groups = groups;
  }

  /** Raises the peak to the present size. */
  public void sample() {
    peak.accumulateAndGet(groups.get().stream().mapToLong(Usage::usedBytes).sum(), Math::max);
  }

  public List<String> describe(long maxBytes) {
    List<Usage> usages = groups.get();
    long used = usages.stream().mapToLong(Usage::usedBytes).sum();
    long scripts = usages.stream().mapToLong(usage -> usage.scripts().bytes()).sum();
    long most = peak.accumulateAndGet(used, Math::max);
    List<String> lines = new ArrayList<>();
    addSize(lines, "used_memory", used);
    ProcessUsage.residentBytes().ifPresent(bytes -> addSize(lines, "used_memory_rss", bytes));
    addSize(lines, "used_memory_peak", most);
    lines.add("used_memory_peak_perc:" + percentage(used, most));
    lines.add("used_memory_dataset:" + (used - scripts));
    lines.add("used_memory_dataset_perc:" + percentage(used - scripts, used));
    ProcessUsage.systemBytes().ifPresent(bytes -> addSize(lines, "total_system_memory", bytes));
    addSize(lines, "used_memory_scripts", scripts);
    lines.add(
        "number_of_cached_scripts:"
            + usages.stream().mapToLong(usage -> usage.scripts().count()).sum());
    addSize(lines, "maxmemory", maxBytes);
    return lines;
  }

  private static void addSize(List<String> lines, String field, long bytes) {
    lines.add(field + ":" + bytes);
    lines.add(field + "_human:" + human(bytes));
  }

  /** Returns a size as Redis writes it, such as 200B or 1.50M. */
  private static String human(long bytes) {
    int power = Math.min(UNITS.length(), (63 - Long.numberOfLeadingZeros(bytes)) / 10);
    return power == 0
        ? bytes + "B"
        : String.format(
            Locale.ROOT,
            "%.2f%c",
            Math.scalb((double) bytes, -10 * power),
            UNITS.charAt(power - 1));
  }

  private static String percentage(long part, long whole) {
    return String.format(Locale.ROOT, "%.2f%%", whole == 0 ? 100 : 100.0 * part / whole);
  }
}
