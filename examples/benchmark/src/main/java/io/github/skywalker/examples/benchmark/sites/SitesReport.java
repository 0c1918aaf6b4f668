package io.github.skywalker.examples.benchmark.sites;

import static io.github.skywalker.examples.benchmark.sites.Measurement.NANOS_PER_MILLI;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The results of the command {@code sites}, as two Markdown tables. */
public final class SitesReport {

  /**
   * The results of one system in one layout.
   *
   * @param link the round trips of the idle relay, in nanoseconds; their median is the unit
   * @param calls for each call, one measurement for each rate
   */
  public record Entry(
      String system,
      Layout layout,
      Histogram link,
      Map<Call, List<Measurement>> calls,
      Measurement fullWindow) {

    private double roundTripNanos() {
      return (double) link.getValueAtPercentile(50);
    }
  }

  private static final double NANOS_PER_SECOND = 1e9;
  private static final String LAYOUT_HEADINGS = "| members | round trip ms | system |";
  private static final String LAYOUT_ALIGNMENT = "|---:|---:|---|";

  private final List<Long> rates;
  private final int window;
  private final boolean hasClient;
  private final List<Entry> entries = new ArrayList<>();

  /**
   * Creates an empty report.
   *
   * @param hasClient whether a client at its own site fills the window, which takes two round trips
   */
  public SitesReport(List<Long> rates, int window, boolean hasClient) {
    this.hasClient = hasClient;
    this.rates = rates;
    this.window = window;
  }

  public void add(Entry entry) {
    entries.add(entry);
  }

  /** Prints the tables, with the systems of a layout together. Prints nothing without entries. */
  public void print(PrintWriter out) {
    if (entries.isEmpty()) {
      return;
    }
    entries.sort(
        Comparator.comparingInt((Entry entry) -> entry.layout().members())
            .thenComparing(entry -> entry.layout().roundTrip()));
    printLatencies(out);
    out.println();
    printThroughput(out);
    out.flush();
  }

  private void printLatencies(PrintWriter out) {
    out.printf("Median and 99th percentile of the latency:%n%n%s call |", LAYOUT_HEADINGS);
    for (long rate : rates) {
      out.printf(Locale.ROOT, " %,d a second: round trips | ms |", rate);
    }
    out.printf("%n%s---|%s%n", LAYOUT_ALIGNMENT, "---|---|".repeat(rates.size()));
    for (Entry entry : entries) {
      entry.calls().forEach((call, measurements) -> printRow(out, entry, call, measurements));
    }
  }

  private void printRow(PrintWriter out, Entry entry, Call call, List<Measurement> measurements) {
    out.printf("%s %s |", layoutCells(entry), call);
    for (int i = 0; i < rates.size(); i++) {
      Measurement each = measurements.get(i);
      out.printf(
          " %s%s | %s |",
          each.percentiles(entry.roundTripNanos()),
          each.flaws(rates.get(i)),
          each.percentiles(NANOS_PER_MILLI));
    }
    out.println();
  }

  private void printThroughput(PrintWriter out) {
    out.printf(
        Locale.ROOT,
        "Throughput with %,d proposals in flight at %s:%n%n",
        window,
        hasClient ? "a client with its own site" : "the master");
    out.println(
        LAYOUT_HEADINGS
            + " measured round trip: p50, p99 ms | proposals a second |"
            + " share of in flight / "
            + (hasClient ? "two round trips |" : "round trip |"));
    out.println(LAYOUT_ALIGNMENT + "---|---:|---:|");
    for (Entry entry : entries) {
      Measurement full = entry.fullWindow();
      double highestRate = window * NANOS_PER_SECOND / entry.roundTripNanos() / (hasClient ? 2 : 1);
      out.printf(
          Locale.ROOT,
          "%s %s | %,.0f%s | %.2f |%n",
          layoutCells(entry),
          Measurement.percentiles(entry.link(), NANOS_PER_MILLI),
          full.perSecond(),
          full.flaws(),
          full.perSecond() / highestRate);
    }
  }

  private static String layoutCells(Entry entry) {
    Layout layout = entry.layout();
    return String.format(
        Locale.ROOT,
        "| %d | %d | %s |",
        layout.members(),
        layout.roundTrip().toMillis(),
        entry.system());
  }
}
