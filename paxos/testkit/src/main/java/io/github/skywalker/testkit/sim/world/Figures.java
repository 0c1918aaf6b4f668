package io.github.skywalker.testkit.sim.world;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the events of a run by name. The figures of several runs can be added. */
public final class Figures {

  /** The figure that counts the reports of different digests. */
  public static final String DIFFERENCES = "differences of digests";

  /** Begins the name of each figure that counts a rare branch of the library. */
  public static final String RARE = "rare: ";

  private final TreeMap<String, Long> counts = new TreeMap<>();

  public void count(String what) {
    add(what, 1);
  }

  public void add(String what, long many) {
    counts.merge(what, many, Long::sum);
  }

  public void addAll(Map<String, Long> others) {
    others.forEach(this::add);
  }

  public long of(String what) {
    return counts.getOrDefault(what, 0L);
  }

  /** Returns the counts, sorted by name. */
  public SortedMap<String, Long> counts() {
    return counts;
  }

  /** Formats the counts as a table with two columns. */
  public String table() {
    StringBuilder table = new StringBuilder();
    counts.forEach((what, many) ->
        table.append(String.format(java.util.Locale.ROOT, "  %-44s %,16d%n", what, many)));
    return table.toString();
  }
}
