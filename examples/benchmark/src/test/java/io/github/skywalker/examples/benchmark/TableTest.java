package io.github.skywalker.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a table whose workers are shell scripts. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
@Tag("real-time")
class TableTest {
  /** The name, the length and the figure of a bar in the chart. */
  private static final Pattern BAR =
      Pattern.compile(">(\\w+)</text>\n<rect .*width=\"([\\d.]+)\".*\n.*>(\\d+)</text>");

  /** The throughput grows with each answer, and doubles with the option {@code --fast-failover}. */
  private static List<String> worker(String moreFigures) {
    String script =
        """
        echo ready; n=0
        while read line; do
          n=$((n + 100)); case "$line" in *--fast-failover) rate=$((2 * n));; *) rate=$n;; esac
          echo '{"opsPerSec":'$rate',"p50us":10,"p99us":20,"errors":0'"$0"'}'
        done
        """;
    return List.of("sh", "-c", script, moreFigures);
  }

  @Test
  void systemsAlternateInTheCasesThatTheySupport(@TempDir Path data) throws IOException {
    Duration second = Duration.ofSeconds(1);
    Table table =
        new Table(
            data,
            Workload.Mode.PROCESSES,
            new Table.Schedule(second, second, second, 1, false),
            Table.parse(List.of("1x100x1", "8x100x8")));
    List<String> warm = worker(",\"" + Worker.EARLIER_RUNS + "\":1");
    table.add(new Table.Entrant("one", warm, List.of(), what -> true));
    table.add(new Table.Entrant("fast", warm, List.of("--fast-failover"), what -> true));
    table.add(new Table.Entrant("old", worker(""), List.of(), Peer.of("aeron-parking")::supports));
    ByteArrayOutputStream printed = new ByteArrayOutputStream();

    String chart = ThroughputChart.of(table.run(new PrintStream(printed, false, UTF_8)));

    assertEquals(
        List.of(
            "one 245.0 300", "fast 490.0 600", "old 163.3 200", "one 245.0 400", "fast 490.0 800"),
        BAR.matcher(chart)
            .results()
            .map(bar -> bar.group(1) + " " + bar.group(2) + " " + bar.group(3))
            .toList());

    List<String> lines =
        printed.toString(UTF_8).lines().filter(line -> line.matches("(one|fast|old) .*")).toList();
    assertEquals(
        "one 0, fast 0, old 0, one 0, fast 0, one 1, fast 1, old 1, one 1, fast 1",
        String.join(", ", lines.stream().limit(10).map(line -> line.split(":", 2)[0]).toList()));
    assertEquals(
        List.of(
            "one 300 1.00 10 1.00 20 1.00",
            "fast 600 0.50 10 1.00 20 1.00",
            "old 200 1.50 10 1.00 20 1.00"
                + " not comparable: this build starts cold JVMs for each measurement",
            "one 400 1.00 10 1.00 20 1.00",
            "fast 800 0.50 10 1.00 20 1.00"),
        lines.stream().skip(10).map(line -> line.replaceAll(" +", " ")).toList());
  }
}
