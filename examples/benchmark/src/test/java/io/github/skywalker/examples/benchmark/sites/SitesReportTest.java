package io.github.skywalker.examples.benchmark.sites;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class SitesReportTest {

  private static Histogram millis(long value, long count) {
    Histogram nanos = new Histogram(5);
    nanos.recordValueWithCount(value * 1_000_000, count);
    return nanos;
  }

  @Test
  void figuresAreRelativeToTheMeasuredRoundTripAndNameTheirFlaws() {
    Histogram link = millis(40, 1);
    Histogram latencies = millis(44, 90);
    latencies.add(millis(80, 10));
    SitesReport report = new SitesReport(List.of(20L, 5000L), 8000, false);
    report.add(
        new SitesReport.Entry(
            "skywalker",
            new Layout(3, Duration.ofMillis(30)),
            link,
            Map.of(
                Call.PROPOSAL_AT_MASTER,
                List.of(
                    new Measurement(latencies, 0, 5, link, true),
                    new Measurement(millis(1, 0), 7, 5, link, true))),
            new Measurement(millis(50, 300_000), 0, 2, link, false)));
    StringWriter out = new StringWriter();

    report.print(new PrintWriter(out));

    assertEquals(
        List.of(
            "| 3 | 30 | skywalker | proposal at the master | 1.10, 2.00 | 44.00, 80.00 |"
                + " no answer (7 failed) (only 0 a second) | no answer |",
            "| 3 | 30 | skywalker | 40.00, 40.00 | 150,000 (the master changed) | 0.75 |"),
        out.toString().lines().filter(line -> line.contains("skywalker")).toList());
  }
}
